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

/* Most pieces of a list end before the hardware prefetcher has caught up. */
constexpr size_t kPrefetchBytes = 512, kLineBytes = 64;

/* The address may lie beyond the page: a prefetch never faults. */
[[gnu::always_inline]] inline void prefetch_at(const void *base, size_t offset)
{
	__builtin_prefetch(reinterpret_cast<const void *>(reinterpret_cast<uintptr_t>(base) + offset));
}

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
	for (size_t i = 0; i < kPrefetchBytes; i += kLineBytes) {
		prefetch_at(slice.words, i);
		prefetch_at(codes, i);
	}
	for (const uint64_t *word = slice.words; word != end && codes <= codes_end; word++, scores += kWordBits) {
		prefetch_at(word, kPrefetchBytes);
		prefetch_at(codes, kPrefetchBytes);
		codes = Set::template apply_word<direction>(*word, codes, weight, scores);
	}
	return codes;
}

/* Loads limit this loop, so it takes four places and four changes with one load each. */
inline void scatter_four(const uint16_t *places, const uint16_t *changes, uint16_t *scores)
{
	uint64_t place = 0, change = 0;
	__builtin_memcpy(&place, places, sizeof place);
	__builtin_memcpy(&change, changes, sizeof change);
	for (int i = 0; i < 4; i++, place >>= 16, change >>= 16)
		scores[static_cast<uint16_t>(place)] += static_cast<uint16_t>(change);
}

/* Only the additions are scattered. The products of a stride come first, in a loop that compilers vectorize. */
template <Direction direction> void apply_run(const Run &run, uint16_t weight, uint16_t *scores) noexcept
{
	constexpr uint16_t kRoundUp = direction == Direction::kAdd ? 1 : 0;
	constexpr size_t kStride = 32;
	const uint16_t *places = run.places;
	const uint8_t *codes = run.codes;
	size_t left = run.count;
	for (size_t i = 0; i < 2 * left && i < kPrefetchBytes; i += kLineBytes) {
		prefetch_at(places, i);
		prefetch_at(codes, i / 2);
	}
	for (; left >= kStride; left -= kStride, places += kStride, codes += kStride) {
		prefetch_at(places, kPrefetchBytes);
		prefetch_at(codes, kPrefetchBytes / 2);
		uint16_t changes[kStride];
		for (size_t i = 0; i < kStride; i++)
			changes[i] = score_change<direction>(codes[i], weight) + kRoundUp;
		/* Keeps them in memory: loading a lane is cheaper than extracting it from a register. */
		__asm__("" : "+m"(changes));
#pragma GCC unroll 8
		for (size_t i = 0; i < kStride; i += 4)
			scatter_four(places + i, changes + i, scores);
	}
	for (size_t i = 0; i < left; i++)
		scores[places[i]] += score_change<direction>(codes[i], weight) + kRoundUp;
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

/* The two loops keep a branch out of the first, which sees every posting. */
inline uint32_t match_run(const Run &run, RankedMarks marks, uint32_t *matches) noexcept
{
	uint32_t count = 0;
	for (uint32_t i = 0; i < run.count; i++) {
		const uint32_t place = run.places[i];
		matches[count] = i;
		count += marks.words[place / kWordBits] >> place % kWordBits & 1;
	}
	for (uint32_t i = 0; i < count; i++) {
		const uint32_t place = run.places[matches[i]], word = place / kWordBits;
		const uint64_t below = (uint64_t{1} << place % kWordBits) - 1;
		matches[i] = (marks.ranks[word] + __builtin_popcountll(marks.words[word] & below)) << 8 | run.codes[matches[i]];
	}
	return count;
}

inline const uint8_t *match_column(const ColumnSlice &slice, RankedMarks marks, uint32_t *matches,
								   uint32_t *count) noexcept
{
	const uint8_t *codes = slice.codes;
	uint32_t *match = matches;
	for (uint32_t i = 0; i < slice.count && codes <= slice.codes_end; i++) {
		prefetch_at(slice.words + i, kPrefetchBytes);
		const uint64_t word = slice.words[i], marked = marks.words[i];
		for (uint64_t common = word & marked; common != 0; common &= common - 1) {
			const uint64_t below = ~common & (common - 1);
			*match++ = (marks.ranks[i] + __builtin_popcountll(marked & below)) << 8 |
					   codes[__builtin_popcountll(word & below)];
		}
		codes += __builtin_popcountll(word);
	}
	*count = static_cast<uint32_t>(match - matches);
	return codes;
}

inline uint32_t count_bits(const uint64_t *words, uint32_t count) noexcept
{
	uint32_t bits = 0;
	for (uint32_t i = 0; i < count; i++)
		bits += __builtin_popcountll(words[i]);
	return bits;
}

template <class Set> constexpr ScoreKernels score_kernels_of()
{
	return {apply_column<Set, Direction::kAdd>,
			apply_column<Set, Direction::kSubtract>,
			apply_run<Direction::kAdd>,
			apply_run<Direction::kSubtract>,
			find_scores<Set>,
			match_run,
			match_column,
			count_bits};
}

} /* namespace */
} /* namespace vecext::postings */
