/*
 * paths.h: plans the reads of a foreign table: a scan by id, lookups for a join, a search, or a count.
 */
#pragma once

#include "foreign/scan.h"

struct VariableStatData;

namespace vecext::foreign {

void add_planner_methods(FdwRoutine *routine);

/* Tells the planner that a collection's ids are unique. */
void mark_unique_id(const RangeTblEntry *entry, AttrNumber column, VariableStatData *statistics);

} /* namespace vecext::foreign */
