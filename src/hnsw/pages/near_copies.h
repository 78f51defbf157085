/*
 * near_copies.h: where the codes of a compact index are too coarse to steer a search.
 *
 * A code errs by a share of its vector's distance from the centre. Nodes that lie about so near to the
 * query get estimates in no useful order.
 */
#pragma once

#include <algorithm>
#include <cmath>
#include <limits>

#include "hnsw/pages/index_handle.h"
#include "vecext/hnsw/search.h"

namespace vecext::hnsw {

/* Makes searches for a query measure such nodes, if it can get at their values. The query must have its
 * estimator. `projection` is its place in the code space, or null if the index has none. */
inline void measure_near_copies(const IndexHandle &handle, const float *projection, SearchQuery *query)
{
	if (projection == nullptr || (handle.format.exact_in_heap() && query->measure_row == nullptr))
		return;
	/* Shares of the squared distance from the centre. Each bit halves a code's error, down to that of the
	 * rounded query. The ceiling spares ordinary neighbours under the coarsest codes. */
	constexpr float kWithoutBits = 12, kLeast = 0.004F, kMost = 0.1F, kMostFromTable = 0.02F;
	const float bits = 8 * static_cast<float>(handle.format.value_bytes) / static_cast<float>(handle.format.dims);
	const float share =
		std::clamp(kWithoutBits * std::exp2(-2 * bits), kLeast, handle.format.exact_in_heap() ? kMostFromTable : kMost);
	const float squared = share * kernels().norm_squared_f32(projection, handle.space.padded);
	NodeEstimator &estimator = query->estimator;
	if (handle.metric() == Metric::kInnerProduct) {
		const float own = query->exact(query->value);
		estimator.blurred_from = own - squared / 2;
		estimator.blurred_to = own + squared / 2;
	} else {
		estimator.blurred_from = std::numeric_limits<float>::lowest();
		estimator.blurred_to = squared;
	}
}

/* Whether the index has the default format's codes, or finer ones, and the query is one vector. */
inline bool has_fine_codes(const IndexHandle &handle, const SearchQuery &query)
{
	return handle.format.relies_on_copy() && handle.format.value_bytes >= handle.format.dims / 2 &&
		   query.examples == nullptr;
}

/* The same for an index whose values only the table has. Measuring a tight group would cost too many reads there. */
inline bool has_only_fine_codes(const IndexHandle &handle, const SearchQuery &query)
{
	return handle.format.exact_in_heap() && handle.format.value_bytes >= handle.format.dims / 2 &&
		   query.examples == nullptr;
}

/* Of the nodes that a search has kept. */
struct KeptNodes {
	float near;  /* the distance of one of the first */
	float last;  /* the estimate that others had to beat */
	float error; /* the standard deviation of their estimates */
};

/* Nodes that are nearly equally far steer a search poorly, so it keeps more of them the second time. */
constexpr uint32 kTightGroupWidening = 3;

/* Nodes that lie near each other, however far from the query, can fill a search in no useful order. Ask only with fine
 * codes: coarser ones would repeat too many searches. */
inline bool is_tight_group(const KeptNodes &kept, const NodeEstimator &estimator)
{
	constexpr float kErrorsApart = 2;
	return kept.last - kept.near < kErrorsApart * kept.error && !estimator.is_blurred(kept.last);
}

/* If they are a tight group, this makes the next search measure all that may belong to it, and returns true. */
inline bool measure_tight_group(const KeptNodes &kept, NodeEstimator *estimator)
{
	constexpr float kErrorsMeasured = 8;
	if (!is_tight_group(kept, *estimator))
		return false;
	estimator->blurred_from = std::numeric_limits<float>::lowest();
	estimator->blurred_to = std::max(estimator->blurred_to, kept.last + kErrorsMeasured * kept.error);
	return true;
}

} /* namespace vecext::hnsw */
