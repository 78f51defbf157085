/*
 * back_edges.h: the edges to many new nodes of level 0, written with one WAL record for each page.
 *
 * The caller holds kGraphLock. The new nodes' rows must stay pending until write() has returned.
 */
#pragma once

#include "hnsw/write/edge_writer.h"
#include "hnsw/write/merge_plan.h"

namespace vecext::hnsw {

class BackEdgeBatch {
public:
	/* Memory comes from the current context. */
	BackEdgeBatch(EdgeWriter &writer, MergePlan &plan);

	/* Notes an edge to `node` from each of its neighbours. */
	void add(uint32 node, std::span<const uint32> neighbours);

	/* Writes what was noted, and forgets it. Each node gets at least one edge. */
	void write();

private:
	struct Edge {
		uint32 from, to;
	};

	void write_page(std::span<const Edge> edges);
	void extend_list(const NodeRecord &record, std::span<const Edge> edges);
	std::span<const uint32> choose_anew(uint32 owner, const NodeRecord &record);

	EdgeWriter &writer_;
	MergePlan &plan_;
	ArenaVector<uint32> nodes_, list_;
	ArenaVector<uint32> reached_; /* those of nodes_ that a neighbour took */
	ArenaVector<Edge> edges_;
	char *image_; /* of one page */
};

} /* namespace vecext::hnsw */
