/*
 * textquery.h: BM25 over plain texts, with the statistics of a corpus (Robertson and Zaragoza, 2009).
 *
 *     score = sum over the query's distinct tokens of  idf n (k + 1) / (n + k (1 - b + b length / avg_len))
 *     idf   = ln(1 + (N - df + 0.5) / (df + 0.5))
 *
 * A token occurs n times among the `length` tokens of the text, and in df of the N texts that have any.
 * The tokens are those of payload filters (filter/text.h).
 *
 * A document may have several fields. A token then counts as often as its field's weight says, in n and in
 * `length` (Robertson, Zaragoza and Taylor, 2004).
 *
 * A term may have variants, such as corrections or synonyms. Only the best of a term and its variants adds to a score.
 * A synonym that is no single token, or stands for none, counts where the text has all of it. See SynonymGroup.
 *
 * Texts are UTF-8. Nothing here has a destructor. Functions may throw std::bad_alloc.
 */
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "vecext/bm25.h"
#include "vecext/phrases.h"
#include "vecext/postings/condition.h"
#include "vecext/postings/text.h"
#include "vecext/postings/words.h"

namespace vecext::bm25 {

inline constexpr size_t kMaxQueryBytes = size_t{1} << 20;
inline constexpr uint32_t kMaxQueryTerms = 16'000;
/* Phrases and prefixes together. Each takes a step for each token of a text. */
inline constexpr uint32_t kMaxQueryPatterns = 256;
/* Conditions on words as they are written, which take several such steps. */
inline constexpr uint32_t kMaxQueryTexts = 64;
/* The entries of all SynonymGroups, which take as many steps; and the words of one group. */
inline constexpr uint32_t kMaxQuerySynonyms = 64, kMostSynonymWords = 256;
inline constexpr uint32_t kMaxFields = 32, kMaxFieldWeight = 100;

using postings::Condition;
using postings::token_key;

struct FieldWeights {
	uint8_t count = 0; /* 0: each text is a document of its own */
	uint8_t values[kMaxFields] = {};

	uint32_t of(size_t field) const { return field < count ? values[field] : 1; }
	bool operator==(const FieldWeights &) const = default;
};

/* Reads a JSON array. 22023 beyond the limits above. */
Result<FieldWeights> parse_weights(std::string_view json, Arena arena);

struct WeightedToken {
	std::string_view token;
	double idf;
	std::string_view variant_of = {}; /* empty, or a term that is no variant itself */
};

struct SynonymEntry {
	std::string_view text;   /* a phrase, stopwords or a sign; not empty */
	std::string_view rarest; /* the token by which an index looks for it; any other value only costs time */
};

/* Entries that stand for some typed words together. Each is a variant of all these words, and has their idf. For the most
 * frequent word it has only half of that, or of the group's idf if that is less. Without words, the group adds to a
 * score like a term of its own, with the entries as its variants. */
struct SynonymGroup {
	std::span<const std::string_view> words; /* terms that are no variants */
	std::string_view typed;                  /* only without words: the stopwords or the sign, if they count */
	double idf = 1;
	std::span<SynonymEntry> entries; /* not empty */
};

/* All that a score and a match depend on, except the text. */
struct TextQuery {
	std::span<WeightedToken> terms; /* distinct; by length, then by bytes */
	double k = 1.2, b = 0.75;
	double avg_len = 0;                 /* 0: lengths have no effect */
	std::string_view parameters = "{}"; /* JSON, for read_parameters() */
	FieldWeights weights = {};
	const Condition *match = nullptr; /* null: any of the terms. It has no effect on scores. */
	bool has_scores = true;           /* false: it only matches, because its index could not count the rows */
	std::span<SynonymGroup> synonyms = {};
};

/* What a document must meet to match. It points into the query. */
Condition condition_of(const TextQuery &query, Arena arena);

/* For texts that were joined from several strings. The result holds for such a text whenever the condition holds for
 * its strings as fields. Null if the condition itself does that, because it excludes no phrase. */
const Condition *for_joined_strings(const Condition &condition, Arena arena);

/* The distinct tokens of a query, each with an idf of 1. 54000 beyond the limits above. */
Result<std::span<WeightedToken>> cut_query(const filter::TextOptions &options, std::string_view text, Arena arena);

/* 22023 unless k is finite and not negative, and b is from 0 to 1. */
Status check_coefficients(double k, double b) noexcept;

/* Sets each idf and avg_len. `frequencies` has one df for each term. */
void apply_statistics(postings::TextTotals totals, const uint64_t *frequencies, TextQuery *query);

/* The form is {"terms": {"fox": 0.69}, "k": 1.2, "b": 0.75, "avg_len": 3.25, "parameters": {}}, and only
 * "terms" is required. The result points into `json` and the arena. Its parameters are not checked.
 * It may also have "weights", "scores": false, "variants": {"fox": ["fix"]}, "synonyms" and "match"
 * (synonym_entries.h and condition_json.h in src/core/bm25). Errors are 22023 and 54000. */
Result<TextQuery> parse_query(std::string_view json, Arena arena);
std::string_view print_query(const TextQuery &query, Arena arena);

/* Scores one text after another. It uses the arena only when it is made. Both arguments must outlive it. */
class TextScorer {
public:
	TextScorer(const TextQuery &query, const filter::TextOptions &options, Arena arena);

