/*
 * unindexed_rows.h: rows that the index leaves out (kUnindexed bits of its metapage): those
 * without a distance, and those so long that theirs may overflow. Whether they can be
 * among the rows wanted, so that only an exact strategy is right.
 */
#pragma once

#include "search/run/search_state.h"

namespace vecext::search {

/* Whether a walk can give the right rows in the right order, and how far it must go. After
 * hold_handle(). */
Coverage coverage_of(const SearchPlan &plan, const ScanQuery &query, const hnsw::MetaPage &meta);

/* With rows that are too long for the index, which then are the farthest: whether
 * one of them could be among the first. */
bool huge_rows_matter(const SearchPlan &plan, const Choice &choice, const Batch &batch);

} /* namespace vecext::search */
