/*
 * textquery.h: BM25 over plain texts, with the statistics of a corpus (Robertson and Zaragoza, 2009).
 *
 *     score = sum over the query's distinct tokens of  idf n (k + 1) / (n + k (1 - b + b length / avg_len))
 *     idf   = ln(1 + (N - df + 0.5) / (df + 0.5))
 *
 * A token occurs n times among the `length` tokens of the text, and in df of the N texts that have any.
 * The tokens are those of payload filters (filter/text.h).
 *
 * Texts are UTF-8. Nothing here has a destructor. Functions may throw std::bad_alloc.
 */
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "vecext/bm25.h"
#include "vecext/postings/text.h"

namespace vecext::bm25 {

inline constexpr size_t kMaxQueryBytes = size_t{1} << 20;
inline constexpr uint32_t kMaxQueryTerms = 16'000;

struct WeightedToken {
	std::string_view token;
	double idf;
};

/* All that a score depends on, except the text. */
struct TextQuery {
	std::span<WeightedToken> terms; /* distinct; by length, then by bytes */
	double k = 1.2, b = 0.75;
	double avg_len = 0;                 /* 0: lengths have no effect */
	std::string_view parameters = "{}"; /* JSON, for read_parameters() */
};

/* The distinct tokens of a query, each with an idf of 1. 54000 beyond the limits above. */
Result<std::span<WeightedToken>> cut_query(const filter::TextOptions &options, std::string_view text, Arena arena);

/* 22023 unless k is finite and not negative, and b is from 0 to 1. */
Status check_coefficients(double k, double b) noexcept;

/* Sets each idf and avg_len. `frequencies` has one df for each term. */
void apply_statistics(postings::TextTotals totals, const uint64_t *frequencies, TextQuery *query) noexcept;

/* The form is {"terms": {"fox": 0.69}, "k": 1.2, "b": 0.75, "avg_len": 3.25, "parameters": {}}, and only
 * "terms" is required. The result points into `json` and the arena. Its parameters are not checked.
 * Errors are 22023 and 54000. */
Result<TextQuery> parse_query(std::string_view json, Arena arena);
std::string_view print_query(const TextQuery &query, Arena arena);

/* The key of a token in an inverted index. Indexes store it, so it must never change. */
uint32_t token_key(std::string_view token) noexcept;

/* Scores one text after another. It allocates only when it is made. Both arguments must outlive it. */
class TextScorer {
public:
	TextScorer(const TextQuery &query, const filter::TextOptions &options, Arena arena);

	const postings::TextScoring &scoring() const { return scoring_; }
	/* The distinct keys of the terms, each with the value 1. */
	postings::VectorView keys() const { return keys_; }

	void begin_text() noexcept;
	/* Takes the text in the parts that take_step() gives. */
	void add(std::string_view step);

	/* These describe the text so far. The terms that it has are positions in the query. */
	std::span<const uint32_t> common_terms() const { return {common_, common_count_}; }
	uint32_t length() const { return length_; }
	float score() noexcept;

private:
	void add_token(std::string_view token) noexcept;

	std::span<const WeightedToken> terms_;
	const filter::TextOptions *options_;
	postings::TextScoring scoring_{};
	postings::VectorView keys_{};
	uint32_t *ranks_;  /* of each term in scoring_ */
	uint32_t *counts_; /* of each term in the text */
	uint32_t *common_;
	uint32_t common_count_ = 0, length_ = 0;
};

/* Turns one text into the vector that an index stores. */
class TextVector {
public:
	TextVector(const filter::TextOptions &options, Arena arena) noexcept;

	/* Takes the text in the parts that take_step() gives. Both give 54000 for more than
	 * postings::kMaxTextTerms distinct tokens. */
	Status add(std::string_view step);
	Status finish(postings::VectorView *vector);

private:
	const filter::TextOptions *options_;
	Arena arena_;
	TermCounts counts_;
};

} /* namespace vecext::bm25 */
