/*
 * neighbour_search.h: a point that is to have edges, and the nodes that may be at
 * their other ends.
 *
 * The point is the value of a new row, or that of a node. Nodes are found by what
 * their records have of them (include/vecext/hnsw/search.h) and then known by exact
 * distances, with copies of their exact values. In compact indexes whose exact values
 * only the table has, what a code decodes to stands for these (README.md, section 1).
 *
 * With Precision::kRough, and a compact index that has a full packed copy, the copy's vectors stand for
 * all values (copy_points.h). Only distance() can compare these.
 *
 * Pages are only read, one at a time under a share lock (page_graph.h). What was read
 * stays true for as long as the caller holds kGraphLock.
 */
#pragma once

#include <algorithm>

#include "hnsw/pages/indexed_value.h"
#include "hnsw/pages/node_codes.h"
#include "hnsw/pages/page_graph.h"
#include "hnsw/write/copy_points.h"

#include "vecext/hnsw/build.h"

namespace vecext::hnsw {

/* A node met by a search, with a copy of its exact value. */
struct FoundNode {
	float distance;
	uint32 id;
	uint8 row_count;
	Value value;
	uint32 value_bytes;
	const float *projection = nullptr; /* what project() gave, if that is kept */
};

inline bool nearer(const FoundNode &a, const FoundNode &b)
{
	return a.distance < b.distance || (a.distance == b.distance && a.id < b.id);
}

/* Which of an index's two kinds of records (IndexHandle::layouts) a level has. */
inline int class_of_level(int level)
{
	return level > 0 ? 1 : 0;
}

enum class Precision { kExact, kRough };

class NeighbourSearch {
public:
	/* `handle` must outlive the search. It is the handle of `meta`. */
	void init(Relation index, const IndexHandle *handle, const MetaPage &meta, MemoryContext context);

	/* Begins with another point: a value, or a node and its value. False when there is no
	 * such node; *header is set if there is. No search can follow a rough begin_at(). */
	void begin(const IndexedValue &value, Precision precision);
	bool begin_at(uint32 id, NodeHeader *header, Precision precision = Precision::kExact);

	/* Whether rough values cannot order the first of these nodes, which are sorted by their distances from
	 * `value`. The caller should begin again with exact ones then. */
	bool is_too_rough(const Value &value, std::span<const FoundNode> nodes) const;
	bool is_rough() const { return is_rough_; }

	/* Frees what was found, as does beginning with another point. */
	void forget() { MemoryContextReset(work_); }

	/* For what is needed until then. What is found lies there, too. */
	Arena memory() const { return pg::context_arena(work_); }

	const SearchQuery &query();
	const ProjectedValue &projected() const { return point_.projected; }
	const Value &value() const { return point_.value; }
	const uint8 *code(); /* compact: the point's */
	/* The point as node `id`, at a distance from another one. */
	FoundNode as_node(uint32 id, float distance) const { return {distance, id, 0, point_.value, point_.bytes}; }

	const GraphDistance &distance() const { return is_rough_ ? points_.distance() : point_.query.distance; }
	float distance_to(const Value &value) const { return distance()(point_.value, value); }

	/* The record at `level` from which to search it, coming from `entry`; or kNoNode. */
	uint32 descend(uint32 entry, int level) { return hnsw::descend(graph_, query(), search_, entry, level); }

	/* Searches the level of `entry` from there; the live nodes met, nearest first. Of twins, all searches return
	 * only the head (twins.h). */
	uint32 search_level(uint32 entry, FoundNode **found);

	/* The same for level 0, coming from the entry point. */
	uint32 search_ground(FoundNode **found);

	/* How many nodes a search returns at most. */
	uint32 candidates() const { return candidates_; }
	void set_candidates(uint32 count) { candidates_ = count; }