	const postings::TextScoring &scoring() const { return scoring_; }
	/* The distinct keys of the terms, each with the value 1. */
	postings::VectorView keys() const { return keys_; }

	void begin_text() noexcept;
	/* No synonym reaches from one field into the next. */
	void begin_field() noexcept { phrases_.restart(); }
	/* Takes a field in the parts that take_step() gives. */
	void add(std::string_view step, uint32_t weight = 1);

	/* These describe the text so far. The terms that it has are positions in the query. */
	std::span<const uint32_t> common_terms() const { return {common_, common_count_}; }
	uint32_t length() const { return length_; }
	float score() noexcept;

private:
	struct Share;
	/* Of a term of scoring_. */
	struct Place {
		uint32_t group, counter;
	};

	void add_synonyms(const TextQuery &query, const SynonymGroup &group, Arena arena, std::vector<Share> &shares);
	Share add_entry(const SynonymEntry &entry, Arena arena, Share share);
	void rank_shares(const TextQuery &query, std::span<const Share> shares, Arena arena);
	void add_token(std::string_view token, uint32_t weight) noexcept;
	void count_entries(std::string_view step, uint32_t weight);

	std::span<const WeightedToken> terms_;
	const filter::TextOptions *options_;
	postings::TextScoring scoring_{};
	postings::VectorView keys_{};
	ArenaVector<Condition> entries_; /* of the synonyms */
	PhraseFinder phrases_;           /* it names each entry by its counter */
	Place *places_ = nullptr;
	uint32_t *ranks_ = nullptr;         /* of each term in scoring_ */
	ArenaVector<uint32_t> entry_ranks_; /* the other positions there */
	uint32_t *counts_ = nullptr;        /* the counters: of each term in the text, and then of each entry */
	uint32_t *common_ = nullptr, *found_ranks_ = nullptr;
	uint32_t common_count_ = 0, length_ = 0;
};

/* Tests one document after another. It uses the arena only when it is made. The arguments must outlive it. */
class TextMatcher {
public:
	TextMatcher(const TextQuery &query, const filter::TextOptions &options, Arena arena);

	void begin_text() noexcept;
	/* No phrase reaches from one field into the next. */
	void begin_field() noexcept;
	/* Takes a field in the parts that take_step() gives. */
	void add(std::string_view step);
	bool matches() const noexcept;

private:
	struct Leaf {
		const Condition *condition;
		uint32_t node;
	};
	/* The condition in preorder. */
	struct Node {
		Condition::Kind kind;
		bool is_enough; /* the document matches if it has this leaf */
		uint32_t end;   /* of its descendants */
		uint64_t text;  /* the last one that had this leaf */
	};

	void compile(const Condition &condition, bool is_enough);
	void add_word(std::string_view token) noexcept;
	void add_to_phrases(std::string_view step);
	void note(uint32_t node) noexcept;
	bool holds(uint32_t node) const noexcept;

	const filter::TextOptions *options_;
	ArenaVector<Node> nodes_;
	ArenaVector<Leaf> tokens_, prefixes_, substrings_;
	PhraseFinder phrases_; /* it names each by its node */
	uint64_t text_ = 1;
	uint32_t found_words_ = 0, found_phrases_ = 0; /* leaves of this text */
	bool is_plain_;                                /* each leaf is enough */
	bool is_indexed_ = false;                      /* an index has a key of the text; no other text can match */
	bool is_found_ = false;
};

/* Whether an index has keys for pairs of tokens (postings/text.h). */
enum class Pairs : uint8_t { kOmitted, kStored };

/* The same condition with the pairs and the stopwords that an index stores. It is of no use to a TextMatcher. */
Condition for_index(const Condition &condition, const filter::TextOptions &options, Pairs pairs, Arena arena);

/* Turns one text into the vector that an index stores. From version 3 of the tokenizer on, it has keys for stopwords too.
 * They do not count in its length. */
class TextVector {
public:
	TextVector(const filter::TextOptions &options, Arena arena, Pairs pairs = Pairs::kOmitted) noexcept;

	/* Takes the text in the parts that take_step() gives. Both give 54000 for more than
	 * postings::kMaxTextTerms distinct tokens. Only words() may follow finish(). */
	Status add(std::string_view step, uint32_t weight = 1);
	Status finish(postings::VectorView *vector);
	/* Its packed spellings, in the arena. */
	std::string_view words() const { return words_.packed(); }

private:
	void add_in_order(std::string_view word, bool is_dropped);
	void add_pair(uint32_t first, uint32_t second);
	void keep_distinct_pairs() noexcept;
	size_t distinct_tokens() { return words_.entries().size() - inflections_; }

	const filter::TextOptions *options_;
	Arena arena_;
	postings::WordSet words_;
	uint32_t inflections_ = 0; /* among words_ */
	Pairs use_of_pairs_;
	ArenaVector<uint32_t> pairs_;
	uint32_t previous_key_ = 0; /* 0 before the first token */
	uint32_t stopword_key_ = 0; /* of the word before; 0 if that is a token */
	bool follows_ideograph_ = false;
};

} /* namespace vecext::bm25 */
