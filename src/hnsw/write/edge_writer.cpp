/*
 * edge_writer.cpp: see edge_writer.h. What a list is like is read first and changed
 * afterwards, under another lock: there is one writer, so nothing comes between.
 */
#include "hnsw/write/edge_writer.h"

#include "hnsw/pages/node_records.h"
#include "hnsw/write/twins.h"
#include "pg/injection.h"

#include "vecext/hnsw/select.h"

namespace vecext::hnsw {

void EdgeWriter::init(Relation index, const IndexHandle *handle, MemoryContext context)
{
	handle_ = handle;
	search_.init(index, handle, read_meta(index), context);
	const Arena arena = pg::context_arena(context);
	to_node_ = arena.allocate<float>(LayerSearch::kMaxSlots);
	to_new_ = arena.allocate<float>(LayerSearch::kMaxSlots);
	if (handle->compact())
		neighbour_coder_.init(handle->format, graph().model(), context);
	if (!handle->coded())
		return;
	const uint32 padded = handle->space.padded;
	neighbour_code_.init(arena, padded, handle->format.code_bits);
	scratch_ = arena.allocate<float>(padded);
	code_ = arena.allocate<uint64_t>(padded / 64 * handle->format.code_bits);
}

/* ---- edges to the point ---- */

bool EdgeWriter::add_edges_to(uint32 id, const FoundNode *neighbours, uint32 count)
{
	bool any = false;
	for (uint32 k = 0; search_.is_rough() && k < count; k++)
		graph().prefetch(neighbours[k].id);
	for (uint32 k = 0; k < count; k++) {
		any = add_edge(neighbours[k], id) || any;
		CHECK_FOR_INTERRUPTS();
	}
	return any;
}

bool EdgeWriter::add_edge(const FoundNode &from, uint32 to)
{
	if (chain_behind(from, to))
		return true;
	/* Without codes, a build makes such edges too, and they are the only ways to many short vectors. */
	if ((handle_->coded() || handle_->compact()) && search_.is_much_longer(from) && !is_half_empty(from.id))
		return false;
	const ProjectedValue projected = search_.project(from);
	bool present = false, taken = false;
	if (is_full(from.id, to, &present) && choose_anew(from, projected, to, &taken))
		return taken;
	const int slot = present ? -1 : pick_slot(from, projected, to, &present);
	return present || (slot >= 0 && replace_edge(from, projected, slot, to, Need::kOneOfMany));
}

void EdgeWriter::link_somewhere(uint32 id, const FoundNode *near, uint32 count)
{
	for (uint32 k = 0; k < count; k++)
		if (near[k].id == id)
			return;
	for (uint32 k = 0; k < count; k++)
		if (chain_behind(near[k], id) || use_free_slot(near[k], id))
			return;
	if (count > 0)
		force_edge(near[0], id);
}

bool EdgeWriter::link_again(uint32 id, std::span<FoundNode> found)
{
	const uint32 chosen = search_.choose_neighbours(found.data(), found.size(), 0, id);
	uint32 ids[LayerSearch::kMaxSlots];
	const std::span present(ids, search_.copy_ids(id, ids));
	const auto others = std::ranges::partition(
		found.first(chosen), [&](const FoundNode &node) { return std::ranges::count(present, node.id) == 0; });
	if (others.size() < chosen)
		replace_edges(id, nullptr, 0, found.data(), chosen - others.size());
	return add_edges_to(id, found.data(), chosen);
}

/* If the point is a twin of `head`, it becomes the first of its chain (twins.h). It leads to the former first before
 * that one loses its edge. */
bool EdgeWriter::chain_behind(const FoundNode &head, uint32 to)
{
	if (search_.is_rough() || !search_.has_same_value(head))
		return false;
	const auto slot_for = [&](uint32 id) {
		int slot = -1;
		graph().visit(head.id, [&](ConstNodeRecord record) { slot = find_edge(record, id); });
		return slot;
	};
	if (slot_for(to) >= 0)
		return true;
	const uint32 first = next_twin(search_, head.id, {});
	if (first == kNoNode)
		return use_free_slot(head, to) || force_edge(head, to);
	lead_to(first, to);
	return put_edge(head, search_.project(head), slot_for(first), to);
}

bool EdgeWriter::use_free_slot(const FoundNode &from, uint32 to)
{
	int slot = -1;
	bool present = false;
	graph().visit(from.id, [&](ConstNodeRecord record) {
		present = find_edge(record, to) >= 0;
		slot = free_slot(record);
	});
	return present || (slot >= 0 && put_edge(from, search_.project(from), slot, to));
}

/* An edge in place of that to a far neighbour. */
bool EdgeWriter::force_edge(const FoundNode &from, uint32 to)
{
	const int slot = spare_slot(from);
	return slot >= 0 && replace_edge(from, search_.project(from), slot, to, Need::kOnlyWay);
}

/* Puts an edge to the point into a slot that may be taken. Should nothing else lead to the node that loses its edge, one
 * of its own neighbours does from now on. If none can, the edge stays, unless the point needs it: then the point leads
 * to that node. A crash between the two changes leaves an edge more, not a node without. By inner product the point
 * always leads to it: long vectors push short ones out of all lists, and short ones that lead to each other are no way
 * to any. */
bool EdgeWriter::replace_edge(const FoundNode &from, const ProjectedValue &projected, int slot, uint32 to, Need need)
{
	uint32 displaced = kNoNode;
	graph().visit(from.id, [&](ConstNodeRecord record) {
		if (slot < record.header().slots_used)
			displaced = record.ids()[slot];
	});
	const bool in_doubt = handle_->metric() == Metric::kInnerProduct;
	if (displaced != kNoNode &&
		(in_doubt || !(is_led_back_to(displaced, from.id) || lead_back_to(displaced, from.id)))) {
		if (!in_doubt && need == Need::kOneOfMany)
			return false;
		lead_to(displaced, to);
	}
	return put_edge(from, projected, slot, to);
}

/* Whether one of the nodes that `id` leads to, but `beside`, leads back. Most do: a
 * quick test for an edge from somewhere else. A twin in a chain is no such way, because only its head leads to it. */
bool EdgeWriter::is_led_back_to(uint32 id, uint32 beside, Ways ways)
{
	uint32 ids[LayerSearch::kMaxSlots];
	const uint32 count = search_.copy_ids(id, ids);
	bool led = false;
	for (uint32 j = 0; j < count && !led && (ways == Ways::kAny || ids[j] != beside); j++)
		if (ids[j] != kNoNode && ids[j] != beside)
			graph().visit(ids[j], [&](ConstNodeRecord record) {
				led = record.header().slots_used > kEdgesOfTwin && find_edge(record, id) >= 0;
			});
	return led;
}

/* Makes one of the nodes that `id` leads to, but `beside`, lead back. A search for an outlier passes those, but hardly
 * the point. False if it needs an edge, and none has both a free slot and another way to itself. */
bool EdgeWriter::lead_back_to(uint32 id, uint32 beside)
{
	FoundNode node, neighbour;
	NodeHeader header;
	if (!search_.load_node(id, &node, &header) || header.state != NodeState::kLive)
		return true;
	uint32 ids[LayerSearch::kMaxSlots];
	for (const uint32 other : std::span(ids, search_.copy_ids(id, ids))) {
		int slot = -1;
		if (other != kNoNode && other != beside)
			graph().visit(other, [&](ConstNodeRecord record) {
				if (record.header().state == NodeState::kLive && record.header().slots_used > kEdgesOfTwin)
					slot = free_slot(record);
			});
		if (slot < 0 || !is_led_back_to(other, id) || !search_.load_node(other, &neighbour, &header))
			continue;
		const float distance = search_.distance()(neighbour.value, node.value);
		return write_edge(other, slot, id, encode(search_.project(neighbour), search_.project(node), distance, code_));
	}
	return false;
}

/* ---- edges from the point ---- */

void EdgeWriter::lead_to(uint32 id, uint32 from)
{
	FoundNode node;
	NodeHeader header;
	if (!search_.load_node(id, &node, &header) || header.state != NodeState::kLive)
		return;
	int slot = -1;
	bool present = false;
	graph().visit(from, [&](ConstNodeRecord record) {
		present = find_edge(record, id) >= 0;
		slot = free_slot(record);
	});
	if (slot < 0 && !present)
		slot = spare_slot(search_.as_node(from, 0));
	if (present || slot < 0)
		return;
	const float distance = search_.distance_to(node.value);
	write_edge(from, slot, id, encode(search_.projected(), search_.project(node), distance, code_));
}

void EdgeWriter::replace_edges(uint32 id, const uint32 *lost, uint32 lost_count, const FoundNode *added,
							   uint32 added_count)
{
	auto *factors = search_.memory().allocate<CodeFactors>(added_count + 1);
	const uint32 words = handle_->coded() ? handle_->space.padded / 64 * handle_->format.code_bits : 0;
	auto *codes = search_.memory().allocate<uint64_t>(words * (added_count + 1));
	for (uint32 k = 0; k < added_count; k++)
		factors[k] = encode(search_.projected(), search_.project(added[k]), added[k].distance, codes + k * words);
	PAUSE_POINT("repair");
	change_record(graph(), id, [&](const NodeRecord &record) {
		for (uint32 i = 0; i < lost_count; i++) {
			const int slot = find_edge({record.bytes, record.layout}, lost[i]);
			if (slot >= 0)
				clear_edge(record, slot);
		}
		for (uint32 k = 0; k < added_count; k++) {
			const int slot = free_slot({record.bytes, record.layout});
			if (slot >= 0)
				hnsw::set_edge(record, slot, added[k].id, factors[k], codes + k * words);
		}
	});
}

void EdgeWriter::set_edge(const NodeRecord &record, uint32 slot, const FoundNode &to)
{
	const CodeFactors factors = encode(search_.projected(), search_.project(to), to.distance, code_);
	hnsw::set_edge(record, slot, to.id, factors, code_);
}

/* ---- full lists ---- */

bool EdgeWriter::is_half_empty(uint32 id)
{
	uint32 ids[LayerSearch::kMaxSlots];
	const uint32 used = search_.copy_ids(id, ids);
	return used - std::count(ids, ids + used, kNoNode) < handle_->format.slots[0] / 2;
}

bool EdgeWriter::is_full(uint32 id, uint32 to, bool *present)
{
	bool full = false;
	graph().visit(id, [&](ConstNodeRecord record) {
		*present = find_edge(record, to) >= 0;
		full = !*present && free_slot(record) < 0;
	});
	return full;
}

/* Chooses a full list anew, from what it holds and the point, by the heuristic and
 * by exact distances as a build does: it gets shorter and has room for later edges.
 * Only those give way whose ends are reached from a nearer node. *taken: the point has an
 * edge. False when the list is to change in another way: in other than the default
 * formats with codes; when nothing gives way. */
bool EdgeWriter::choose_anew(const FoundNode &from, const ProjectedValue &projected, uint32 to, bool *taken)
{
	if (!handle_->coded() && !handle_->format.relies_on_copy())
		return false;
	FoundNode *nodes;
	const uint32 count = load_list(from, to, &nodes);
	if (search_.is_too_rough(from.value, {nodes, count}))
		return false;
	auto *candidates = search_.memory().allocate<Candidate>(count);
	auto *kept = search_.memory().allocate<uint32>(count + 1);
	for (uint32 i = 0; i < count; i++)
		candidates[i] = {nodes[i].distance, nodes[i].id};
	const uint32 kept_count = select_neighbours(search_.distance(), from.value, candidates, count, count, kept,
												[&](uint32 i) { return nodes[i].value; });
	uint32 dropped[LayerSearch::kMaxSlots], dropped_count = 0;
	*taken = true;
	for (uint32 i = 0; i < count; i++) {
		if (std::binary_search(kept, kept + kept_count, i))
			continue;
		if (nodes[i].id == to)
			*taken = false;
		else if (is_led_back_to(nodes[i].id, from.id, Ways::kNearer))
			dropped[dropped_count++] = nodes[i].id;
	}
	if (dropped_count == 0)
		return !*taken;
	rewrite_list(from, projected, dropped, dropped_count, *taken ? to : kNoNode);
	return true;
}

/* The live neighbours of `from`, and the point as node `to`, nearest to `from`
 * first. */
uint32 EdgeWriter::load_list(const FoundNode &from, uint32 to, FoundNode **list)
{
	uint32 ids[LayerSearch::kMaxSlots];
	const uint32 count = search_.copy_ids(from.id, ids);
	search_.announce({ids, count});
	ArenaVector<FoundNode> nodes;
	nodes.init(search_.memory(), count + 1);
	nodes.push_back(search_.as_node(to, from.distance));
	for (uint32 k = 0; k < count; k++) {
		FoundNode node;
		NodeHeader header;
		if (ids[k] == kNoNode || !search_.load_node(ids[k], &node, &header) || header.state != NodeState::kLive)
			continue;
		node.distance = search_.distance()(from.value, node.value);
		nodes.push_back(node);
	}
	std::sort(nodes.begin(), nodes.end(), nearer);
	*list = nodes.begin();
	return nodes.size();
}

/* The slot of `from` that an edge to the point takes, -1: none. *present: it is there
 * already. */
int EdgeWriter::pick_slot(const FoundNode &from, const ProjectedValue &projected, uint32 to, bool *present)
{
	int slot = -1;
	bool full = false;
	uint32 ids[LayerSearch::kMaxSlots], count = 0;
	graph().visit(from.id, [&](ConstNodeRecord record) {
		*present = find_edge(record, to) >= 0;
		if (*present)
			return;
		slot = free_slot(record);
		full = slot < 0;
		count = record.header().slots_used;
		memcpy(ids, record.ids(), count * sizeof(uint32));
		if (full && handle_->coded())
			slot = pick_slot_coded(record, projected, from.distance);
	});
	if (!full || handle_->coded())
		return slot;
	return handle_->compact() && !search_.is_rough() ? pick_slot_by_codes(from, ids, count)
													 : pick_slot_plain(from, ids, count);
}

int EdgeWriter::pick_slot_coded(const ConstNodeRecord &record, const ProjectedValue &projected, float distance)
{
	const uint32 count = record.header().slots_used;
	neighbour_code_.prepare(projected.projection);
	scan_neighbours(neighbour_code_, record, to_node_);
	scan_neighbours(search_.query().code, record, to_new_);
	const float self = search_.distance()(projected.value, projected.value);
	for (uint32 j = 0; j < count; j++) {
		to_node_[j] += self;
		to_new_[j] += distance;
	}
	return choose_replacement(to_node_, to_new_, count, distance);
}

int EdgeWriter::pick_slot_plain(const FoundNode &from, const uint32 *ids, uint32 count)
{
	for (uint32 j = 0; j < count; j++) {
		to_node_[j] = to_new_[j] = std::numeric_limits<float>::infinity();
		search_.visit_exact(ids[j], [&](const NodeHeader &header, const void *value) {
			to_node_[j] = search_.distance()(from.value, {value, header.norm});
			to_new_[j] = search_.distance_to({value, header.norm});
		});
	}
	return choose_replacement(to_node_, to_new_, count, from.distance);
}

int EdgeWriter::pick_slot_by_codes(const FoundNode &from, const uint32 *ids, uint32 count)
{
	neighbour_coder_.prepare(from.value.data);
	const NodeEstimator to_node = neighbour_coder_.estimator(), to_new = search_.query().estimator;
	for (uint32 j = 0; j < count; j++) {
		to_node_[j] = to_new_[j] = std::numeric_limits<float>::infinity();
		graph().visit(ids[j], [&](ConstNodeRecord record) {
			to_node_[j] = to_node(record.value());
			to_new_[j] = to_new(record.value());
		});
	}
	return choose_replacement(to_node_, to_new_, count, from.distance);
}

/* The slot of the farthest neighbour that another node leads to as well, or else of the farthest. */
int EdgeWriter::spare_slot(const FoundNode &from)
{
	uint32 ids[LayerSearch::kMaxSlots];
	const uint32 count = search_.copy_ids(from.id, ids);
	Candidate slots[LayerSearch::kMaxSlots];
	uint32 used = 0;
	for (uint32 j = 0; j < count; j++)
		if (ids[j] != kNoNode)
			search_.visit_exact(ids[j], [&](const NodeHeader &header, const void *value) {
				slots[used++] = {search_.distance()(from.value, {value, header.norm}), j};
			});
	std::ranges::sort(slots, slots + used, std::greater(), &Candidate::distance);
	for (const Candidate &slot : std::span(slots, used))
		if (is_led_back_to(ids[slot.id], from.id))
			return static_cast<int>(slot.id);
	return used > 0 ? static_cast<int>(slots[0].id) : -1;
}

/* ---- writing ---- */

/* `code` gets the code of an edge; coded layouts only. */
CodeFactors EdgeWriter::encode(const ProjectedValue &from, const ProjectedValue &to, float distance, uint64_t *code)
{
	if (!handle_->coded())
		return {0, 0};
	return encode_edge(handle_->space, from, to, distance, scratch_, code);
}

bool EdgeWriter::put_edge(const FoundNode &from, const ProjectedValue &projected, int slot, uint32 to)
{
	return write_edge(from.id, slot, to, encode(projected, search_.projected(), from.distance, code_));
}

/* Writes an edge whose code is in code_. */
bool EdgeWriter::write_edge(uint32 from, int slot, uint32 to, const CodeFactors &factors)
{
	PAUSE_POINT("edge");
	return change_record(graph(), from,
						 [&](const NodeRecord &record) { hnsw::set_edge(record, slot, to, factors, code_); });
}

/* Clears edges of `from` and, unless `to` is kNoNode, adds one to the point. */
void EdgeWriter::rewrite_list(const FoundNode &from, const ProjectedValue &projected, const uint32 *dropped,
							  uint32 dropped_count, uint32 to)
{
	PAUSE_POINT("edge");
	const CodeFactors factors = encode(projected, search_.projected(), from.distance, code_);
	change_record(graph(), from.id, [&](const NodeRecord &record) {
		for (uint32 i = 0; i < dropped_count; i++)
			clear_edge(record, find_edge({record.bytes, record.layout}, dropped[i]));
		if (to != kNoNode)
			hnsw::set_edge(record, free_slot({record.bytes, record.layout}), to, factors, code_);
	});
}

} /* namespace vecext::hnsw */
