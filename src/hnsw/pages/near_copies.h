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

/* Whether a search is repeated by values if its best nodes lie too near to each other for their codes. Coarser
 * codes than the default format's would cause that too often. */
inline bool measures_tight_groups(const IndexHandle &handle, const SearchQuery &query)
{
	return handle.format.rounded() && handle.format.value_bytes >= handle.format.dims / 2 && query.examples == nullptr;
}

inline void measure_up_to(float estimate, NodeEstimator *estimator)
{
	estimator->blurred_from = std::numeric_limits<float>::lowest();
	estimator->blurred_to = std::max(estimator->blurred_to, estimate);
}

} /* namespace vecext::hnsw */
