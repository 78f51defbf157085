/*
 * walk_x86.h: the walk's kernels for AVX2 and AVX-512. Only the two loops over a record use the full
 * width, which a `Bytes` type supplies. See "The trap" in src/core/kernels/README.md.
 */
#pragma once

#include <immintrin.h>

#include "vecext/packed/kernels.h"

namespace vecext::packed {
namespace {

void prefetch_line(const void *base, size_t offset)
{
	__builtin_prefetch(static_cast<const char *>(base) + offset, 0, kIntoSecondCache);
}

__m128i load_16_bytes(const void *from)
{
	return _mm_loadu_si128(static_cast<const __m128i *>(from));
}

void make_tables(const float *values, uint32_t dims, float factor, uint8_t *tables) noexcept
{
	const __m256 sign0 = __m256{-1, 1, -1, 1, -1, 1, -1, 1} * factor;
	const __m256 sign1 = __m256{-1, -1, 1, 1, -1, -1, 1, 1} * factor;
	const __m256 sign2 = __m256{-1, -1, -1, -1, 1, 1, 1, 1} * factor;
	for (const float *four = values; four < values + dims; four += 4, tables += 16) {
		const __m256 three = kTableTop / 2.0f + sign0 * four[0] + sign1 * four[1] + sign2 * four[2];
		const float last = factor * four[3];
		const __m256i words = _mm256_packs_epi32(_mm256_cvtps_epi32(three - last), _mm256_cvtps_epi32(three + last));
		const __m128i bytes = _mm_packus_epi16(_mm256_castsi256_si128(words), _mm256_extracti128_si256(words, 1));
		_mm_storeu_si128(reinterpret_cast<__m128i *>(tables),
						 _mm_min_epu8(_mm_shuffle_epi32(bytes, 0xd8), _mm_set1_epi8(kTableTop)));
	}
}

template <class Bytes>
int32_t product(const int8_t *vector, const int16_t *query, uint32_t dims, const void *ahead) noexcept
{
	typename Bytes::Register sum = {};
	for (size_t line = 0; line < dims; line += kCacheLine) {
		prefetch_line(ahead, line);
		for (size_t at = line; at < line + kCacheLine; at += sizeof sum / 2)
			sum = Bytes::add_products(sum, vector + at, query + at);
	}
	__m128i lanes = Bytes::fold_32(sum);
	lanes = _mm_add_epi32(lanes, _mm_shuffle_epi32(lanes, 0x4e));
	return _mm_cvtsi128_si32(_mm_add_epi32(lanes, _mm_shuffle_epi32(lanes, 0xb1)));
}

/* Sums of bytes in 16 bits. `mixed` has the even bytes plus 256 times the odd ones. */
template <class Bytes> struct WordSums {
	typename Bytes::Register mixed = {}, odd = {};

	void add(typename Bytes::Register bytes)
	{
		mixed = Bytes::add_16(mixed, bytes);
		odd = Bytes::add_16(odd, Bytes::template shift_16<8>(bytes));
	}
	void finish(__m128i *sums) const
	{
		sums[1] = Bytes::fold_16(odd);
		sums[0] = _mm_sub_epi16(Bytes::fold_16(mixed), _mm_slli_epi16(sums[1], 8));
	}
};

template <class Bytes>
void scan(const Edges &edges, const uint8_t *tables, uint32_t dims, ScanTerms terms, const void *ahead,
		  float *estimates) noexcept
{
	using Register = typename Bytes::Register;
	constexpr size_t kRound = 4 * sizeof(Register);
	const auto *codes = reinterpret_cast<const uint8_t *>(&edges + 1);
	for (size_t at = 0; at < sizeof(Edges); at += kCacheLine)
		prefetch_line(ahead, at);
	WordSums<Bytes> first, second;
	for (size_t round = 0; round < size_t{dims} * 4; round += kRound) {
		for (size_t at = 0; at < kRound; at += kCacheLine)
			prefetch_line(ahead, sizeof(Edges) + round + at);
		Register low = {}, high = {};
		for (size_t at = round; at < round + kRound; at += sizeof(Register)) {
			const Register code = Bytes::load(codes + at), table = Bytes::load(tables + at);
			low = Bytes::add_entries(low, table, code);
			high = Bytes::add_entries(high, table, Bytes::template shift_16<4>(code));
		}
		first.add(low);
		second.add(high);
	}
	__m128i sums[4];
	first.finish(sums);
	second.finish(sums + 2);
	const float zero = kTableTop / 8.0f * static_cast<float>(dims);
	for (size_t slot = 0; slot < kGroupSlots; slot += 8) {
		const __m256 signed_sum = (_mm256_cvtepi32_ps(_mm256_cvtepu16_epi32(sums[slot / 8])) - zero) * terms.table_unit;
		const __m256i scale = _mm256_slli_epi32(_mm256_cvtepu16_epi32(load_16_bytes(edges.scale + slot)), 16);
		_mm256_storeu_ps(estimates + slot,
						 (terms.score + _mm256_loadu_ps(edges.add + slot)) + _mm256_castsi256_ps(scale) * signed_sum);
	}
}

template <int kPredicate> uint32_t compare_32(const float *values, __m256 with)
{
	uint32_t bits = 0;
	for (uint32_t at = 0; at < kGroupSlots; at += 8)
		bits |= static_cast<uint32_t>(_mm256_movemask_ps(_mm256_cmp_ps(_mm256_loadu_ps(values + at), with, kPredicate)))
				<< at;
	return bits;
}

uint32_t below(const float *values, float limit) noexcept
{
	return compare_32<_CMP_LT_OQ>(values, _mm256_set1_ps(limit));
}

uint32_t least(const float *values, uint32_t count) noexcept
{
	__m256 low = _mm256_loadu_ps(values);
	for (const float *at = values; at < values + count; at += kGroupSlots)
		low = _mm256_min_ps(low, _mm256_min_ps(_mm256_min_ps(_mm256_loadu_ps(at), _mm256_loadu_ps(at + 8)),
											   _mm256_min_ps(_mm256_loadu_ps(at + 16), _mm256_loadu_ps(at + 24))));
	low = _mm256_min_ps(low, _mm256_permute2f128_ps(low, low, 1));
	low = _mm256_min_ps(low, _mm256_shuffle_ps(low, low, 0x4e));
	low = _mm256_min_ps(low, _mm256_shuffle_ps(low, low, 0xb1));
	for (uint32_t at = 0; at < count; at += kGroupSlots)
		if (const uint32_t equal = compare_32<_CMP_EQ_OQ>(values + at, low); equal != 0)
			return at + __builtin_ctz(equal);
	return 0;
}

template <class Bytes> constexpr WalkKernels walk_kernels_of()
{
	return {make_tables, product<Bytes>, scan<Bytes>, below, least};
}

} /* namespace */
} /* namespace vecext::packed */
