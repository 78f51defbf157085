/* text_lengths.h: turns the codes of a segment of texts back into whole numbers. */
#pragma once

#include <cstdint>

#include "core/postings/format.h"
#include "vecext/postings/text.h"

namespace vecext::postings {

/* Damaged pages can hold any float, and converting that would be undefined. */
inline uint32_t whole_count(float value)
{
	return value >= 0 && value <= kGreatestCount ? static_cast<uint32_t>(value) : 0;
}

/* A count is its code shifted right by this. */
inline int count_shift(const List &list)
{
	const int exponent = step_exponent(list.greatest);
	return exponent >= -7 && exponent <= 0 ? -exponent : 0;
}

/* The tokens that codes with this sum stand for. It is 0 unless the list is a digit of the length. */
inline uint64_t tokens_of_codes(const List &list, uint64_t sum)
{
	return list.key < kLengthKeys ? (sum >> count_shift(list)) * tokens_per_digit(list.key) : 0;
}

} /* namespace vecext::postings */
