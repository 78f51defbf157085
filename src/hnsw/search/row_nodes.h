/*
 * row_nodes.h: which node has a row, for filters on an index without a packed copy.
 *
 * No page leads from a row to its node, so each backend learns that from the node pages. A search reads one
 * more page for each row that it had no node for. So learning costs about what the unknown rows do, and it
 * ends when all are known. Answers are hints, which the node's page must confirm.
 *
 * The hints of all indexes take at most the memory of one hash table (work_mem times hash_mem_multiplier).
 */
#pragma once

#include <span>

#include "hnsw/search/index_reader.h"
#include "vecext/packed/query.h"

namespace vecext::hnsw {

struct RowNodes;

/* Null if they would not fit. The result is valid until the next call, so no code of a user may run meanwhile. */
RowNodes *open_row_nodes(Relation index, uint64 nodes);

/* As packed::bound_rows() in a lean copy: a node or kNoNode, and no bound. */
void find_row_nodes(const RowNodes &hints, const IndexFormat &format, std::span<const RowId> rows,
					packed::RowBound *bounds);

/* Reads the next `pages` pages of the index, in a circle. */
void learn_row_nodes(RowNodes &hints, const IndexReader &reader, uint32 pages);

} /* namespace vecext::hnsw */
