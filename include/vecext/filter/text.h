/*
 * text.h: how a full-text field is cut into tokens, and matched.
 *
 * A token goes through: splitting, ASCII folding, lower case, stopwords, stemming,
 * limits of length (in characters). Splitting is `word` (anything that is neither
 * letter nor number separates), `whitespace`, `prefix` (words; a document has all
 * leading parts of a word from the least to the greatest length, a query only the
 * longest, and keeps its stopwords), `multilingual` (normalized words of any script,
 * see text_multilingual.h) or `code` (the parts of names, and their joined forms, see
 * text_code.h).
 *
 * That is version 1, which is Qdrant's. Version 2 splits `word`, `multilingual` and `prefix` as in
 * text_scripts.h. It normalizes words, knows Turkish capitals, and stems before it folds. Version 3 adds
 * the rules of text_spaced.h.
 *
 * Functions that cut text may throw std::bad_alloc.
 */
#pragma once

#include <cstdint>
#include <string_view>

#include "vecext/arena.h"
#include "vecext/filter/json.h"
#include "vecext/status.h"

namespace vecext::filter {

enum class Tokenizer : uint8_t { kWord, kWhitespace, kPrefix, kMultilingual, kCode };

struct TextOptions {
	Tokenizer tokenizer = Tokenizer::kWord;
	uint8_t version = 1;
	bool lowercase = true;
	bool turkic_case = false; /* version 2: I becomes ı */
	bool ascii_folding = false;
	uint32_t min_length = 0;
	uint32_t max_length = UINT32_MAX;
	const char *stemmer = nullptr;               /* Snowball algorithm, or null */
	const std::string_view *stopwords = nullptr; /* sorted */
	uint32_t n_stopwords = 0;

	/* These two decide what matches, not what the tokens are. */
	bool joins_texts = true;     /* the tokens of all strings of a field add up */
	bool phrase_matching = true; /* false: no phrase is ever found */

	bool needs_version_2 = false; /* version 1 cannot do what the parameters ask for; only for notices */
};

/* For a field that is not declared as text: words in lower case, each string alone. */
inline constexpr TextOptions kUndeclaredText = {.joins_texts = false};

/* Whose tokens are wanted. They differ only with Tokenizer::kPrefix, Tokenizer::kCode and version 2. */
enum class TextSide : uint8_t {
	kDocument,      /* all tokens, joined forms too */
	kDocumentWords, /* of each word of a document only the longest prefix */
	kQuery,         /* no joined forms */
	kQueryForms,    /* as kQuery, with joined forms: to score */
	kPhrase,        /* those of kDocument that follow each other; for the phrase and for the document */
};

/* Called with each token; true stops. The token is valid during the call. */
struct TokenVisitor {
	bool (*visit)(void *context, std::string_view token);
	void *context;
	/* If set, it holds the part of the text that the token comes from. Such parts can overlap. */
	std::string_view *source = nullptr;
	/* If set, it holds the token that a stem would be without the stemmer. It is empty for other tokens. */
	std::string_view *unstemmed = nullptr;
	/* If set, stopwords and words of the wrong length are visited too, and it is true for these. */
	bool *is_dropped = nullptr;

	bool operator()(std::string_view token, std::string_view origin) const
	{
		if (source != nullptr)
			*source = origin;
		return visit(context, token);
	}
};

/* The parameters of a text index: {"type": "text", "tokenizer": ..., ...}. Error
 * 22023 with the rule as its message and the parameter in DETAIL. */
Result<const TextOptions *> read_text_options(const JsonValue &parameters, Arena arena);

/* Whether both give the same tokens. */
bool operator==(const TextOptions &a, const TextOptions &b);

/* Whether a document has the tokens that index keys of version 1 were made of. */
bool has_first_version_tokens(const TextOptions &options);

/* Whether the text has a script whose words these options of version 1 do not find. */
bool has_unfit_script(const TextOptions &options, std::string_view text) noexcept;

/* True when the visitor stopped. */
bool visit_tokens(const TextOptions &options, std::string_view text, TextSide side, TokenVisitor visitor);

/* With Tokenizer::kPrefix, visits all tokens for one of TextSide::kDocumentWords: its
 * leading parts, shortest first, as views into it. True when the visitor stopped. */
bool visit_prefixes(const TextOptions &options, std::string_view word, TokenVisitor visitor);

/* An order in which a token is compared only with those of its length. Otherwise the prefixes of a
 * long word would take quadratic time. */
inline bool is_shorter_or_less(std::string_view a, std::string_view b)
{
	return a.size() != b.size() ? a.size() < b.size() : a < b;
}

/* A text to be found, cut into tokens. */
struct TokenQuery {
	const TextOptions *options;
	const std::string_view *tokens; /* as a set, by length, then bytes; of a phrase, in order */
	const uint32_t *fallback;       /* phrase: Knuth-Morris-Pratt failure table */
	uint32_t size;
};

inline constexpr uint32_t kMaxQueryTokens = 1024;

/* Error 22023 for more than kMaxQueryTokens, the rule as its message. */
Result<TokenQuery> cut_token_set(const TextOptions &options, std::string_view text, Arena arena);
Result<TokenQuery> cut_phrase(const TextOptions &options, std::string_view text, Arena arena);

/* A search for a query's tokens in a document of several texts: all of them (of a
 * set), one of them, or in order side by side (of a phrase). Tokens of the texts
 * add up, but a phrase lies within one text. A query without
 * tokens is never found. */
class TokenSearch {
public:
	enum Kind { kAll, kAny, kPhrase };

	TokenSearch(const TokenQuery &query, Kind kind)
		: query_(query), kind_(kind), missing_(kind == kAll ? query.size : 1)
	{
	}

	/* Adds a text; true once the query is found. */
	bool add(std::string_view text);

private:
	static bool mark_found(void *search, std::string_view token);
	static bool advance_phrase(void *search, std::string_view token);

	const TokenQuery &query_;
	Kind kind_;
	uint32_t missing_;     /* tokens of a set */
	uint32_t matched_ = 0; /* tokens of a phrase */
	uint64_t found_[kMaxQueryTokens / 64] = {};
};

} /* namespace vecext::filter */
