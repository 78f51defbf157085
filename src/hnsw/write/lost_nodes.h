/*
 * lost_nodes.h: finds and links the nodes that a graph has stopped leading to.
 *
 * A node is *lost* if a narrow search for its own value misses it. It then gets edges from where that search ended.
 *
 * By inner product, a short vector chooses long ones as its neighbours, but they do not choose it. So it gets no edge
 * from long vectors that arrive later, although its searches now end among them. With any distance, later rows at the
 * centre of the data do the same to the groups around it. Deleted nodes may also have been the only ways between
 * groups. Except for outliers (outlier_sweep.h) and for unequal lengths by inner product, only a search that ends
 * outside the node's group counts.
 *
 * The caller holds kGraphLock, and calls refresh_copy() afterwards. Each change is one that an insertion could make,
 * so the caller may stop at any time.
 */
#pragma once

#include "hnsw/write/edge_writer.h"
#include "hnsw/write/outlier_sweep.h"

extern "C" {
#include "common/pg_prng.h"
}

namespace vecext::hnsw {

class LostNodes {
public:
	/* The sample grows with `changes`, the number of nodes that were just added or removed. It is empty for sparse
	 * vectors. The seed chooses its nodes. */
	LostNodes(EdgeWriter &writer, uint64 changes, uint64 seed);

	/* Examines one node, and links it if it is lost. False when the sample has ended. */
	bool examine_next();

private:
	static constexpr uint32 kMostSuspects = 64;

	void examine_outlier();
	void examine_any();
	uint32 random_node();
	std::span<FoundNode> search_for(uint32 id);
	void link(uint32 id, std::span<FoundNode> found);

	EdgeWriter &writer_;
	pg_prng_state random_ = {};
	BlockNumber blocks_ = 0;
	uint64 wanted_ = 0;                   /* further nodes to examine; most lost ones add some */
	uint32 suspects_[kMostSuspects] = {}; /* neighbours of lost nodes */
	uint32 suspect_count_ = 0;
	OutlierSweep outliers_;
};

} /* namespace vecext::hnsw */
