/*
 * text.cpp: tokens of texts, see text.h.
 */
#include "vecext/filter/text.h"

#include <algorithm>
#include <cstring>
#include <string>

#include "core/embed/words.h"
#include "core/filter/letters.h"
#include "core/filter/text_code.h"
#include "core/filter/text_multilingual.h"
#include "core/filter/text_scripts.h"
#include "core/stemmer/stemmer.h"

namespace vecext::filter {

namespace {

size_t count_characters(std::string_view text)
{
	return static_cast<size_t>(
		std::count_if(text.begin(), text.end(), [](char c) { return (static_cast<uint8_t>(c) & 0xc0) != 0x80; }));
}

/* Where the character that begins at `at` ends. */
size_t end_of_character(std::string_view text, size_t at)
{
	do
		at++;
	while (at < text.size() && (static_cast<uint8_t>(text[at]) & 0xc0) == 0x80);
	return at;
}

/* The first characters of a text, all when it has fewer. */
std::string_view leading(std::string_view text, size_t characters)
{
	size_t end = 0;
	for (; characters && end < text.size(); characters--)
		end = end_of_character(text, end);
	return text.substr(0, end);
}

/* Takes words from a splitter through the later stages to the visitor. */
class TokenPipeline {
public:
	TokenPipeline(const TextOptions &options, TextSide side, TokenVisitor visitor)
		: options_(options), side_(side), visitor_(visitor)
	{
	}

	/* True when the visitor wants no more. */
	bool push(std::string_view word)
	{
		token_.assign(word);
		if (options_.version > 1)
			return push_second_version();
		if (options_.ascii_folding)
			fold_to_ascii(&token_);
		if (options_.lowercase)
			to_lower(&token_);
		keep_unstemmed();
		if (is_stopword(token_))
			return visit_dropped(token_);
		if (options_.stemmer)
			stemmer::stem(options_.stemmer, &token_);
		return visit_stem(token_);
	}

	/* The same for a word that is a part of the text. */
	bool push_part(std::string_view word)
	{
		if (visitor_.source != nullptr)
			*visitor_.source = word;
		return push(word);
	}

	/* For a word that its neighbour makes a stopword. */
	bool push_dropped(std::string_view word)
	{
		token_.assign(word);
		normalize_word(options_, &token_);
		keep_unstemmed();
		return visit_stopword();
	}

private:
	/* Stemmers need the accents. A word that is typed without them can have another stem, so that counts too. */
	bool push_second_version()
	{
		normalize_word(options_, &token_);
		keep_unstemmed();
		if (is_stopword(token_) && !is_sought_without_accents(token_))
			return visit_stopword();
		std::string unaccented;
		if (options_.stemmer && options_.ascii_folding && side_ != TextSide::kQuery && !is_ascii(token_)) {
			unaccented = token_;
			fold_to_ascii(&unaccented);
			stem_and_fold(&unaccented);
			if (side_ == TextSide::kPhrase) /* it has one token for each word, however that is typed */
				return visit_stem(unaccented);
		}
		stem_and_fold(&token_);
		return visit_stem(token_) || (!unaccented.empty() && unaccented != token_ && visit_stem(unaccented));
	}

	/* A query requires the token "fur", so from version 3 on a text keeps its "für". */
	bool is_sought_without_accents(const std::string &stopword) const
	{
		if (options_.version < 3 || !options_.ascii_folding || is_ascii(stopword))
			return false;
		std::string folded = stopword;
		fold_to_ascii(&folded);
		return !is_stopword(folded);
	}

	bool visit_stopword()
	{
		if (options_.ascii_folding && visitor_.is_dropped != nullptr)
			fold_to_ascii(&token_);
		return !token_.empty() && visit_dropped(token_);
	}

	void keep_unstemmed()
	{
		if (visitor_.unstemmed == nullptr)
			return;
		unstemmed_ = token_;
		if (options_.version > 1 && options_.ascii_folding)
			fold_to_ascii(&unstemmed_);
	}

	void stem_and_fold(std::string *word) const
	{
		if (options_.stemmer) {
			/* This frequent ending has its accent only in the singular. */
			if (options_.ascii_folding && word->ends_with("cion") && strcmp(options_.stemmer, "spanish") == 0)
				word->replace(word->size() - 2, 1, "ó");
			stemmer::stem(options_.stemmer, word);
		}
		if (options_.ascii_folding)
			fold_to_ascii(word);
	}

