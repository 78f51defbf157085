/*
 * point.h: a record's int8 vector outside its packed graph (graph.h), and distances between such vectors.
 *
 * They are precise enough to choose edges by, except among near copies. A Point is followed by its shape.dims
 * elements, so it can stand as the data of a hnsw::Value.
 */
#pragma once

#include "vecext/hnsw/distance.h"
#include "vecext/packed/graph.h"

namespace vecext::packed {

struct Point {
	float unit, norm_squared, error; /* as in Head */
	float own_product;               /* kInnerProduct: its share of a product that the centre adds */

	/* `centre_squared` is the squared length of the space's centre. */
	static Point of(const Head &head, float centre_squared)
	{
		return {head.unit, head.norm_squared, head.error, (centre_squared - head.bias) / 2};
	}
	int8_t *elements() { return reinterpret_cast<int8_t *>(this + 1); }
	const int8_t *elements() const { return reinterpret_cast<const int8_t *>(this + 1); }
};

/* The graph distance between values whose data are Points. */
hnsw::GraphDistance point_distance(const hnsw::CodeSpace &space) noexcept;

/* Whether two Points lie so near that rounding blurs their distance. Equal vectors always do. */
bool are_blurred(const hnsw::GraphDistance &distance, const hnsw::Value &a, const hnsw::Value &b) noexcept;

} /* namespace vecext::packed */
