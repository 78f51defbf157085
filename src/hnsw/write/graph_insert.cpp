/*
 * graph_insert.cpp: see graph_insert.h. Neighbours are found and chosen in all levels,
 * downwards, before anything is written.
 */
#include "hnsw/write/graph_insert.h"

#include "hnsw/copy/refresh.h"
#include "hnsw/pages/value_pages.h"
#include "hnsw/write/far_candidates.h"
#include "hnsw/write/recent_values.h"
#include "hnsw/write/short_nodes.h"
#include "hnsw/write/twins.h"
#include "pg/injection.h"

namespace vecext::hnsw {

namespace {

/* What a search met in a level, nearest first; later with the neighbours chosen of it in
 * front. */
struct LevelNodes {
	FoundNode *nodes;
	uint32 met, chosen;
};

struct Insertion {
	EdgeWriter &writer;
	const RowId &row;
	const IndexedValue &value;
	const PendingSource &source;
	IndexState state;
	int level;                      /* highest that the row has as a node */
	int linked;                     /* highest in which it has neighbours, -1: none */
	LevelNodes near[kMaxLevel + 1]; /* up to `linked` */
	bool shortlisted;               /* level 0 was not searched, so near[0] lacks most of what is near */
	uint32 node;                    /* its record at level 0, once placed */

