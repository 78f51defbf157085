/*
 * edge_writer.h: edges on pages, between a point (neighbour_search.h) and others.
 *
 * One writer at a time: whoever changes the graph holds the heavyweight lock
 * kGraphLock of the index (merge, classical insertion, VACUUM). Scans run beside the
 * writer; each change is one WAL record, of one page under its exclusive lock, that
 * leaves a graph they can walk.
 *
 * A list of neighbours has a fixed number of slots. Once it is full an edge gets in
 * where the heuristic of include/vecext/hnsw/select.h lets another give way; the node
 * that loses it must be reached otherwise.
 */
#pragma once

#include "hnsw/write/neighbour_search.h"

namespace vecext::hnsw {

class EdgeWriter {
public:
	/* `handle` must outlive the writer. */
	void init(Relation index, const IndexHandle *handle, MemoryContext context);

	/* Has the point, which all edges below begin or end at. */
	NeighbourSearch &search() { return search_; }
	PageGraph &graph() { return search_.graph(); }

	/* Edges to the point, node `id`, from those of its neighbours that take one. False when
	 * none does: a node that nothing leads to would never be found (link_somewhere()). */
	bool add_edges_to(uint32 id, const FoundNode *neighbours, uint32 count);

	/* An edge from a neighbour to the point, if the neighbour's list has room for it
	 * or is better with it. True when it is there. In an index with codes, a much longer
	 * vector takes it only if its list is half empty (short_nodes.h). */
	bool add_edge(const FoundNode &from, uint32 to);
	bool is_half_empty(uint32 id); /* by the slots of level 0, on every level */

	/* For a point that none of its neighbours took, as happens around a hub: the
	 * nearest node with a free slot leads to it, whatever the heuristic says. To take
	 * a slot from another edge of the hub would only orphan that one's end. `near`:
	 * nodes met by a search for the point, nearest first; if it is among them there is
	 * a way to it. */
	void link_somewhere(uint32 id, const FoundNode *near, uint32 count);

	/* Links the point, node `id` of level 0, with those of `found` that a new node would choose. It reorders them.
	 * False if none takes an edge to the point. */
	bool link_again(uint32 id, std::span<FoundNode> found);

	/* An edge from the point, whose record is `from`, to another node, if need be in
	 * place of a far one. */
	void lead_to(uint32 id, uint32 from);

	/* Clears the edges from the point, whose record is `id`, to `lost` and puts new ones
	 * into free slots, in one WAL record. */
	void replace_edges(uint32 id, const uint32 *lost, uint32 lost_count, const FoundNode *added, uint32 added_count);

	/* The edge from the point to a neighbour, in a record that is not on a page yet. */
	void set_edge(const NodeRecord &record, uint32 slot, const FoundNode &to);

private:
	/* What an edge means to the point. */
	enum class Need : uint8 { kOneOfMany, kOnlyWay };
	/* Which neighbours count as a way back. Those of a new node have their slots in the order of their distances. */
	enum class Ways : uint8 { kAny, kNearer };

	bool chain_behind(const FoundNode &head, uint32 to);
	bool use_free_slot(const FoundNode &from, uint32 to);
	bool force_edge(const FoundNode &from, uint32 to);
	bool replace_edge(const FoundNode &from, const ProjectedValue &projected, int slot, uint32 to, Need need);
	bool is_led_back_to(uint32 id, uint32 beside, Ways ways = Ways::kAny);
	bool lead_back_to(uint32 id, uint32 beside);

	bool is_full(uint32 id, uint32 to, bool *present);
	bool choose_anew(const FoundNode &from, const ProjectedValue &projected, uint32 to, bool *taken);
	uint32 load_list(const FoundNode &from, uint32 to, FoundNode **list);

	int spare_slot(const FoundNode &from);
	int pick_slot(const FoundNode &from, const ProjectedValue &projected, uint32 to, bool *present);
	int pick_slot_coded(const ConstNodeRecord &record, const ProjectedValue &projected, float distance);
	int pick_slot_plain(const FoundNode &from, const uint32 *ids, uint32 count);
	int pick_slot_by_codes(const FoundNode &from, const uint32 *ids, uint32 count);

	CodeFactors encode(const ProjectedValue &from, const ProjectedValue &to, float distance, uint64_t *code);
	bool put_edge(const FoundNode &from, const ProjectedValue &projected, int slot, uint32 to);
	bool write_edge(uint32 from, int slot, uint32 to, const CodeFactors &factors);
	void rewrite_list(const FoundNode &from, const ProjectedValue &projected, const uint32 *dropped,
					  uint32 dropped_count, uint32 to);

	const IndexHandle *handle_;
	NeighbourSearch search_;
	CodeQuery neighbour_code_;
	NodeCoder neighbour_coder_; /* compact: of a neighbour */
	float *to_node_, *to_new_;  /* distances from each of a node's neighbours to it, and to the point */
	float *scratch_;            /* padded floats */
	uint64_t *code_;            /* of the edge to be written */
};

} /* namespace vecext::hnsw */