	/* Whether a node has the point's value. Where only the table has exact values, an equal code
	 * is enough: rows are measured one by one in the end. */
	bool has_same_value(const FoundNode &node);
	/* Than the point, by inner product. Always false with another metric, and beside a zero vector. */
	bool is_much_longer(const FoundNode &node) const;

	/* From now on deleted nodes count like others. There are some after a VACUUM that did not
	 * come to its end, and searches go through them; the next one replaces edges to them. Not
	 * for VACUUM itself, which is about to free them. */
	void count_deleted() { counts_deleted_ = true; }
	bool counts(const NodeHeader &header) const { return header.state == NodeState::kLive || counts_deleted_; }

	/* Whether most nodes that the last search met were deleted, and did not count. */
	bool is_among_deleted() const { return met_deleted_ > met_; }

	/* The same from several records, in a graph (search.h) that passes over some of the
	 * nodes: the search goes on until it has met as many others. */
	template <class Part> uint32 search_part(Part &part, const uint32 *entries, uint32 count, FoundNode **found)
	{
		search_.keep_discarded = true;
		const uint32 met = search_from(part, entries, count, found);
		search_.keep_discarded = false;
		return met;
	}

	/* The ids in the slots of a record, free ones among them; returns how many. */
	uint32 copy_ids(uint32 id, uint32 *ids)
	{
		uint32 count = 0;
		graph_.visit(id, [&](ConstNodeRecord record) {
			count = record.header().slots_used;
			memcpy(ids, record.ids(), count * sizeof(uint32));
		});
		return count;
	}

	/* The live neighbours of a record, nearest to the point first. */
	uint32 load_neighbours(uint32 id, FoundNode **found);

	/* How many neighbours a new record of a level gets at most. */
	uint32 neighbours_at_first(int level) const;

	/* Puts the neighbours chosen for a level in front, nearest first, and the others behind
	 * them; returns how many. `skip` is an id that must not be chosen. */
	uint32 choose_neighbours(FoundNode *found, uint32 count, int level, uint32 skip);

	/* Reads a node with a copy of its value, live or not; its distance is left at 0. */
	bool load_node(uint32 id, FoundNode *node, NodeHeader *header);

	/* What EdgeWriter::set_edge() needs of a node that exists. Without codes on edges, no page is read. */
	FoundNode end_of_edge(uint32 id);

	/* Before these nodes are loaded. kNoNode may be among them. */
	void announce(std::span<const uint32> ids) const
	{
		if (is_rough_)
			points_.prefetch(ids);
	}

	/* Calls f(header, value) with the exact value of a node, or what comes nearest to
	 * it when only the table has it. */
	template <class F> bool visit_exact(uint32 id, F f);

	/* A node's value as one end of an edge. */
	ProjectedValue project(const FoundNode &node);

	/* Coded layouts: what the codes in a record add to the distance between its node and
	 * the point for each neighbour. Valid until the next search or call. */
	const float *estimate_neighbours(const ConstNodeRecord &record)
	{
		scan_neighbours(point_.query.code, record, search_.partial);
		return search_.partial;
	}

	PageGraph &graph() { return graph_; }

private:
	struct Point {
		SearchQuery query; /* with the code of the value */
		Value value;       /* exact or rough */
		ProjectedValue projected;
		uint32 bytes;
		bool has_code;
	};
	/* Compact indexes: a node met by its code, its exact value not read yet. */
	struct MetNode {
		float estimate;
		uint32 id;
	};

