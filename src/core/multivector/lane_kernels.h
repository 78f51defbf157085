/*
 * lane_kernels.h: the loops that compare many rows with many rows, one table for each instruction set.
 *
 * One side is transposed in groups of kLanes rows, so that each row has a lane of the registers. The
 * other side is read as it is stored, and each of its elements is broadcast. No sum crosses lanes.
 *
 * Results on codes have the same bits in all sets. Results on floats have the same bits in all but the
 * portable one. Files compiled for an instruction set must keep to "The trap" in src/core/kernels/README.md.
 */
#pragma once

#include <cstddef>
#include <cstdint>

namespace vecext::multivector {

inline constexpr uint32_t kLanes = 16;
/* Query rows whose scores for one centroid lie together, one byte each. */
inline constexpr uint32_t kBandLanes = 32;
/* A transposed code is stored with this offset, from 1 to 127. Two products then fit in 16 bits. */
inline constexpr int32_t kLaneOffset = 64;

/* A coded row begins with this. One signed byte for each dimension follows, padded with zeros to quads of 4. */
struct CodeHeader {
	float scale; /* element = code * scale */
	int32_t sum; /* of the codes */
};

/* `group` has kLanes floats for each dimension. `rows` has `count` rows, at least 1. */
struct FloatBlock {
	const float *group, *rows;
	uint32_t count, dimensions;
};

/* `group` has 4 bytes in each of kLanes lanes for each quad. `rows` has `count` coded rows, at least 1. */
struct CodeBlock {
	const uint8_t *group, *rows;
	uint32_t count, quads;
};

/* kBandLanes bytes for each centroid. The mask keeps a damaged number inside the table. */
struct ScoreTable {
	const uint8_t *bytes;
	uint32_t mask;
};

/* Raises best[lane] to the greatest similarity of that lane to any row. A NaN raises nothing. */
using RaiseByFloats = void (*)(const FloatBlock &block, float *best) noexcept;

struct LaneKernels {
	RaiseByFloats raise_by_inner_product;
	RaiseByFloats raise_by_l2; /* minus the squared distance */
	RaiseByFloats raise_by_l1; /* minus the distance */

	/* On codes, a product includes the row's scale but not the lane's. */
	void (*raise_by_codes)(const CodeBlock &block, float *best) noexcept;
	/* Writes 128 + product * factors[lane], rounded and clamped to a byte. Those of the next row lie
	 * kBandLanes bytes further. */
	void (*score_bytes)(const CodeBlock &block, const float *factors, uint8_t *bytes) noexcept;
	/* Here the block has one row and `count` consecutive groups. Writes product * scales[lane] +
	 * biases[lane] for all their lanes, and returns the greatest. */
	float (*score_lanes)(const CodeBlock &block, const float *scales, const float *biases, float *scores) noexcept;

	/* Returns the sum over the lanes of the greatest byte among `count` centroids, at least 1. */
	uint32_t (*score_set)(const ScoreTable &table, const uint16_t *centroids, uint32_t count) noexcept;
};

/* The table for codes, which belongs to kernels().set. */
const LaneKernels &code_lane_kernels() noexcept;
/* The table for floats, which belongs to float_sums_set(). */
const LaneKernels &float_lane_kernels() noexcept;

extern const LaneKernels kPortableLaneKernels;
#if defined(__x86_64__)
extern const LaneKernels kAvx2LaneKernels;
extern const LaneKernels kAvx512LaneKernels;
#elif defined(__aarch64__)
extern const LaneKernels kNeonLaneKernels;
extern const LaneKernels kNeonDotLaneKernels;
#endif

constexpr uint32_t groups_for(uint32_t rows)
{
	return (rows + kLanes - 1) / kLanes;
}

} /* namespace vecext::multivector */
