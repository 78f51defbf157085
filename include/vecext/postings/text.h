/*
 * text.h: how a segment holds texts, and how BM25 scores them.
 *
 * A text is a vector of whole numbers from 1 to 255, which the codes of a list hold exactly. The
 * first keys are the digits of its length. Each other key is the hash of a term, with the term's count.
 * Nothing stored depends on k, b or the corpus, so a query may choose them.
 *
 * A search gives each document the score that the SQL operator computes, to the last bit. The score
 * is higher only if a count was cut at 255, if another term has the key of a query's term, or if a
 * term's count is not exact.
 */
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "vecext/postings/segment.h"

namespace vecext::postings {

/* Digit i of the length has the key i and stands for 255^i tokens. Digit 0 is never zero. */
inline constexpr uint32_t kLengthKeys = 4;
/* So each text that has a token has this key. */
inline constexpr uint32_t kAnyTextKey = 0;
inline constexpr uint32_t kGreatestCount = 255;
inline constexpr uint32_t kGreatestLength = 4'000'000'000;
inline constexpr uint32_t kMaxTextTerms = 65'000;
inline constexpr uint32_t kMaxTextElements = kMaxTextTerms + kLengthKeys + 1;

/* A text may also have a key, with the value 1, for each two tokens side by side. Many pairs share one, so these keys
 * only rule texts out for a phrase. A text with too many has kAnyPairKey instead. A token can have such a key too. */
inline constexpr uint32_t kAnyPairKey = kLengthKeys, kPairKeys = 1 << 15;

/* Of the keys of two tokens. Indexes store it, so it must never change. */
constexpr uint32_t pair_key(uint32_t first, uint32_t second)
{
	return kAnyPairKey + 1 + ((first * 0x9e3779b1U >> 7) ^ second) % kPairKeys;
}

constexpr bool may_be_pair_key(uint32_t key)
{
	return key <= kAnyPairKey + kPairKeys;
}

constexpr uint32_t tokens_per_digit(uint32_t key)
{
	return key == 0 ? 1 : kGreatestCount * tokens_per_digit(key - 1);
}

/* Writes the first elements of a text's vector, and returns their number. A length of 0 has none. */
uint32_t write_length(uint32_t length, uint32_t *keys, float *values) noexcept;
uint32_t length_of(VectorView text) noexcept;

struct TextTerm {
	/* How often a text has the term: as often as the key, at most so often, or at most once if it has the key. */
	enum Count : uint8_t { kExact, kAtMost, kOnce };

	uint32_t key;
	float weight; /* idf (k + 1); positive */
	std::string_view token = {};
	bool is_variant = false; /* it belongs to the group of the term before it */
	Count count = kExact;
};

/* Each group of terms gives the greatest term_score() among those that a text has. A score is the sum of these, added
 * in their order. Most groups have one term. */
struct TextScoring {
	std::span<const TextTerm> terms; /* by the descending weight of the groups' first terms; keys may repeat */
	float base, slope;               /* k (1 - b), and k b / avg_len */

	float norm(uint32_t length) const { return base + slope * static_cast<float>(length); }

	static float term_score(float weight, float count, float norm) { return weight * (count / (count + norm)); }

	/* No text has more of a term than this, given its stored count. */
	static float greatest_count(TextTerm::Count count, float stored)
	{
		if (count == TextTerm::kOnce)
			return 1;
		return stored < kGreatestCount ? stored : 0x1p32f;
	}

	/* The score that a search gives to this vector. It is 0 without a common key. */
	float bound(VectorView text) const noexcept;
};

/* Of the documents that have at least one token. */
struct TextTotals {
	uint64_t documents, tokens;
};

} /* namespace vecext::postings */
