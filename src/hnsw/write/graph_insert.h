/*
 * graph_insert.h: a row enters the graph on pages (Malkov & Yashunin 2018, algorithm 1).
 *
 * The caller holds kGraphLock; scans run beside it. Each change is one WAL record that
 * leaves a graph they can walk:
 *
 *   1. the record of the new node at level 0, with its edges; in the same WAL
 *      record the pending entry it came from notes the node's id
 *   2. one edge to it from each chosen neighbour
 *   3. level by level upwards the same, each upper record together with the link
 *      from the record below
 *   4. the entry point, if the node is the new highest
 *
 * A crash after 1 is resumed from the pending entry (relink()); one during 3 only
 * leaves the node lower than intended. Before 4 the first node of a graph is an
 * entry point for nobody: relink() makes it one.
 */
#pragma once

#include "hnsw/write/edge_writer.h"
#include "hnsw/write/shortlist.h"
#include "hnsw/pages/node_records.h"

namespace vecext::hnsw {

enum class Inserted {
	kAsNode,
	kIntoNode, /* of an equal value */
	kNot,      /* around it are nodes that VACUUM is about to free, which it cannot be linked to */
};

struct InsertedRow {
	Inserted how;
	uint32 node; /* kAsNode: its record at level 0 */
};

/* Puts a row into the graph. `stored` is where the value lies if it is stored apart (its
 * block is InvalidBlockNumber when it must be written). A shortlist saves the search of level 0. */
InsertedRow insert_row(EdgeWriter &writer, const RowId &row, const IndexedValue &value, const ValueRef &stored,
					   const PendingSource &source, const Shortlist *shortlist = nullptr);

/* Step 1 alone, for a row of level 0 whose neighbours are known. Returns its node. */
uint32 place_row(EdgeWriter &writer, const RowId &row, const IndexedValue &value, const ValueRef &stored,
				 const PendingSource &source, std::span<const uint32> neighbours);

/* Makes sure that searches find a node at level 0 that a crash left alone. */
void relink(EdgeWriter &writer, uint32 id);

} /* namespace vecext::hnsw */
