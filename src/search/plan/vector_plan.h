/*
 * vector_plan.h: makes the plan node Vector Search (vector_scan.h) of a goal.
 */
#pragma once

#include "search/plan/bitmap_path.h"
#include "search/plan/search_goal.h"

namespace vecext::search {

/* A path without rows and costs. The goal and the filter must live as long as the path. */
CustomPath *make_vector_path(PlannerInfo *root, const SearchGoal &goal, const FilterPaths &filter);

bool is_vector_path(const Path *path);

/* Of a path that make_vector_path() made. */
SearchGoal &goal_of_path(const Path *path);
const FilterPaths &filter_of_path(const Path *path);
IndexOptInfo *index_of_path(const Path *path);

/* Whether the search may begin with rows that have no vector. */
bool may_begin_with_nulls(const PlannerInfo *root, const SearchGoal &goal);

} /* namespace vecext::search */
