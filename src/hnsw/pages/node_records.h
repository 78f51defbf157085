/*
 * node_records.h: the records of nodes on pages: where a new one goes, and changing
 * those that are there.
 *
 * For the one writer of the graph, who holds kGraphLock. Each change is one WAL record.
 * Pages are locked in the order of locks.h.
 */
#pragma once

#include "hnsw/pages/page_graph.h"

namespace vecext::hnsw {

/* The pending entry that a row comes from; block InvalidBlockNumber: none. */
struct PendingSource {
	BlockNumber block;
	uint32 entry;
};
constexpr PendingSource kNoSource = {InvalidBlockNumber, 0};

struct NodeSlot {
	Buffer buffer;   /* pinned; a fresh page that is not value_page is locked too */
	bool fresh_page; /* to be initialised */
	bool value_page; /* it holds the row's value, where the record will have it */
	bool last_slot;  /* the page is full with it */
	uint32 slot;
	uint32 id;
	int level_class;
};

/* A free slot on a page with room, or on a new page (which stays locked: nobody
 * else knows it). Only the writer changes free lists and slots, so what is seen
 * here is still true when place_record() locks the page. */
NodeSlot allocate_slot(const PageGraph &graph, int level_class, const IndexState &state);

/* The page that holds a pending row's value and nothing else becomes its node's. False
 * when the value lies elsewhere. */
bool take_value_page(const PageGraph &graph, const ValueRef &stored, NodeSlot *slot);

/* Writes a record into its slot and releases the page: one WAL record with, as needed,
 * the metapage (free list; *state follows it), the pending entry and the record `below`,
 * one level lower. */
void place_record(const PageGraph &graph, const NodeSlot &slot, IndexState *state, const uint8 *record, uint32 below,
				  const PendingSource &source);

/* Adds a row to a node with the same value; false when its row list is full. The rows with a bit in `leaving` go
 * in the same change. */
bool add_row(const PageGraph &graph, uint32 id, const RowId &row, const PendingSource &source, uint32 leaving = 0);

/* Removes the rows that have a bit in `leaving`. The others keep their order and their hints. */
void remove_node_rows(NodeHeader &header, uint32 leaving);

/* The header of a record on a page, or in an image of it. */
inline NodeHeader *header_at(Page page, const IndexFormat &format, int level_class, uint32 slot)
{
	return reinterpret_cast<NodeHeader *>(page + record_offset(format, level_class, slot));
}

/* The record in an image of the buffer's page. */
inline NodeRecord record_in(Page image, Buffer buffer, const ConstNodeRecord &record)
{
	const Size offset = record.bytes - reinterpret_cast<const uint8 *>(BufferGetPage(buffer));
	return {reinterpret_cast<uint8 *>(image) + offset, record.layout};
}

/* Calls f(record) to change a record; false when there is none. */
template <class F> bool change_record(const PageGraph &graph, uint32 id, F f)
{
	Buffer buffer = lock_for_change(graph.index(), block_of(graph.handle().format, id));
	const ConstNodeRecord present = graph.locate(BufferGetPage(buffer), id);
	if (present.bytes != nullptr) {
		PageChange change(graph.index(), false);
		f(record_in(change.edit(buffer), buffer, present));
		change.finish();
	}
	UnlockReleaseBuffer(buffer);
	return present.bytes != nullptr;
}

} /* namespace vecext::hnsw */