	NeighbourSearch &search() const { return writer.search(); }
	PageGraph &graph() const { return writer.graph(); }
	const IndexHandle &handle() const { return writer.graph().handle(); }
};

void search_levels(Insertion &insertion)
{
	const int lowest = insertion.near[0].met > 0 ? 1 : 0;
	if (insertion.linked < lowest)
		return;
	uint32 entry = insertion.search().descend(insertion.state.entry_point, insertion.linked);
	for (int level = insertion.linked; level >= lowest && entry != kNoNode; level--) {
		LevelNodes &near = insertion.near[level];
		near.met = insertion.search().search_level(entry, &near.nodes);
		if (level == lowest)
			break;
		/* The nearest node leads down, even one that will get no edge. */
		uint32 down = kNoNode;
		const uint32 nearest = near.met ? near.nodes[0].id : entry;
		insertion.graph().visit(nearest, [&](ConstNodeRecord record) { down = record.header().down; });
		entry = down;
	}
}

void search_all_levels(Insertion &insertion, const Shortlist *shortlist)
{
	NeighbourSearch &search = insertion.search();
	std::ranges::fill(insertion.near, LevelNodes{});
	LevelNodes &ground = insertion.near[0];
	if (shortlist != nullptr && insertion.linked >= 0)
		ground.met = load_shortlist(search, *shortlist, &ground.nodes);
	insertion.shortlisted = ground.met > 0;
	if (!insertion.shortlisted && search.is_rough())
		ground.met = search.search_ground(&ground.nodes);
	search_levels(insertion);
}

/* The search must have begun at the row's value. */
void find_near_nodes(Insertion &insertion, const Shortlist *shortlist)
{
	NeighbourSearch &search = insertion.search();
	search_all_levels(insertion, shortlist);
	if (!search.is_too_rough(search.value(), {insertion.near[0].nodes, insertion.near[0].met}))
		return;
	search.begin(insertion.value, Precision::kExact);
	search_all_levels(insertion, shortlist);
}

/* A node with the row's value, or kNoNode. A deleted one has no rows, and takes none. */
uint32 equal_node(const Insertion &insertion)
{
	const LevelNodes &near = insertion.near[0];
	/* Equal values are nearest to each other, except by inner product. */
	const bool any = insertion.handle().metric() == Metric::kInnerProduct || insertion.handle().format.exact_in_heap();
	for (uint32 i = 0; i < near.met && (any || near.nodes[i].distance <= near.nodes[0].distance); i++)
		if (near.nodes[i].row_count > 0 && insertion.search().has_same_value(near.nodes[i]))
			return near.nodes[i].id;
	return kNoNode;
}

/* The group that lies nearest to an outlier may arrive later. Its nodes look beyond it only on higher levels. In some
 * data most rows look like outliers, so a process raises at most one row in sixteen in the long run. */
void raise_outlier(Insertion &insertion)
{
	constexpr uint32 kRowsPerRaised = 16, kMostDebt = 16 * kRowsPerRaised;
	static uint32 debt;
	debt -= debt > 0;
	if (debt > kMostDebt || insertion.shortlisted || insertion.level > 0 || insertion.linked < 0 ||
		insertion.state.entry_level == 0 ||
		!is_outlier(insertion.search(), {insertion.near[0].nodes, insertion.near[0].met}))
		return;
	debt += kRowsPerRaised;
	insertion.level = insertion.linked = 1;
	search_levels(insertion);
}

/* The maker of a shortlist has widened it already. */
void add_far_candidates(Insertion &insertion, int level)
{
	LevelNodes &near = insertion.near[level];
	std::span<FoundNode> all(near.nodes, near.met);
	if (level < insertion.linked) {
		const LevelNodes &above = insertion.near[level + 1];
		all = add_from_above(insertion.search(), level, all, {above.nodes, above.met});
	} else if (level > 0 || !insertion.shortlisted) {
		all = widen_if_one_sided(insertion.search(), level, all);
	}
	near.nodes = all.data();
	near.met = all.size();
}

void choose_neighbours(Insertion &insertion)
{
	for (int level = insertion.linked; level >= 0; level--) {
		LevelNodes &near = insertion.near[level];
		const uint32 fewest =
			level == 0 && !insertion.shortlisted ? fewest_edges(insertion.search(), {near.nodes, near.met}) : 0;
		add_far_candidates(insertion, level);
		near.chosen = std::max(insertion.search().choose_neighbours(near.nodes, near.met, level, kNoNode), fewest);
		/* For the edges in both directions. */
		for (FoundNode &node : std::span(near.nodes, near.chosen))
			node.projection = insertion.search().project(node).projection;
	}
}

/* Where the value of the new node lies, if apart from its record. */
ValueRef place_value(const Insertion &insertion, const ValueRef &stored)
{
	if (!insertion.handle().format.values_apart())
		return {InvalidBlockNumber, 0};
	if (stored.block != InvalidBlockNumber)
		return stored;
	const std::span<const uint8> bytes = stored_form(insertion.handle().format, insertion.value);
	return write_value(insertion.graph().index(), false, insertion.row, bytes.data(), bytes.size());
}

/* The record of the new node at a level, with its edges. */
uint8 *make_record(const Insertion &insertion, int level, uint32 below, const ValueRef &apart)
{
	const NodeLayout &layout = insertion.handle().layouts[class_of_level(level)];
	const IndexedValue &value = insertion.value;
	auto *bytes = insertion.search().memory().allocate<uint8>(layout.record_bytes);
	memset(bytes, 0, layout.record_bytes);
	const NodeRecord record = {bytes, &layout};
	NodeHeader &header = record.header();
	header.state = NodeState::kLive;
	header.level = level;
	header.top_level = insertion.level;
	header.down = below;
	header.up = kNoNode;
	header.norm = value.value.norm;
	header.value_block = apart.block;
	header.value_item = apart.item;
	header.spare = insertion.writer.graph().model_tag();
	if (level == 0) {
		header.row_count = 1;
		header.rows[0] = insertion.row;
	}
	for (uint32 k = 0; k < insertion.near[level].chosen; k++)
		insertion.writer.set_edge(record, k, insertion.near[level].nodes[k]);
	if (layout.node_codes)
		memcpy(record.value(), insertion.search().code(), layout.value_bytes);
	else if (layout.inline_value())
		memcpy(record.value(), value.value.data, value.bytes);
	return bytes;
}

void link_to_record(const Insertion &insertion, int level, uint32 id)
{
	LevelNodes near = insertion.near[level];
	if (level == 0 && link_among_short_nodes(insertion.writer, id, {near.nodes, near.chosen}))
		return;
	if (insertion.writer.add_edges_to(id, near.nodes, near.chosen))
		return;
	if (level == 0 && insertion.shortlisted)
		near.met = insertion.search().search_ground(&near.nodes);
	insertion.writer.link_somewhere(id, near.nodes, near.met);
}

uint32 place_level(Insertion &insertion, int level, uint32 below, const ValueRef &stored, const ValueRef &apart)
{
	const uint8 *record = make_record(insertion, level, below, apart);
	NodeSlot slot;
	if (level > 0 || !take_value_page(insertion.graph(), stored, &slot))
		slot = allocate_slot(insertion.graph(), class_of_level(level), insertion.state);
	place_record(insertion.graph(), slot, &insertion.state, record, below, level == 0 ? insertion.source : kNoSource);
	PAUSE_POINT(level == 0 ? "placed" : "placed above");
	return slot.id;
}

/* Writes the records and the edges to them; returns the highest record. */
uint32 place_node(Insertion &insertion, const ValueRef &stored)
{
	const ValueRef apart = place_value(insertion, stored);
	uint32 below = kNoNode;
	for (int level = 0; level <= insertion.level; level++) {
		below = place_level(insertion, level, below, stored, apart);
		link_to_record(insertion, level, below);
		if (level == 0)
			insertion.node = below;
	}
	return below;
}

uint32 place_twin(Insertion &insertion, uint32 head, const ValueRef &stored)
{
	const uint32 twin =
		place_row(insertion.writer, insertion.row, insertion.value, stored, insertion.source, {&head, 1});
	relink(insertion.writer, twin);
	return twin;
}

void set_entry_point(Relation index, uint32 id, uint32 level)
{
	PAUSE_POINT("entry point");
	change_meta(index, false, [&](MetaPage &meta) {
		IndexState &state = meta.state;
		state.entry_point = id;
		state.entry_level = level;
	});
}

/* The node becomes the entry point of a graph without one: a crash or cancel came
 * after its record and before that. */
void enter_at(PageGraph &graph, uint32 id)
{
	uint32 up = id, level = 0;
	while (graph.visit(up, [&](ConstNodeRecord record) {
		id = up;
		level = record.header().level;
		up = record.header().up;
	}) && up != kNoNode)
		;
	set_entry_point(graph.index(), id, level);
}

} /* namespace */

InsertedRow insert_row(EdgeWriter &writer, const RowId &row, const IndexedValue &value, const ValueRef &stored,
					   const PendingSource &source, const Shortlist *shortlist)
{
	/* The row may join a node, and stops being pending at once then. So that node must be in the copy. */
	refresh_copy(writer.graph());
	const IndexState state = read_meta(writer.graph().index()).state;
	const int level = Min(level_of_row(row, writer.graph().handle().format.m), kMaxLevel);
	const bool empty = state.entry_point == kNoNode;
	const int linked = empty ? -1 : Min(level, static_cast<int>(state.entry_level));
	Insertion insertion = {writer, row, value, source, state, level, linked, {}, false, kNoNode};
	writer.search().begin(value, Precision::kRough);
	uint32 head = empty ? kNoNode : remembered_node(writer.search(), value);
	if (head == kNoNode || level > 0)
		find_near_nodes(insertion, shortlist);
	if (head == kNoNode)
		head = equal_node(insertion);
	if (head != kNoNode) {
		if (join_twins(writer.search(), head, row, source))
			return {Inserted::kIntoNode, kNoNode};
		/* Other twins get all their edges. Otherwise the graph would lose its higher levels with the heads. */
		if (level == 0)
			return {Inserted::kAsNode, place_twin(insertion, head, stored)};
	}
	if (linked >= 0 && writer.search().is_among_deleted())
		return {Inserted::kNot, kNoNode};
	raise_outlier(insertion);
	choose_neighbours(insertion);
	const uint32 highest = place_node(insertion, stored);
	if (empty || level > static_cast<int>(state.entry_level))
		set_entry_point(writer.graph().index(), highest, level);
	if (head == kNoNode)
		remember_node(writer.search(), value, insertion.node);
	if (writer.search().is_rough()) /* helpers that begin after this row must find it in the copy */
		refresh_copy(writer.graph());
	return {Inserted::kAsNode, insertion.node};
}

uint32 place_row(EdgeWriter &writer, const RowId &row, const IndexedValue &value, const ValueRef &stored,
				 const PendingSource &source, std::span<const uint32> neighbours)
{
	NeighbourSearch &search = writer.search();
	Insertion insertion = {writer, row, value, source, read_meta(writer.graph().index()).state,
						   0,      0,   {},    false,  kNoNode};
	search.begin(value, Precision::kExact);
	LevelNodes &near = insertion.near[0];
	near.nodes = search.memory().allocate<FoundNode>(neighbours.size());
	for (const uint32 id : neighbours)
		near.nodes[near.chosen++] = search.end_of_edge(id);
	return place_level(insertion, 0, kNoNode, stored, place_value(insertion, stored));
}

void relink(EdgeWriter &writer, uint32 id)
{
	NeighbourSearch &search = writer.search();
	NodeHeader header;
	if (!search.begin_at(id, &header) || header.state != NodeState::kLive)
		return;
	if (read_meta(writer.graph().index()).state.entry_point == kNoNode)
		enter_at(writer.graph(), id);
	FoundNode *neighbours;
	const uint32 count = search.load_neighbours(id, &neighbours);
	if (writer.add_edges_to(id, neighbours, count))
		return;
	const uint32 met = search.search_ground(&neighbours);
	writer.link_somewhere(id, neighbours, met);
}

} /* namespace vecext::hnsw */
