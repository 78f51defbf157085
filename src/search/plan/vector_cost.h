/*
 * vector_cost.h: what a path of Vector Search costs.
 *
 * It costs a little less than the plain index scan or the bitmap scan, whichever is cheaper
 * for the rows wanted: the node chooses between the two when it knows more.
 */
#pragma once

#include "search/plan/bitmap_path.h"
#include "search/plan/search_goal.h"

namespace vecext::search {

/* PostgreSQL takes the distance of a bound to be cheap, even where the vector lies in TOAST. Adds
 * the rest to the condition and to the relation's paths, whose rows must still be PostgreSQL's guess. */
void count_cost_of_range(PlannerInfo *root, const SearchGoal &goal);

/* Sets rows and costs. */
void cost_vector_path(PlannerInfo *root, Path *path, const SearchGoal &goal, const FilterPaths &filter);

} /* namespace vecext::search */
