/*
 * lane_loops.h: the kernels of lane_kernels.h, written once over the compiler's vector types.
 *
 * An instruction set provides:
 *     Floats, Ints                    one register of float or int32_t
 *     Bytes                           uint8_t, at most kBandLanes of them
 *     multiply_add(x, y, sum)         x * y + sum, fused where the set can
 *     add_quads(sum, lanes, codes)    adds to each lane the products of its 4 unsigned and 4 signed bytes
 *     store_bytes(ints, to)           one byte for each lane, which is from 0 to 255
 *     sum_of_bytes(bytes)
 */
#pragma once

#include "core/multivector/lane_kernels.h"

namespace vecext::multivector {
namespace {

/* Independent sums hide the latency of a multiplication: on two ports, or on the four of large ARM cores. */
#if defined(__aarch64__)
constexpr uint32_t kSums = 16;
#else
constexpr uint32_t kSums = 8;
#endif

template <class T> T load_as(const void *from)
{
	T value;
	__builtin_memcpy(&value, from, sizeof value);
	return value;
}

template <class T> void store_as(void *to, T value)
{
	__builtin_memcpy(to, &value, sizeof value);
}

template <class T> T greater_of(T kept, T other)
{
	return other > kept ? other : kept;
}

enum class PairSum : uint8_t { kProducts, kSquaredDifferences, kAbsoluteDifferences };

template <class Set> struct LaneLoops {
	using Floats = typename Set::Floats;
	using Ints = typename Set::Ints;
	using Bytes = typename Set::Bytes;

	static constexpr size_t kWidth = sizeof(Floats) / sizeof(float);
	static constexpr size_t kParts = kLanes / kWidth; /* registers of one group */
	static constexpr uint32_t kTile = kSums / kParts; /* rows or groups that are summed side by side */
	static constexpr size_t kQuadBytes = kLanes * sizeof(int32_t);

	/* A last tile repeats the last row. */
	static size_t clamped(uint32_t position, uint32_t count) { return position < count ? position : count - 1; }

	template <PairSum kind> static Floats add_term(Floats sum, Floats lanes, Floats element)
	{
		if constexpr (kind == PairSum::kProducts)
			return Set::multiply_add(lanes, element, sum);
		const Floats difference = lanes - element;
		if constexpr (kind == PairSum::kSquaredDifferences)
			return Set::multiply_add(-difference, difference, sum);
		return sum - __builtin_bit_cast(Floats, __builtin_bit_cast(Ints, difference) & INT32_MAX);
	}

	static void raise(float *best, size_t part, Floats similarities)
	{
		store_as(best + part * kWidth, greater_of(load_as<Floats>(best + part * kWidth), similarities));
	}

	template <PairSum kind> static void raise_by_floats(const FloatBlock &block, float *best) noexcept
	{
		for (uint32_t first = 0; first < block.count; first += kTile) {
			const float *rows[kTile];
			for (uint32_t i = 0; i < kTile; i++)
				rows[i] = block.rows + clamped(first + i, block.count) * block.dimensions;
			Floats sums[kTile][kParts] = {};
			for (size_t dimension = 0; dimension < block.dimensions; dimension++)
				for (uint32_t i = 0; i < kTile; i++)
					for (size_t part = 0; part < kParts; part++)
						sums[i][part] = add_term<kind>(
							sums[i][part], load_as<Floats>(block.group + dimension * kLanes + part * kWidth),
							rows[i][dimension] - Floats{});
			for (uint32_t i = 0; i < kTile; i++)
				for (size_t part = 0; part < kParts; part++)
					raise(best, part, sums[i][part]);
		}
	}

	/* Multiplies group(i) with row(i) for each place i of a tile, and calls use(i, part, products). */
	template <class Group, class Row, class Use> static void multiply_tile(size_t quads, Group group, Row row, Use use)
	{
		Ints sums[kTile][kParts] = {};
		for (size_t quad = 0; quad < quads; quad++) {
#pragma GCC unroll 8
			for (uint32_t i = 0; i < kTile; i++) {
				const Ints codes = Ints{} + load_as<int32_t>(row(i) + sizeof(CodeHeader) + quad * sizeof(int32_t));
				for (size_t part = 0; part < kParts; part++) {
					const auto lanes = load_as<Ints>(group(i) + quad * kQuadBytes + part * sizeof(Ints));
					sums[i][part] = Set::add_quads(sums[i][part], lanes, codes);
				}
			}
		}
#pragma GCC unroll 8
		for (uint32_t i = 0; i < kTile; i++) {
			/* Floats cannot overflow on a damaged sum. */
			const auto header = load_as<CodeHeader>(row(i));
			const float offset = static_cast<float>(header.sum) * kLaneOffset;
			for (size_t part = 0; part < kParts; part++)
				use(i, part, (__builtin_convertvector(sums[i][part], Floats) - offset) * header.scale);
		}
	}

	/* Calls use(row, part, products) for each row of the block. */
	template <class Use> static void multiply_rows(const CodeBlock &block, Use use)
	{
		const size_t row_bytes = sizeof(CodeHeader) + block.quads * sizeof(int32_t);
		const uint8_t *const group = block.group;
		for (uint32_t first = 0; first < block.count; first += kTile) {
			const uint8_t *rows[kTile];
			for (uint32_t i = 0; i < kTile; i++)
				rows[i] = block.rows + clamped(first + i, block.count) * row_bytes;
			multiply_tile(
				block.quads, [&](uint32_t) { return group; }, [&](uint32_t i) { return rows[i]; },
				[&](uint32_t i, size_t part, Floats products) {
					use(clamped(first + i, block.count), part, products);
				});
		}
	}

	static void raise_by_codes(const CodeBlock &block, float *best) noexcept
	{
		multiply_rows(block, [&](size_t, size_t part, Floats products) { raise(best, part, products); });
	}

	static void score_bytes(const CodeBlock &block, const float *factors, uint8_t *bytes) noexcept
	{
		multiply_rows(block, [&](size_t row, size_t part, Floats products) {
			const Floats scores = products * load_as<Floats>(factors + part * kWidth) + 128.5F;
			const Floats positive = greater_of(Floats{}, scores), most = Floats{} + 255.0F;
			Set::store_bytes(__builtin_convertvector(positive < most ? positive : most, Ints),
							 bytes + row * kBandLanes + part * kWidth);
		});
	}

	static float score_lanes(const CodeBlock &block, const float *scales, const float *biases, float *scores) noexcept
	{
		const uint8_t *const row = block.rows;
		Floats best = Floats{} - __builtin_inff();
		for (uint32_t first = 0; first < block.count; first += kTile) {
			const uint8_t *groups[kTile];
			for (uint32_t i = 0; i < kTile; i++)
				groups[i] = block.group + clamped(first + i, block.count) * block.quads * kQuadBytes;
			const auto score = [&](uint32_t i, size_t part, Floats products) {
				const size_t lane = clamped(first + i, block.count) * kLanes + part * kWidth;
				const Floats values = products * load_as<Floats>(scales + lane) + load_as<Floats>(biases + lane);
				store_as(scores + lane, values);
				best = greater_of(best, values);
			};
			multiply_tile(
				block.quads, [&](uint32_t i) { return groups[i]; }, [&](uint32_t) { return row; }, score);
		}
		float greatest = best[0];
		for (size_t i = 1; i < kWidth; i++)
			greatest = greater_of<float>(greatest, best[i]);
		return greatest;
	}

	static uint32_t score_set(const ScoreTable &table, const uint16_t *centroids, uint32_t count) noexcept
	{
		uint32_t sum = 0;
		for (size_t lane = 0; lane < kBandLanes; lane += sizeof(Bytes)) {
			const auto scores = [&](uint32_t i) {
				return load_as<Bytes>(table.bytes + size_t{centroids[i] & table.mask} * kBandLanes + lane);
			};
			Bytes even = scores(count - 1), odd = even;
			for (uint32_t i = 0; i + 1 < count; i += 2) {
				even = greater_of(even, scores(i));
				odd = greater_of(odd, scores(i + 1));
			}
			sum += Set::sum_of_bytes(greater_of(even, odd));
		}
		return sum;
	}

	static constexpr LaneKernels table()
	{
		return {raise_by_floats<PairSum::kProducts>,
				raise_by_floats<PairSum::kSquaredDifferences>,
				raise_by_floats<PairSum::kAbsoluteDifferences>,
				raise_by_codes,
				score_bytes,
				score_lanes,
				score_set};
	}
};

} /* namespace */
} /* namespace vecext::multivector */
