/*
 * filtered_walk.h: a walk through the graph that knows of the filter: the core's
 * (vecext/hnsw/filtered_search.h) over pages, with the rows of each node it meets
 * looked at in the table, after those of the pending segment.
 *
 * How it goes is what strategy, steer, wanted, ef, range and expected_share of
 * FilteredSearch say. Called with the index search's context current, after
 * prepare_search().
 */
#pragma once

#include "search/run/filtered_search.h"

namespace vecext::pg {

/* Leaves the rows found in search->rows, in no order. False when the walk did not come
 * to its end: it would have cost more than `spent_limit`, in the unit of SearchCosts, or
 * met far fewer matches than expected. An infinite limit bounds neither. */
bool walk_graph(FilteredSearch *search, double spent_limit);

} /* namespace vecext::pg */
