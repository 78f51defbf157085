/*
 * node_sample.h: nodes of the graph that match: some that a batch met (matched_nodes
 * of FilteredSearch), and some drawn at random (its sample). A walk among the matches
 * begins at them; the share of matches among those drawn is held against estimates.
 *
 * To draw is to read a record and the heap rows of its node. Called with the index
 * search's context current, after hold_handle(); steer says whether the bitmap is asked.
 */
#pragma once

#include "search/run/filtered_search.h"

namespace vecext::pg {

inline bool holds_rows(const NodeHeader &header)
{
	return header.state == NodeState::kLive && header.level == 0 && header.row_count > 0;
}

/* A place where a node may be, in an index of at least two blocks. */
uint32 random_node(const IndexFormat &format, BlockNumber blocks, pg_prng_state *random);

/* False unless a node that holds rows is there. */
bool read_node(IndexSearch *index, uint32 id, NodeHeader *header);

/* Keeps a node that was met and matches, if there is room. */
inline void remember_match(FilteredSearch *search, uint32 id)
{
	if (search->matched_node_count < lengthof(search->matched_nodes))
		search->matched_nodes[search->matched_node_count++] = id;
}

/* Tries to draw a match to start from. */
constexpr uint32 kMostDraws = 4096;

/* Draws more nodes until there are as many matches as a sample keeps, or `tries` are
 * over. */
void draw_nodes(FilteredSearch *search, uint32 tries);

/* The same, but ends as soon as far fewer of the nodes drawn match than `share` of them
 * should; whether that is so. */
bool draw_until_far_fewer(FilteredSearch *search, uint32 tries, double share);

} /* namespace vecext::pg */
