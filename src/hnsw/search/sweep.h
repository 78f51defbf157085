/*
 * sweep.h: a search of all node pages, for scans that must find every row.
 */
#pragma once

#include "hnsw/search/found_rows.h"

namespace vecext::hnsw {

/* Looks at every node, in the order of pages. Rows that came to the graph behind the
 * search are found by this, and those of nodes that no way leads to. */
void sweep(IndexReader &reader, PreparedQuery &query, LayerSearch &layer, ScanProgress &progress, FoundRows &found);

/* Whether to sweep when no way leads on. Not through an index that is mostly empty. */
bool sweep_pays(const IndexReader &reader, const ScanProgress &progress);

/* Whether the first `blocks` pages have more than `count` nodes, live or deleted. */
bool has_more_nodes(const IndexReader &reader, BlockNumber blocks, uint64 count);

} /* namespace vecext::hnsw */
