/*
 * strategy_run.h: runs a strategy that was chosen for a batch (strategy_choice.h), and says
 * whether what it found will do. Called with the index search's context current.
 */
#pragma once

#include "search/run/search_state.h"

namespace vecext::search {

/* Readies the batch for choice.strategy. That becomes kTable instead of kExact where the bitmap's
 * rows cannot be read. */
void begin_strategy(const SearchPlan &plan, const PlanBitmap &bitmap, Choice &choice, Batch &batch);

/* Runs a strategy that is not exact, by an index scan or a walk. Leaves batch.rows in no order and
 * sets batch.complete; or sets batch.streams. Raises the effort where rows are to be rescored.
 * False when another strategy must take over; *attempt then says how far this one came. */
bool search_graph(const SearchPlan &plan, const ScanQuery &query, const hnsw::MetaPage &meta, Choice &choice,
				  Batch &batch, FilteredCounters &counters, Attempt *attempt);

} /* namespace vecext::search */
