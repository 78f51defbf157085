/*
 * paths.h: plans the reads of a foreign table: a scan by id, lookups for a join, a search, or a count.
 */
#pragma once

#include "foreign/scan.h"

namespace vecext::foreign {

void add_planner_methods(FdwRoutine *routine);

/* Sets the hook that tells the planner that ids are unique. Once, at load. */
void define_id_statistics();

} /* namespace vecext::foreign */
