/* text.cpp: the lengths and scores of texts. See vecext/postings/text.h. */
#include "vecext/postings/text.h"

#include <algorithm>
#include <utility>

#include "core/postings/text_lengths.h"

namespace vecext::postings {

uint32_t write_length(uint32_t length, uint32_t *keys, float *values) noexcept
{
	uint32_t count = 0;
	for (uint32_t key = 0; length > 0 && key < kLengthKeys; key++) {
		const uint32_t digit = key == 0 ? (length - 1) % kGreatestCount + 1 : length % kGreatestCount;
		length = (length - digit) / kGreatestCount;
		keys[count] = key;
		values[count] = static_cast<float>(digit);
		count += digit > 0 ? 1 : 0;
	}
	return count;
}

uint32_t length_of(VectorView text) noexcept
{
	uint32_t length = 0;
	for (uint32_t i = 0; i < text.count && text.keys[i] < kLengthKeys; i++)
		length += whole_count(text.values[i]) * tokens_per_digit(text.keys[i]);
	return length;
}

float TextScoring::bound(VectorView text) const noexcept
{
	const float text_norm = norm(length_of(text));
	const uint32_t *const end = text.keys + text.count;
	float score = 0, best = 0;
	for (const TextTerm &term : terms) {
		if (!term.is_variant)
			score += std::exchange(best, 0);
		if (const uint32_t *at = std::lower_bound(text.keys, end, term.key); at != end && *at == term.key)
			best = std::max(
				best, term_score(term.weight, greatest_count(term.count, text.values[at - text.keys]), text_norm));
	}
	return score + best;
}

} /* namespace vecext::postings */
