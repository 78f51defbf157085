/*
 * graph_repair.h: edges in place of those to deleted nodes (README.md, Deletions).
 *
 * For VACUUM, which holds kGraphLock. Deleted nodes are marked so and still readable.
 * Each record with edges to them is given to one of the functions below, once; what has
 * lost its way in or out all the same is left to connect.h.
 */
#pragma once

#include "hnsw/write/edge_writer.h"
#include "hnsw/pages/id_set.h"

namespace vecext::hnsw {

/* What deletions leave of the graph while it is repaired. */
struct Remainder {
	const IdSet *deleted;         /* of all levels */
	uint32 starts[kMaxLevel + 1]; /* by level: a live record to search from, or kNoNode */

	/* Of deleted nodes met before: a live twin, or else the nearest live node that they lead to, or kNoNode. */
	struct Heir {
		uint32 of, id;
		float distance; /* between them */
		bool is_twin;
	};
	static constexpr uint32 kHeirs = 1 << 16;
	Heir *heirs; /* kHeirs of them, each in the place that its `of` gives */

	VisitedSet marks; /* scratch for one repair */

	/* `highest`: a live node that rises above all others, from whose records searches
	 * start. Memory from the current context. */
	void init(PageGraph &graph, const IdSet *deleted_ids, uint32 highest);

	/* Whether a record has more edges to deleted nodes than to others. */
	bool is_worn(const ConstNodeRecord &record) const;
};

/* Gives a record at any level new neighbours in place of edges that are
 * cleared. `lost` are the ids (deleted nodes) it pointed at. */
void repair_record(EdgeWriter &writer, Remainder &remainder, uint32 id, const uint32 *lost, uint32 lost_count);

/* For a deleted record whose edges to `lost`, deleted too, nothing else replaces:
 * the live node nearest to it gets edges to those nearest to them. */
void pass_on_edges(EdgeWriter &writer, Remainder &remainder, uint32 deleted, const uint32 *lost, uint32 lost_count);

} /* namespace vecext::hnsw */
