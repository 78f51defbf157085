/*
 * unindexed_rows.h: rows that the index leaves out: those
 * without a distance, and those so long that theirs may overflow. Whether they can be
 * among the rows wanted, so that only an exact strategy is right.
 */
#pragma once

#include "search/run/graph_state.h"

namespace vecext::search {

/* Whether a walk can give the right rows in the right order, and how far it must go. It takes
 * graph.facts. */
Coverage coverage_of(const ScanQuery &query, const GraphState &graph);

/* With rows that are too long for the index, which then are the farthest: whether
 * one of them could be among the first. */
bool huge_rows_matter(const GraphState &graph, const Batch &batch);

} /* namespace vecext::search */
