/*
 * merge_plan.h: the neighbours on level 0 of many pending rows, chosen as a build chooses them.
 *
 * A plan only reads pages. It holds while the caller keeps kGraphLock, and ends with the current memory context.
 */
#pragma once

#include "hnsw/pages/page_graph.h"
#include "vecext/batch/neighbour_plan.h"

namespace vecext::hnsw {

/* Tells a background merge to end early, because somebody waits for its index, its graph or its database. */
class GivingWay {
public:
	/* With a null index, it is never time. */
	explicit GivingWay(Relation index) : index_(index) {}

	/* Also checks for interrupts. It looks at the locks five times a second. */
	bool is_time();

private:
	Relation index_;
	TimestampTz next_look_ = 0;
	bool is_time_ = false;
};

/* How many of so many pending rows repay a plan and fit into maintenance_work_mem; 0 if too few do. */
uint64 rows_worth_a_plan(Relation index, const MetaPage &meta, const IndexHandle &handle, uint64 pending);

class MergePlan {
public:
	/* Plans for these entries, in their order. Null if it gave way, or memory is short. */
	static MergePlan *make(PageGraph &graph, std::span<const PendingEntry> entries, GivingWay &giving_way);

	/* Writes the nodes that an entry gets edges to, at most LayerSearch::kMaxSlots, and returns their number.
	 * With 0, it needs an ordinary insertion. All earlier entries with neighbours must have been noted. */
	uint32 neighbours_of(uint32 entry, uint32 *nodes) const;
	void note_node(uint32 entry, uint32 node);

	/* NeighbourPlan::select() for nodes that the plan knows. */
	std::span<uint32> select(uint32 node, std::span<uint32> list, uint32 limit);
	bool knows(uint32 node) { return facts_of(node).row != kNoNode; }

	/* How many edges lead to a node. The caller keeps it up to date. */
	uint32 &edges_to(uint32 node) { return facts_of(node).edges; }

	uint32 old_nodes() const { return old_nodes_; }

private:
	struct NodeFacts {
		uint32 row, edges;
	};

	/* A node or an entry that may become a row of the plan. */
	struct Member {
		uint64 hash; /* of its value */
		uint32 id;
		uint16 edges;
		bool is_entry;
	};

	NodeFacts &facts_of(uint32 node);
	bool list_nodes(PageGraph &graph, GivingWay &giving_way, ArenaVector<Member> &members);
	static bool list_entries(PageGraph &graph, std::span<const PendingEntry> entries, GivingWay &giving_way,
							 ArenaVector<Member> &members);
	void number_rows(std::span<Member> members, size_t entries);
	bool read_values(PageGraph &graph, std::span<const PendingEntry> entries, GivingWay &giving_way);

	CodeSpace space_ = {}; /* that of the index, with a centre that fits the entries */
	batch::NeighbourPlan plan_;
	ArenaVector<uint32> nodes_; /* by row of the plan */
	std::span<uint32> rows_;    /* by entry; kNoNode if it repeats a value */
	const IndexFormat *format_ = nullptr;
	ArenaVector<NodeFacts *> facts_; /* by block and slot */
	uint32 old_nodes_ = 0;
	MemoryContextCallback at_end_ = {};
};

} /* namespace vecext::hnsw */