	void set_point(const IndexedValue &value);
	FoundNode copy_node(uint32 id, const NodeHeader &header, float distance, const void *value) const
	{
		const uint32 bytes = handle_->value_bytes(value);
		void *copy = MemoryContextAlloc(work_, bytes);
		memcpy(copy, value, bytes);
		return {distance, id, header.row_count, {copy, header.norm}, bytes};
	}
	/* Whether a full beam of exact distances has no place for a node. The first ones stay anyway, because twins in the
	 * beam will give way to them. */
	bool is_spare(float distance, uint32 kept) const
	{
		return distance >= search_.beam.threshold() && kept >= 2 * candidates_ && met_deleted_ == 0 && !search_.coded &&
			   !search_.keep_discarded;
	}
	template <class F> bool visit_on_pages(uint32 id, F f);
	void add_distinct(ArenaVector<FoundNode> &nodes, const FoundNode &node);
	uint32 keep_nearest(ArenaVector<FoundNode> &met, FoundNode **found);
	uint32 load_nearest(ArenaVector<MetNode> &met, FoundNode **found);
	template <class Graph> uint32 search_from(Graph &graph, const uint32 *entries, uint32 count, FoundNode **found);
	template <class Graph, class F> void collect_nodes(Graph &graph, const uint32 *entries, uint32 count, F f);

	const IndexHandle *handle_;
	MemoryContext work_; /* reset for each point */
	uint32 candidates_;  /* that a search holds */
	PageGraph graph_;
	LayerSearch search_;
	Point point_;
	CopyPoints points_;
	bool is_rough_ = false;
	NodeCoder coder_; /* compact: of the point */
	uint8 *own_code_; /* of the point */
	uint8 *decoded_;  /* exact values in the heap: what a code says of one */
	bool counts_deleted_ = false;
	uint32 met_ = 0, met_deleted_ = 0; /* by the last search: those that count, and the others */
};

template <class F> bool NeighbourSearch::visit_exact(uint32 id, F f)
{
	if (!is_rough_)
		return visit_on_pages(id, f);
	FoundNode node;
	NodeHeader header;
	if (!load_node(id, &node, &header))
		return false;
	f(header, node.value.data);
	return true;
}

template <class F> bool NeighbourSearch::visit_on_pages(uint32 id, F f)
{
	if (!handle_->compact())
		return detail::visit_scored(graph_, id, f);
	NodeHeader header;
	if (!graph_.visit(id, [&](ConstNodeRecord record) {
			header = record.header();
			if (handle_->format.exact_in_heap())
				header.norm = coder_.decode(record.value(), decoded_);
		}))
		return false;
	if (handle_->format.exact_in_heap()) {
		f(header, static_cast<const void *>(decoded_));
		return true;
	}
	return graph_.visit_value(header, [&](const void *value) { f(header, value); });
}

/* Calls f for the nodes of a level that a search from `entries` meets and that count. */
template <class Graph, class F>
void NeighbourSearch::collect_nodes(Graph &graph, const uint32 *entries, uint32 count, F f)
{
	const uint32 ef = candidates_;
	met_ = met_deleted_ = 0;
	auto found = [&](uint32 id, const NodeHeader &header, float distance, const void *value) {
		if (!counts(header)) {
			met_deleted_++;
			return;
		}
		f(id, header, distance, value);
		met_++;
	};
	search_layer(graph, query(), search_, entries, count, ef, found);
	/* Nodes that the graph passes over may have taken places in the beam. */
	while (search_.keep_discarded && met_ < ef && continue_layer(graph, point_.query, search_, ef, found)) {
	}
}

template <class Graph>
uint32 NeighbourSearch::search_from(Graph &graph, const uint32 *entries, uint32 count, FoundNode **found)
{
	const uint32 ef = candidates_;
	if (handle_->compact()) {
		ArenaVector<MetNode> met;
		met.init(memory(), ef * 4);
		collect_nodes(graph, entries, count, [&](uint32 id, const NodeHeader &, float estimate, const void *) {
			met.push_back({estimate, id});
		});
		return load_nearest(met, found);
	}
	ArenaVector<FoundNode> nodes;
	nodes.init(memory(), ef * 2);
	collect_nodes(graph, entries, count, [&](uint32 id, const NodeHeader &header, float distance, const void *value) {
		if (!is_spare(distance, nodes.size()))
			nodes.push_back(copy_node(id, header, distance, value));
	});
	return keep_nearest(nodes, found);
}

} /* namespace vecext::hnsw */
