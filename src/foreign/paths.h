/*
 * paths.h: the ways to read the rows of a foreign table: a scan by id, lookups for a join, a search, or the first rows.
 */
#pragma once

#include "foreign/sent_parts.h"

struct VariableStatData;

namespace vecext::foreign {

/* Also those of group_paths.h and plans.h. */
void add_planner_methods(FdwRoutine *routine);

/* Tells the planner that a collection's ids are unique. */
void mark_unique_id(const RangeTblEntry *entry, AttrNumber column, VariableStatData *statistics);

/* Costs are in units of cpu_tuple_cost. */
inline constexpr double kRequestCost = 2500;

/* A path of `rel` that costs `startup` and then `each_row`. */
ForeignPath *new_path(RelOptInfo *rel, const ReadChoice &choice, ParamPathInfo *outer, double startup, double each_row);
const ReadChoice &choice_of(const ForeignPath *path);

} /* namespace vecext::foreign */
