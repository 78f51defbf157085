/*
 * range_estimate.h: the planner's estimate of the share of a table that lies within a
 * distance of a query.
 */
#pragma once

#include "search/plan/distance_forms.h"
#include "hnsw/search/sources.h"

namespace vecext::search {

/* Rows of the table stand in for a query that is not known yet.
 * kUnknownShare also if the bound is not known yet, or no sample can be limited to what the user may read. */
double estimate_share(PlannerInfo *root, const DistanceRange &range);

/* A generic plan takes an unknown bound for tight. A loose one then costs a scan of the table, where a join or another
 * order may need much less. This notes the cost of that scan. Added to the finished plan, it makes PostgreSQL keep
 * planning for each bound, and it changes no choice within the plan. */
void note_risk_of_bound(PlannerInfo *root, const DistanceRange &range);

/* Replaces the sum of the noted costs, and returns the old one. */
Cost exchange_risk_of_bounds(Cost risk);

} /* namespace vecext::search */
