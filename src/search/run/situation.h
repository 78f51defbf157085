/*
 * situation.h: what the plan, the settings and the table mean for the choice of a strategy.
 */
#pragma once

#include "search/run/search_state.h"

namespace vecext::search {

/* vecext.filter_strategy: see kChooseStrategy. */
extern int filter_strategy;

/* kCopy if the index's packed copy is there for this query. Call both after hold_handle(). */
hnsw::GraphWay expected_way(const SearchPlan &plan, const ScanQuery &query);

/* It takes the batch's coverage and way. */
Situation situation_of(const SearchPlan &plan, const ScanQuery &query, const Batch &batch, const PlanBitmap &bitmap,
					   const ReturnedRows &returned);

/* Whether reading is likely to end before all rows wanted are read. */
bool reads_on_demand(const ScanQuery &query);

/* Whether a row is left out that is found after a farther one was returned. */
bool keeps_strict_order(const ScanQuery &query);

} /* namespace vecext::search */
