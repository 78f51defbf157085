/*
 * shortlist.h: what a search of level 0 found for a pending row, ahead of the row's insertion.
 *
 * Making one only reads pages, as a scan does, so any process may do it beside the writer. A
 * shortlist is only advice: the writer reads its nodes again and chooses among them itself.
 */
#pragma once

#include <span>

#include "hnsw/write/neighbour_search.h"

namespace vecext::hnsw {

/* Rows that may be searched for before their turn. */
constexpr uint32 kMostRowsAhead = 64;

struct Shortlist {
	/* Of a search. The remaining room is for nodes that were placed after it began. */
	static constexpr uint32 kMostFound = 128;

	float reach; /* a node that is farther would not have been a candidate */
	uint32 count;
	uint32 ids[kMostFound + kMostRowsAhead];

	std::span<const uint32> nodes() const { return {ids, count}; }
	/* Does nothing if the node is listed. */
	void add(uint32 id);
};

/* Lists the nodes that the row would get edges to, and those that have its value. If one of the former is a hub, it
 * lists all candidates. The list is empty if the graph is, or if the row is not pending any more. Begins `search` with
 * another point, and leaves the row's value in the current context. */
void make_shortlist(NeighbourSearch &search, const PendingEntry &entry, Shortlist *shortlist);

/* Reads the listed nodes for the point of `search`, nearest first. Returns how many there are. */
uint32 load_shortlist(NeighbourSearch &search, const Shortlist &shortlist, FoundNode **found);

} /* namespace vecext::hnsw */
