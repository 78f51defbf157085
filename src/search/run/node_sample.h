/*
 * node_sample.h: nodes of the graph that match: some that a batch met, and some drawn
 * at random. A walk among the matches begins at them. The share of matches among those
 * drawn is held against estimates.
 *
 * To draw is to read a record and the heap rows of its node. Called with the index
 * search's context current, after hold_handle().
 */
#pragma once

#include "search/run/search_state.h"

namespace vecext::search {

inline bool holds_rows(const hnsw::NodeHeader &header)
{
	return header.state == hnsw::NodeState::kLive && header.level == 0 && header.row_count > 0;
}

/* A place where a node may be, in an index of at least two blocks. */
uint32 random_node(const hnsw::IndexFormat &format, BlockNumber blocks, pg_prng_state *random);

/* False unless a node that holds rows is there. */
bool read_node(hnsw::PageGraph &graph, uint32 id, hnsw::NodeHeader *header);

/* Keeps a node that was met and matches, if there is room. */
inline void remember_match(NodeSample &sample, uint32 id)
{
	if (sample.met_count < lengthof(sample.met))
		sample.met[sample.met_count++] = id;
}

/* Adds to batch.sample until it has as many matches as it keeps, `tries` are over, or far fewer
 * match than `share` of the nodes. With a share of 0 there are never fewer. */
void draw_nodes(const SearchPlan &plan, Batch &batch, FilteredCounters &counters, uint32 tries, double share);

} /* namespace vecext::search */
