/*
 * lean_search.h: a search of a compact index that its lean copy (hnsw/copy/README.md) steers.
 *
 * The copy's codes choose the nodes, and each step scores one node on its page. A beam on pages would also read
 * all its neighbours. Rows are found as that beam finds them, in one round.
 */
#pragma once

#include "hnsw/search/index_search.h"

namespace vecext::hnsw {

/* Returns kLeanCopy, or why the search must read pages instead. Then it has added no row.
 * Call it with IndexReader::context current, after prepare_node_codes(). */
GraphWay search_lean_copy(IndexSearch *search, const SharedCopy &copy);

/* Gives rows, whose nodes the copy or a hint has named, the likely bounds of these nodes' codes. A row that its node does not
 * have stays without one. Call it as search_lean_copy(). */
void bound_by_codes(IndexSearch *search, std::span<const RowId> rows, packed::RowBound *bounds);

} /* namespace vecext::hnsw */
