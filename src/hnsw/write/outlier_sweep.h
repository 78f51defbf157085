/*
 * outlier_sweep.h: picks the outliers among the nodes of consecutive pages.
 *
 * An outlier lies much farther from all its neighbours than they do from theirs. Later rows may arrive nearer to it,
 * but they never choose it. Its searches then end among nodes that do not lead to it. A random sample would meet too
 * few outliers, and telling one takes only about three distances.
 *
 * The caller holds kGraphLock. Each call begins another point in the search.
 */
#pragma once

#include "hnsw/write/neighbour_search.h"

namespace vecext::hnsw {

class OutlierSweep {
public:
	/* Begins at a random one of the index's `blocks`. It looks at about two nodes for each change, and at none twice. */
	void begin(NeighbourSearch &search, BlockNumber blocks, uint64 changes, pg_prng_state *random);

	bool has_ended() const { return outliers_left_ == 0 || (blocks_left_ == 0 && node_count_ == 0); }

	/* Reads at most one page of nodes. It returns kNoNode if the rest of that page has no outlier. */
	uint32 next();

private:
	void list_next_block();
	bool lies_apart(uint32 id);
	float spacing_at(const FoundNode &node);

	NeighbourSearch *search_ = nullptr;
	BlockNumber blocks_ = 0, block_ = 0, blocks_left_ = 0;
	uint64 outliers_left_ = 0;                  /* in some data, many nodes look like outliers */
	uint32 nodes_[BLCKSZ / sizeof(NodeHeader)]; /* of the last page, not yet looked at */
	uint32 node_count_ = 0;
};

} /* namespace vecext::hnsw */
