/* point.cpp: see vecext/packed/point.h. */
#include "vecext/packed/point.h"

#include <algorithm>
#include <cmath>

namespace vecext::packed {

namespace {

const Point &point_in(const hnsw::Value &value)
{
	return *static_cast<const Point *>(value.data);
}

float centred_product(const hnsw::GraphDistance &with, const Point &a, const Point &b)
{
	return a.unit * b.unit *
		   static_cast<float>(with.kernels().inner_product_i8(a.elements(), b.elements(), with.dims()));
}

float squared_between(const hnsw::GraphDistance &with, const hnsw::Value &first, const hnsw::Value &second) noexcept
{
	const Point &a = point_in(first), &b = point_in(second);
	return std::max(a.norm_squared + b.norm_squared - 2 * centred_product(with, a, b), 0.0F);
}

float negated_product(const hnsw::GraphDistance &with, const hnsw::Value &first, const hnsw::Value &second) noexcept
{
	const Point &a = point_in(first), &b = point_in(second);
	return -(centred_product(with, a, b) + (a.own_product + b.own_product));
}

} /* namespace */

hnsw::GraphDistance point_distance(const hnsw::CodeSpace &space) noexcept
{
	hnsw::GraphDistance distance;
	distance.init(space.metric, space.element, space.padded, kernels());
	distance.replace(space.metric == Metric::kInnerProduct ? negated_product : squared_between);
	return distance;
}

/* A product errs by the vectors' length, however near they are. */
bool are_blurred(const hnsw::GraphDistance &distance, const hnsw::Value &a, const hnsw::Value &b) noexcept
{
	constexpr float kErrors = 6;
	const float error = point_in(a).error + point_in(b).error;
	const float lever = distance.metric() == Metric::kInnerProduct ? 2 * std::sqrt(point_in(a).norm_squared) : 0;
	return !(squared_between(distance, a, b) > std::max(kErrors * kErrors * error, lever) * error);
}

} /* namespace vecext::packed */
