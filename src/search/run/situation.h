/*
 * situation.h: what the plan, the settings and the table mean for the choice of a strategy.
 */
#pragma once

#include "search/run/graph_state.h"

namespace vecext::search {

/* It takes the facts and the coverage of `graph`. */
Situation situation_of(const FilteredSearch &search, const GraphState &graph);

/* Nodes looked at for each row sought. When rows are read beyond the first batch, one that is found
 * late is lost to strict order, so later batches look farther ahead. */
uint32 look_ahead(const ScanQuery &query);

/* Whether reading is likely to end before all rows wanted are read. */
bool reads_on_demand(const ScanQuery &query);

/* Whether a row is left out that is found after a farther one was returned. */
bool keeps_strict_order(const ScanQuery &query);

} /* namespace vecext::search */
