/*
 * kernels.h: the loops of a search of a packed graph (graph.h), one table for each instruction set.
 *
 * All sets give the same bits. `dims` is a multiple of 64, at most kMostDims. Each loop prefetches
 * for later work while it computes, so memory and arithmetic work at the same time.
 */
#pragma once

#include "vecext/kernels.h"
#include "vecext/packed/graph.h"

namespace vecext::packed {

/* The largest magnitude in a query. Its product with an int8 vector then fits 32 bits. */
inline constexpr int kQueryTop = 4095;

/* The locality of a record's prefetches. The first cache can wait for only a few lines at a time. */
inline constexpr int kIntoSecondCache = 2;

/* An estimate prefetches the code so many places ahead. With more at once, the processor drops prefetches. */
inline constexpr uint32_t kCodesAhead = 8;

/* A query as codes are multiplied with it. */
struct CodeWeights {
	uint32_t bits, bytes; /* as in Shape */
	/* For each line of a code and each field of a byte: 64 elements. Those that face Code or padding are 0. */
	const int8_t *elements;
	int32_t offset; /* the top level times the sum of the elements */
	float unit, norm_squared;
};

struct CodeRun {
	const std::byte *codes; /* as in Graph */
	size_t stride;
	const uint32_t *records;
	uint32_t count; /* to estimate */
	uint32_t known; /* at least as many; the others are only prefetched */
};

struct WalkKernels {
	/* Prefetches as many bytes at `ahead`, which is never read. */
	int32_t (*product)(const int8_t *vector, const int16_t *query, uint32_t dims, const void *ahead) noexcept;
	/* The estimates are finite, whatever the codes hold. */
	void (*estimate)(const CodeWeights &weights, const CodeRun &run, float *estimates) noexcept;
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
