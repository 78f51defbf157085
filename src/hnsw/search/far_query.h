/*
 * far_query.h: queries that lie far from all rows, which no curve describes (hnsw/recall/README.md).
 */
#pragma once

#include <algorithm>
#include <span>

#include "hnsw/search/index_search.h"

namespace vecext::hnsw {

/* The best nodes of a walk, nearest first. Of nodes that are equally far, it has only one. */
struct NearestNodes {
	Candidate nodes[kLeastRank + 1] = {};
	uint32 count = 0;

	void offer(float distance, uint32 id)
	{
		if (count == kLeastRank && distance >= nodes[count - 1].distance)
			return;
		Candidate *place = std::ranges::lower_bound(nodes, nodes + count, distance, {}, &Candidate::distance);
		if (place != nodes + count && place->distance == distance)
			return;
		std::copy_backward(place, nodes + count, nodes + count + 1);
		*place = {distance, id};
		count = std::min(count + 1, kLeastRank);
	}
};

NearestNodes nearest_nodes(std::span<const FoundRow> rows);

/* Call it after a first walk. False unless the search aims at a recall. It reads a few nodes with their values. */
bool is_far_query(IndexSearch *search, const NearestNodes &nearest);

/* By inner product: whether their values are about equally long. Decoded codes seldom are. */
bool have_one_length(IndexSearch *search, const NearestNodes &nearest);

/* Whether a far query needs so much more effort than the search has that a second walk repays it. */
bool far_query_needs_more(const IndexSearch &search);

/* Changes search->progress, for the next walk. */
void raise_effort_for_far_query(IndexSearch *search);

} /* namespace vecext::hnsw */
