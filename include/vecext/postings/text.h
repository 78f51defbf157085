/*
 * text.h: how a segment holds texts, and how BM25 scores them.
 *
 * A text is a vector of whole numbers from 1 to 255, which the codes of a list hold exactly. The
 * first keys are the digits of its length. Each other key is the hash of a term, with the term's count.
 * Nothing stored depends on k, b or the corpus, so a query may choose them.
 *
 * A search gives each document the score that the SQL operator computes, to the last bit. The score
 * is higher only if a count was cut at 255, or if another term has the key of a query's term.
 */
#pragma once

#include <cstdint>
#include <span>

#include "vecext/postings/segment.h"

namespace vecext::postings {

/* Digit i of the length has the key i and stands for 255^i tokens. Digit 0 is never zero. */
inline constexpr uint32_t kLengthKeys = 4;
inline constexpr uint32_t kGreatestCount = 255;
inline constexpr uint32_t kMaxTextTerms = 65'000;
inline constexpr uint32_t kMaxTextElements = kMaxTextTerms + kLengthKeys;

constexpr uint32_t tokens_per_digit(uint32_t key)
{
	return key == 0 ? 1 : kGreatestCount * tokens_per_digit(key - 1);
}

/* Writes the first elements of a text's vector, and returns their number. A length of 0 has none. */
uint32_t write_length(uint32_t length, uint32_t *keys, float *values) noexcept;
uint32_t length_of(VectorView text) noexcept;

struct TextTerm {
	uint32_t key;
	float weight; /* idf (k + 1); positive */
};

/* A score is the sum of term_score() over the terms that a text has, added in their order. */
struct TextScoring {
	std::span<const TextTerm> terms; /* by descending weight; keys may repeat */
	float base, slope;               /* k (1 - b), and k b / avg_len */

	float norm(uint32_t length) const { return base + slope * static_cast<float>(length); }

	static float term_score(float weight, float count, float norm) { return weight * (count / (count + norm)); }

	/* No text has more of a term than this, given its stored count. */
	static float greatest_count(float stored) { return stored < kGreatestCount ? stored : 0x1p32f; }

	/* The score that a search gives to this vector. It is 0 without a common key. */
	float bound(VectorView text) const noexcept;
};

/* Of the documents that have at least one token. */
struct TextTotals {
	uint64_t documents, tokens;
};

/* As add_document_frequencies(), and adds to the totals as well. If `counted` is not null, it has a
 * flag for each document, and the lists are read to count only those. */
Status add_text_counts(PageReader &reader, const Segment &segment, std::span<const uint32_t> keys, const bool *counted,
					   uint64_t *frequencies, TextTotals *totals);

} /* namespace vecext::postings */
