/*
 * all_nodes.h: reads every node, in the order of pages. That also finds nodes that no edge leads to.
 * The same file has the source of open_all_nodes() in sources.h.
 */
#pragma once

#include "hnsw/search/index_search.h"

namespace vecext::hnsw {

/* Adds the rows that a scan has not found yet, and that may lie within a distance. */
void sweep(IndexSearch *search, float within = kNoRange);

/* Gives the live nodes of level 0 page by page, with no page locked. False if `visit` has returned false, which ends it. */
using VisitNodes = bool (*)(void *state, std::span<const uint32> ids);
bool visit_live_nodes(IndexReader &reader, VisitNodes visit, void *state);

/* Whether to sweep when no edge leads on. Not through an index that is mostly empty. */
bool sweep_pays(const IndexSearch *search);

/* Whether a walk that has met so many nodes has met every row of the table. */
bool has_met_all_rows(IndexSearch *search, uint64 nodes);

} /* namespace vecext::hnsw */
