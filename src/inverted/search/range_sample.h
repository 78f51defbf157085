/*
 * range_sample.h: the share of an index's dense vectors that lie within a distance of a query, for the planner.
 */
#pragma once

#include <optional>

#include "candidates/row_filter.h"

namespace vecext::inverted {

/* Measures up to 64 rows of the table with the operator's `function`. The same index always gives the same rows, so
 * their pages stay cached. Other rows stand in for a `query` that is null. Empty if too few rows are visible.
 * `filter` may be null. The caller holds locks on the index and its table. */
std::optional<double> sample_range(Oid index_id, Oid function, const Const *query, double distance,
								   candidates::RowFilter *filter);

} /* namespace vecext::inverted */
