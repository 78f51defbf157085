/*
 * filtered_walk.h: a walk through the graph that knows of the filter: the core's
 * (vecext/hnsw/filtered_search.h) over pages, with the rows of each node it meets
 * looked at in the table, after those of the pending segment.
 *
 * Called with the index search's context current, after prepare_search().
 */
#pragma once

#include "search/run/search_state.h"

namespace vecext::search {

/* Leaves the rows found in batch.rows, in no order. A walk is given up when it would cost more than
 * effort_limit(), or meets far fewer matches than expected. An infinite limit bounds neither. */
Attempt walk_graph(const SearchPlan &plan, const ScanQuery &query, const Choice &choice, Batch &batch,
				   FilteredCounters &counters);

} /* namespace vecext::search */
