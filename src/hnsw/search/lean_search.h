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

} /* namespace vecext::hnsw */