	bool visit_stem(std::string_view word)
	{
		if (options_.tokenizer != Tokenizer::kPrefix)
			return visit_token(word);
		const std::string_view longest = leading(word, options_.max_length);
		/* In a phrase, all prefixes of a word stand before the next word. */
		const bool wants_all = side_ == TextSide::kDocument || side_ == TextSide::kPhrase;
		return wants_all ? visit_prefixes(options_, longest, visitor_) : visit_token(longest);
	}

	bool is_stopword(std::string_view token) const
	{
		/* Someone who has typed "the" may be on the way to "theory". */
		if (options_.tokenizer == Tokenizer::kPrefix && (side_ == TextSide::kQuery || side_ == TextSide::kQueryForms))
			return false;
		return std::binary_search(options_.stopwords, options_.stopwords + options_.n_stopwords, token);
	}

	bool visit_token(std::string_view token)
	{
		const size_t length = count_characters(token);
		if (length < options_.min_length || length > options_.max_length)
			return length > 0 && visit_dropped(token);
		return length > 0 && visit(token);
	}

	bool visit_dropped(std::string_view token)
	{
		if (visitor_.is_dropped == nullptr)
			return false;
		*visitor_.is_dropped = true;
		const bool stops = visit(token);
		*visitor_.is_dropped = false;
		return stops;
	}

	bool visit(std::string_view token)
	{
		if (visitor_.unstemmed == nullptr)
			return visitor_.visit(visitor_.context, token);
		*visitor_.unstemmed = unstemmed_;
		const bool stops = visitor_.visit(visitor_.context, token);
		*visitor_.unstemmed = {};
		return stops;
	}

