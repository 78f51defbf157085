/*
 * query.h: a query prepared for a packed graph (graph.h), and bounds on its exact distances.
 *
 * A search orders nodes by their score, bias - 2 <q, x> + |q|^2, where q and x are centred,
 * rotated and rounded. For L2 and cosine the bias is |x|^2, so the score is the squared distance.
 * For inner products it is -2 <centre, x>, so the score is the graph distance, scaled and shifted.
 */
#pragma once

#include <span>

#include "vecext/hnsw/distance.h"
#include "vecext/packed/kernels.h"

namespace vecext::packed {

/* Graph distances (metric.h). */
struct Bounds {
	float least, most;
};

struct Query {
	uint32_t dims; /* padded */
	bool by_product;
	int16_t *integers;
	CodeWeights weights;
	float unit;
	float norm_squared, error; /* as in Head */
	float to_distance, shift;  /* graph distance = (score + shift) * to_distance */
	float magnitude;           /* of what exact distances are computed from, beyond q and x */
	bool negates_bounds;       /* a RowBound is then one of the negated distance */

	/* `projection` is space.project() of the value. False if the query cannot be rounded, because it is
	 * too long or has no length. */
	[[nodiscard]] bool prepare(Arena arena, const Graph &graph, const hnsw::CodeSpace &space, const hnsw::Value &value,
							   const float *projection);

	/* `product` is that of the two integer vectors. */
	float score(const Head &head, int32_t product) const
	{
		return norm_squared + head.bias - 2 * unit * head.unit * static_cast<float>(product);
	}
	/* The squared Euclidean distance at a score. */
	static float spread(const Head &head, float score) { return score - head.bias + head.norm_squared; }

	/* Where the exact distance of a node certainly lies. */
	Bounds certain_bounds(const Head &head, float score) const noexcept;
	/* Where it lies unless rounding erred by more than four standard deviations. */
	Bounds likely_bounds(const Head &head, float score) const noexcept;
};

struct RowBound {
	float least;   /* certain; minus infinity if the row was not found */
	uint32_t node; /* hnsw::kNoNode if the row was not found */
};

/* Fills one bound for each row. Only the newest row of a node is found. A lean graph gives only the nodes. */
void bound_rows(const Graph &graph, const Query &query, std::span<const RowId> rows, RowBound *bounds) noexcept;

/* Fills one bound for each record from `first` on. Only live nodes of level 0 are found. The graph is not lean.
 * False if a record lies beyond the graph or keeps changing. */
[[nodiscard]] bool bound_records(const Graph &graph, const Query &query, uint32_t first,
								 std::span<RowBound> bounds) noexcept;

} /* namespace vecext::packed */
