/*
 * kernels.h: the loops of a search of a packed graph (graph.h), one table for each instruction set.
 *
 * All sets give the same bits. `dims` is a multiple of 64, at most kMostDims. A loop over a part of
 * a record also prefetches the same part of the next record (`ahead`), one line for each line that
 * it reads. So memory and arithmetic work at the same time. `ahead` is never read.
 */
#pragma once

#include "vecext/kernels.h"
#include "vecext/packed/graph.h"

namespace vecext::packed {

/* The largest entry of a FastScan table. Four entries add up within a byte. */
inline constexpr int kTableTop = 63;
/* The largest magnitude in a query. Its product with an int8 vector then fits 32 bits. */
inline constexpr int kQueryTop = 4095;

/* The locality of a record's prefetches. The first cache can wait for only a few lines at a time. */
inline constexpr int kIntoSecondCache = 2;

/* Turns sums of table entries into estimates. */
struct ScanTerms {
	float score;      /* of the node */
	float table_unit; /* what 1 in a table is worth */
};

struct WalkKernels {
	/* For every four values, the 16 sums of them under all signs, times `factor`, plus kTableTop / 2.
	 * Bit i of an entry's number is the sign of value i; 1 is plus. */
	void (*make_tables)(const float *values, uint32_t dims, float factor, uint8_t *tables) noexcept;
	int32_t (*product)(const int8_t *vector, const int16_t *query, uint32_t dims, const void *ahead) noexcept;
	/* Estimates all 32 slots. Their codes follow `edges`. */
	void (*scan)(const Edges &edges, const uint8_t *tables, uint32_t dims, ScanTerms terms, const void *ahead,
				 float *estimates) noexcept;
	/* A bit for each of 32 values that is below the limit. */
	uint32_t (*below)(const float *values, float limit) noexcept;
	/* The first place of the least of `count` values. `count` is a positive multiple of 32, and none is NaN. */
	uint32_t (*least)(const float *values, uint32_t count) noexcept;
};

/* The table of kernels().set. */
const WalkKernels &walk_kernels() noexcept;

extern const WalkKernels kPortableWalkKernels;
#if defined(__x86_64__)
extern const WalkKernels kAvx2WalkKernels;
extern const WalkKernels kAvx512WalkKernels;
#elif defined(__aarch64__)
extern const WalkKernels kNeonWalkKernels;
extern const WalkKernels kNeonDotWalkKernels;
#endif

} /* namespace vecext::packed */
