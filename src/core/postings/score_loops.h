/*
 * score_loops.h: the loops of score_kernels.h, written once over an instruction set.
 *
 * A set handles the 64 documents of one word:
 *   apply_word<direction>(word, codes, weight, scores)   returns the end of the word's codes
 *   at_least(scores, least)                              returns a bit for each score
 */
#pragma once

#include "core/postings/score_kernels.h"

namespace vecext::postings {
namespace {

enum class Direction { kAdd, kSubtract };

/* What a posting of a column adds to its score, modulo 2^16. */
template <Direction direction> uint16_t score_change(uint8_t code, uint16_t weight)
{
	const auto high = static_cast<uint16_t>((direction == Direction::kAdd ? code : code - 1u) << 8);
	const auto product = static_cast<uint16_t>(uint32_t{high} * weight >> 16);
	return direction == Direction::kAdd ? product : static_cast<uint16_t>(-product);
}

template <class Set, Direction direction>
const uint8_t *apply_column(const ColumnSlice &slice, uint16_t weight, uint16_t *scores) noexcept
{
	const uint8_t *codes = slice.codes, *const codes_end = slice.codes_end;
	const uint64_t *const end = slice.words + slice.count;
	for (const uint64_t *word = slice.words; word != end && codes <= codes_end; word++, scores += kWordBits)
		codes = Set::template apply_word<direction>(word, codes, weight, scores);
	return codes;
}

template <Direction direction> void apply_run(const Run &run, uint16_t weight, uint16_t *scores) noexcept
{
	constexpr uint16_t kRoundUp = direction == Direction::kAdd ? 1 : 0;
	for (uint32_t i = 0; i < run.count; i++)
		scores[run.places[i]] += score_change<direction>(run.codes[i], weight) + kRoundUp;
}

template <class Set>
uint32_t find_scores(const uint16_t *scores, uint32_t first, uint32_t end, uint16_t least, uint16_t *places) noexcept
{
	uint32_t count = 0;
	for (uint32_t place = first; place < end; place += kWordBits)
		for (uint64_t found = Set::at_least(scores + place, least); found != 0; found &= found - 1)
			places[count++] = static_cast<uint16_t>(place + __builtin_ctzll(found));
	return count;
}

template <class Set> constexpr ScoreKernels score_kernels_of()
{
	return {apply_column<Set, Direction::kAdd>, apply_column<Set, Direction::kSubtract>, apply_run<Direction::kAdd>,
			apply_run<Direction::kSubtract>, find_scores<Set>};
}

} /* namespace */
} /* namespace vecext::postings */
