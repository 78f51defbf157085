/*
 * strategy_run.h: runs a strategy that was chosen for an hnsw index (strategy_choice.h), and says
 * whether what it found will do. Called with the index search's context current.
 */
#pragma once

#include "search/run/graph_state.h"

namespace vecext::search {

/* Fills the batch by graph.choice, from the nearest row. kExact becomes kTable where the bitmap's rows cannot be read.
 * False when another strategy must take over; *attempt then says how far this one came. */
bool run_strategy(FilteredSearch &search, GraphState &graph, Probes &probes, Attempt *attempt);

/* Fills the next batch from the same source. False if a new search must do that. */
bool resume_strategy(FilteredSearch &search, GraphState &graph);

} /* namespace vecext::search */
