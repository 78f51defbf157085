/*
 * vector_cost.h: what a path of Vector Search costs.
 *
 * It costs a little less than the plain index scan or the bitmap scan, whichever is cheaper
 * for the rows wanted: the node chooses between the two when it knows more.
 */
#pragma once

#include "filter/search_goal.h"

namespace vecext::pg {

/* Sets rows and costs. `bitmap` may be null. */
void cost_vector_path(PlannerInfo *root, Path *path, const SearchGoal &goal, const BitmapHeapPath *bitmap);

} /* namespace vecext::pg */