	const TextOptions &options_;
	TextSide side_;
	TokenVisitor visitor_;
	std::string token_, unstemmed_;
};

template <class Separates> bool split(std::string_view text, TokenPipeline *pipeline, Separates separates)
{
	const char *word = nullptr;
	while (!text.empty()) {
		const char *at = text.data();
		if (!separates(take_character(text))) {
			word = word ? word : at;
		} else if (word) {
			if (pipeline->push_part({word, static_cast<size_t>(at - word)}))
				return true;
			word = nullptr;
		}
	}
	return word && pipeline->push_part({word, static_cast<size_t>(text.data() - word)});
}

bool push_word(void *pipeline, std::string_view word)
{
	return static_cast<TokenPipeline *>(pipeline)->push(word);
}

bool push_dropped_word(void *pipeline, std::string_view word)
{
	return static_cast<TokenPipeline *>(pipeline)->push_dropped(word);
}

/* A joined form unites spellings that differ in case, so it needs lower case. It has no neighbours. */
CodeWords code_words(const TextOptions &options, TextSide side)
{
	return options.lowercase && side != TextSide::kQuery && side != TextSide::kPhrase ? CodeWords::kPartsAndJoinedForms
																					  : CodeWords::kParts;
}

struct TokenList {
	Arena arena;
	ArenaVector<std::string_view> tokens;
};

bool collect(void *context, std::string_view token)
{
	auto *list = static_cast<TokenList *>(context);
	char *copy = list->arena.allocate<char>(token.size());
	memcpy(copy, token.data(), token.size());
	list->tokens.push_back({copy, token.size()});
	return list->tokens.size() > kMaxQueryTokens;
}

Result<TokenQuery> cut(const TextOptions &options, std::string_view text, TextSide side, Arena arena)
{
	TokenList list = {arena, {}};
	list.tokens.init(arena, 8);
	if (visit_tokens(options, text, side, {collect, &list}))
		return Status::error(ErrorKind::kInvalidParameter, "A text to be found has at most %u tokens.",
							 kMaxQueryTokens);
	return TokenQuery{&options, list.tokens.begin(), nullptr, list.tokens.size()};
}

/* For each length of a matched part, the longest shorter one to go on with. */
const uint32_t *failure_table(const std::string_view *tokens, uint32_t size, Arena arena)
{
	uint32_t *fallback = arena.allocate<uint32_t>(size + 1);
	fallback[0] = 0;
	if (size)
		fallback[1] = 0;
	for (uint32_t i = 1, matched = 0; i < size; i++) {
		while (matched && tokens[i] != tokens[matched])
			matched = fallback[matched];
		matched += tokens[i] == tokens[matched];
		fallback[i + 1] = matched;
	}
	return fallback;
}

} /* namespace */

bool visit_tokens(const TextOptions &options, std::string_view text, TextSide side, TokenVisitor visitor)
{
	TokenPipeline pipeline(options, side, visitor);
	const TokenVisitor words = {push_word, &pipeline, visitor.source};
	if (options.version > 1 && options.tokenizer != Tokenizer::kWhitespace && options.tokenizer != Tokenizer::kCode)
		/* Callers take each token of kDocumentWords apart with visit_prefixes(), so grams must obey its limits. */
		return visit_by_script(options, text, side,
							   {words,
								options.tokenizer == Tokenizer::kPrefix ? words : visitor,
								{push_dropped_word, &pipeline, visitor.source}});
	switch (options.tokenizer) {
	case Tokenizer::kWhitespace:
		return split(text, &pipeline, is_space);
	case Tokenizer::kMultilingual:
		return visit_multilingual_words(text, words);
	case Tokenizer::kCode:
		return visit_code_words(text, code_words(options, side), words);
	default:
		return split(text, &pipeline, [](char32_t c) { return !is_alphanumeric(c); });
	}
}

bool visit_prefixes(const TextOptions &options, std::string_view word, TokenVisitor visitor)
{
	size_t length = 0;
	for (size_t end = 0; end < word.size();) {
		end = end_of_character(word, end);
		if (++length >= options.min_length && visitor.visit(visitor.context, word.substr(0, end)))
			return true;
	}
	return false;
}

Result<TokenQuery> cut_token_set(const TextOptions &options, std::string_view text, Arena arena)
{
	const Result<TokenQuery> cut_query = cut(options, text, TextSide::kQuery, arena);
	if (!cut_query.is_ok())
		return cut_query;
	TokenQuery query = cut_query.value();
	auto *tokens = const_cast<std::string_view *>(query.tokens);
	std::sort(tokens, tokens + query.size, is_shorter_or_less);
	query.size = static_cast<uint32_t>(std::unique(tokens, tokens + query.size) - tokens);
	return query;
}

Result<TokenQuery> cut_phrase(const TextOptions &options, std::string_view text, Arena arena)
{
	const Result<TokenQuery> cut_query = cut(options, options.phrase_matching ? text : "", TextSide::kPhrase, arena);
	if (!cut_query.is_ok())
		return cut_query;
	TokenQuery query = cut_query.value();
	query.fallback = failure_table(query.tokens, query.size, arena);
	return query;
}

bool TokenSearch::mark_found(void *context, std::string_view token)
{
	auto *search = static_cast<TokenSearch *>(context);
	const std::string_view *tokens = search->query_.tokens, *end = tokens + search->query_.size;
	const std::string_view *at = std::lower_bound(tokens, end, token, is_shorter_or_less);
	if (at == end || *at != token)
		return false;
	const auto i = static_cast<size_t>(at - tokens);
	const uint64_t bit = UINT64_C(1) << (i % 64);
	search->missing_ -= (search->found_[i / 64] & bit) == 0;
	search->found_[i / 64] |= bit;
	return search->missing_ == 0;
}

bool TokenSearch::advance_phrase(void *context, std::string_view token)
{
	auto *search = static_cast<TokenSearch *>(context);
	const TokenQuery &query = search->query_;
	while (search->matched_ && query.tokens[search->matched_] != token)
		search->matched_ = query.fallback[search->matched_];
	search->matched_ += query.tokens[search->matched_] == token;
	return search->matched_ == query.size;
}

bool TokenSearch::add(std::string_view text)
{
	matched_ = 0;
	const auto visit = kind_ == kPhrase ? advance_phrase : mark_found;
	const TextSide side = kind_ == kPhrase && query_.size > 1 ? TextSide::kPhrase : TextSide::kDocument;
	return query_.size && visit_tokens(*query_.options, text, side, {visit, this});
}

bool operator==(const TextOptions &a, const TextOptions &b)
{
	const bool same_stemmer = a.stemmer == b.stemmer;
	return a.tokenizer == b.tokenizer && a.version == b.version && a.turkic_case == b.turkic_case &&
		   a.lowercase == b.lowercase && a.ascii_folding == b.ascii_folding && a.min_length == b.min_length &&
		   a.max_length == b.max_length && same_stemmer &&
		   std::equal(a.stopwords, a.stopwords + a.n_stopwords, b.stopwords, b.stopwords + b.n_stopwords);
}

bool has_first_version_tokens(const TextOptions &options)
{
	return options.tokenizer != Tokenizer::kMultilingual && options.n_stopwords == 0 && !options.ascii_folding;
}

} /* namespace vecext::filter */
