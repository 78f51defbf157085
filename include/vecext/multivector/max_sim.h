/*
 * max_sim.h: exact distances from one query to stored multivectors.
 *
 * Each row of the query is matched with its nearest stored row, so no distance is symmetric.
 *
 *   kInnerProduct  minus the sum of the greatest inner products (MaxSim)
 *   kCosine        the sum of the least cosine distances; a row of zeros is at distance 1 from any row
 *   kL2            the root of the sum of the least squared distances
 *   kL1            the sum of the least taxicab distances
 *
 * A pair of rows is summed in float, in the order of its dimensions, and the matches in double.
 * Sums may overflow to infinity. The instruction set is the one of float sums (mixed_kernels.h).
 */
#pragma once

#include "vecext/arena.h"
#include "vecext/multivector/rows.h"

namespace vecext::multivector {

/* It has no destructor. One thread may use it at a time. */
class ExactQuery {
public:
	/* Copies the query. It takes 4 bytes for each element of up to 32 more rows than the query has, and 64 kB. */
	ExactQuery(Arena arena, const RowsView &query, Metric metric, CheckInterrupts check_interrupts);

	uint32_t dimensions() const { return dimensions_; }
	/* `stored` must have the query's dimensions. */
	double distance(const RowsView &stored);

private:
	const float *comparable_rows(const RowsView &view, uint32_t first, uint32_t count);
	double sum_of_matches() const;

	Metric metric_;
	uint32_t rows_, dimensions_;
	uint32_t block_rows_; /* stored rows that are compared in one step */
	CheckInterrupts check_interrupts_;
	float *lanes_; /* the query, transposed in groups of rows */
	float *best_;  /* for each row of the query */
	float *block_;
};

} /* namespace vecext::multivector */
