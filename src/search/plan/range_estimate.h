/*
 * range_estimate.h: the planner's estimate of the share of a table that lies within a
 * distance of a query.
 */
#pragma once

#include "search/plan/distance_forms.h"
#include "hnsw/search/sources.h"

namespace vecext::search {

/* Rows of the table stand in for a query that is not known yet.
 * kUnknownShare also if the bound is not known yet, or the user may not read all of the table. */
double estimate_share(PlannerInfo *root, const DistanceRange &range);

} /* namespace vecext::search */
