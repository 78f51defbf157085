/*
 * leaf_kernels.h: the loops of a batch build for each instruction set. All sets give the same bits.
 *
 * Without an instruction for dot products, sums of 16 bits are twice as fast as sums of 32. They are exact here.
 * Each *block* of 128 dimensions has two *halves*: dimensions 0 and 1 of every four, and dimensions 2 and 3.
 * A row is rounded so that the squares of each half add up to less than 2^15. By Cauchy-Schwarz, the product of
 * two halves then fits 16 bits. What kPanelOffset adds may wrap around, because the sum begins with its negative.
 * A row stores these beginnings behind its RowTail, as int16_t[blocks][2].
 */
#pragma once

#include "vecext/batch/leaves.h"

namespace vecext::batch {

constexpr uint32_t kBlockDims = 128;

/* A guest's nearest rows so far, in no order. A key is a distance as an integer of the same order. */
struct GuestList {
	const int8_t *guest;
	int32_t *keys; /* [capacity], followed by as many row numbers */
	uint32_t count;
	int32_t end;                  /* it wants only lower row numbers */
	int32_t limit_key, limit_row; /* and only rows that come before this pair */
};

struct ListShape {
	uint32_t k;
	uint32_t capacity; /* a multiple of kPanelRows, and at least 2 k + 3 kPanelRows */
};

struct Leaf {
	const uint8_t *panels, *panels_end;
	uint32_t dims;
	Measure measure;
	ListShape shape;
	GuestList *lists;
	const uint32_t *visitors; /* indexes of `lists`, by ascending `end` */
	uint32_t visitor_count;
};

struct LeafKernels {
	void (*visit)(const Leaf &leaf) noexcept;
	/* Writes nearest[k], the nearest first. kNoRow fills a short list. */
	void (*finish)(GuestList &list, ListShape shape, NearRow *nearest) noexcept;
	/* Writes the distances between `from` and `count` other rows. */
	void (*measure)(const int8_t *from, const int8_t *rows, size_t row_bytes, uint32_t dims, Measure by,
					const NearRow *others, size_t count, float *distances) noexcept;
};

extern const LeafKernels kPortableLeafKernels, kAvx2LeafKernels, kAvx512LeafKernels, kNeonLeafKernels,
	kNeonDotLeafKernels;

/* Those of the instruction set in use. */
const LeafKernels &leaf_kernels() noexcept;

} /* namespace vecext::batch */
