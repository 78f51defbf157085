/*
 * neighbour_search.cpp: see neighbour_search.h. Search and selection are the core's
 * (include/vecext/hnsw).
 */
#include <utility>

#include "hnsw/write/neighbour_search.h"

#include "hnsw/pages/near_copies.h"
#include "vecext/hnsw/select.h"

namespace vecext::hnsw {

void NeighbourSearch::init(Relation index, const IndexHandle *handle, const MetaPage &meta, MemoryContext context)
{
	handle_ = handle;
	/* The first block outlasts a reset, so most points need no malloc. */
	constexpr Size kFirstBlock = Size{120} * 1024;
	work_ = AllocSetContextCreate(context, "hnsw neighbour search", 0, kFirstBlock, ALLOCSET_DEFAULT_MAXSIZE);
	graph_.init(index, handle, context);
	const Arena arena = pg::context_arena(context);
	candidates_ = candidates_for(handle->layouts[0], handle->format.m, handle->format.ef_construction);
	search_.init(arena, candidates_, handle->layouts[0]);
	points_.init(index, handle, arena);
	is_rough_ = false;
	point_.query.distance = handle->distance();
	if (handle->compact()) {
		coder_.init(handle->format, graph_.use_model(meta), context);
		own_code_ = arena.allocate<uint8>(handle->format.value_bytes);
		decoded_ = arena.allocate<uint8>(sizeof(float) * handle->format.dims);
	}
	if (handle->coded())
		point_.query.code.init(arena, handle->space.padded, handle->format.code_bits);
}

/* ---- the point ---- */

void NeighbourSearch::begin(const IndexedValue &value, Precision precision)
{
	forget();
	is_rough_ = precision == Precision::kRough && points_.open();
	set_point(value);
	if (is_rough_)
		point_.value = points_.round(memory(), value.value);
}

bool NeighbourSearch::begin_at(uint32 id, NodeHeader *header, Precision precision)
{
	forget();
	is_rough_ = precision == Precision::kRough && points_.open();
	FoundNode node;
	if (!load_node(id, &node, header))
		return false;
	set_point({node.value, node.value_bytes});
	/* Encoding what a code decodes to need not give that code again. */
	if (handle_->format.exact_in_heap())
		point_.has_code = graph_.visit(
			id, [&](ConstNodeRecord record) { memcpy(own_code_, record.value(), record.layout->value_bytes); });
	return true;
}

/* One such node is no harm: it is the nearest anyway. */
bool NeighbourSearch::is_too_rough(const Value &value, std::span<const FoundNode> nodes) const
{
	return is_rough_ && nodes.size() > 1 && packed::are_blurred(distance(), value, nodes[1].value);
}

/* A point that only the copy's vectors are compared with needs neither this nor code(). */
const SearchQuery &NeighbourSearch::query()
{
	SearchQuery &query = point_.query;
	if (!handle_->compact() || query.by_codes())
		return query;
	coder_.prepare(query.value.data);
	query.estimator = coder_.estimator();
	if (handle_->has_space()) {
		auto *projection = memory().allocate<float>(handle_->space.padded);
		handle_->space.project(query.value, projection);
		measure_near_copies(*handle_, projection, &query);
	}
	return query;
}

const uint8 *NeighbourSearch::code()
{
	if (!std::exchange(point_.has_code, true))
		coder_.encode(point_.query.value.data, own_code_);
	return own_code_;
}

void NeighbourSearch::set_point(const IndexedValue &value)
{
	point_.value = point_.query.value = value.value;
	point_.query.estimator = {};
	point_.has_code = false;
	point_.bytes = value.bytes;
	point_.projected = {value.value, nullptr, 0};
	if (!handle_->coded())
		return;
	if (handle_->metric() == Metric::kInnerProduct)
		point_.projected.norm_squared = -distance()(value.value, value.value);
	handle_->space.project(value.value, point_.query.code.rotated);
	point_.query.code.prepare(point_.query.code.rotated);
	point_.projected.projection = point_.query.code.rotated;
}

/* ---- searches ---- */

uint32 NeighbourSearch::search_level(uint32 entry, FoundNode **found)
{
	return search_from(graph_, &entry, 1, found);
}

uint32 NeighbourSearch::search_ground(FoundNode **found)
{
	const IndexState state = read_meta(graph_.index()).state;
	/* A walk in the copy does not tell of deleted nodes. */
	if (is_rough_ && state.deleted_count == 0) {
		ArenaVector<MetNode> met;
		met.init(memory(), 2 * candidates_);
		for (const packed::Measured &node : points_.search(memory(), point_.query.value, candidates_))
			met.push_back({node.score, node.node});
		met_ = met_deleted_ = 0;
		if (!met.empty())
			return load_nearest(met, found);
	}
	const uint32 entry_point = state.entry_point;
	const uint32 entry = entry_point == kNoNode ? kNoNode : descend(entry_point, 0);
	return entry == kNoNode ? 0 : search_level(entry, found);
}

/* A search meets many times more nodes than it returns, so only the first are sorted. Twins may call for more. */
uint32 NeighbourSearch::keep_nearest(ArenaVector<FoundNode> &met, FoundNode **found)
{
	ArenaVector<FoundNode> nodes;
	nodes.init(memory(), candidates_);
	for (uint32 i = 0, sorted = 0; i < met.size() && nodes.size() < candidates_; i++) {
		if (i == sorted) {
			sorted = std::min(2 * sorted + candidates_, met.size());
			std::partial_sort(met.begin() + i, met.begin() + sorted, met.end(),
							  [](const FoundNode &a, const FoundNode &b) { return nearer(a, b); });
		}
		add_distinct(nodes, met[i]);
	}
	*found = nodes.begin();
	return nodes.size();
}

/* Of nodes met by their codes, those nearest by these, with their exact values. */
uint32 NeighbourSearch::load_nearest(ArenaVector<MetNode> &met, FoundNode **found)
{
	/* Few of them are needed, so a heap costs less than sorting. */
	const auto farther = [](const MetNode &a, const MetNode &b) {
		return a.estimate > b.estimate || (a.estimate == b.estimate && a.id > b.id);
	};
	std::make_heap(met.begin(), met.end(), farther);
	ArenaVector<FoundNode> nodes;
	nodes.init(memory(), candidates_);
	for (; !met.empty() && nodes.size() < candidates_; met.pop_back()) {
		std::pop_heap(met.begin(), met.end(), farther);
		FoundNode node;
		NodeHeader header;
		if (!load_node(met.back().id, &node, &header) || !counts(header))
			continue;
		node.distance = distance_to(node.value);
		add_distinct(nodes, node);
	}
	std::sort(nodes.begin(), nodes.end(), nearer);
	*found = nodes.begin();
	return nodes.size();
}

/* Twins come one after the other, and the one with the most edges stays. Rough values near the point all stay, for
 * is_too_rough(). */
void NeighbourSearch::add_distinct(ArenaVector<FoundNode> &nodes, const FoundNode &node)
{
	const auto is_twin = [&](const FoundNode &other) {
		if (is_rough_)
			return packed::are_blurred(distance(), node.value, other.value) &&
				   !packed::are_blurred(distance(), node.value, point_.value);
		return node.value_bytes == other.value_bytes &&
			   memcmp(node.value.data, other.value.data, node.value_bytes) == 0;
	};
	const auto edges_of = [&](uint32 id) {
		uint32 ids[LayerSearch::kMaxSlots];
		const uint32 slots = copy_ids(id, ids);
		return slots - std::count(ids, ids + slots, kNoNode);
	};
	for (uint32 i = nodes.size(); i-- > 0 && nodes[i].distance == node.distance;) {
		if (!is_twin(nodes[i]))
			continue;
		if (edges_of(node.id) > edges_of(nodes[i].id))
			nodes[i] = node;
		return;
	}
	nodes.push_back(node);
}

uint32 NeighbourSearch::neighbours_at_first(int level) const
{
	return hnsw::neighbours_at_first(handle_->layouts[class_of_level(level)], handle_->format.m);
}

uint32 NeighbourSearch::choose_neighbours(FoundNode *found, uint32 count, int level, uint32 skip)
{
	const uint32 limit = neighbours_at_first(level);
	auto *nodes = memory().allocate<FoundNode>(count + 1);
	auto *candidates = memory().allocate<Candidate>(count + 1);
	auto *kept = memory().allocate<uint32>(count + 1);
	uint32 n = 0, last = count;
	for (uint32 i = 0; i < count; i++)
		nodes[found[i].id != skip ? n++ : --last] = found[i];
	for (uint32 i = 0; i < n; i++)
		candidates[i] = {nodes[i].distance, nodes[i].id};
	const uint32 total = select_neighbours(distance(), point_.value, candidates, n, limit, kept,
										   [&](uint32 i) { return nodes[i].value; });
	uint32 chosen = 0, other = total;
	for (uint32 i = 0; i < count; i++)
		found[chosen < total && kept[chosen] == i ? chosen++ : other++] = nodes[i];
	return total;
}

/* ---- single nodes ---- */

bool NeighbourSearch::load_node(uint32 id, FoundNode *node, NodeHeader *header)
{
	*header = {};
	if (Value point = {}; is_rough_ && points_.read(memory(), id, &point, header)) {
		*node = {0, id, header->row_count, point, 0};
		return true;
	}
	const bool present = visit_on_pages(id, [&](const NodeHeader &h, const void *value) {
		*header = h;
		*node = copy_node(id, h, 0, value);
	});
	if (present && is_rough_)
		node->value = points_.round(memory(), node->value);
	return present;
}

FoundNode NeighbourSearch::end_of_edge(uint32 id)
{
	FoundNode node = {0, id, 0, {}, 0};
	if (!handle_->coded())
		return node;
	if (NodeHeader header = {}; !load_node(id, &node, &header))
		elog(ERROR, "node %u is missing in hnsw index \"%s\"", id, RelationGetRelationName(graph_.index()));
	node.distance = distance_to(node.value);
	return node;
}

bool NeighbourSearch::has_same_value(const FoundNode &node)
{
	const auto is_same = [&](const void *value) { return memcmp(value, point_.query.value.data, point_.bytes) == 0; };
	bool same = false;
	if (handle_->format.exact_in_heap()) {
		const uint8 *own = code();
		graph_.visit(node.id, [&](ConstNodeRecord record) {
			same = memcmp(record.value(), own, record.layout->value_bytes) == 0;
		});
	} else if (!is_rough_) {
		same = node.value_bytes == point_.bytes && is_same(node.value.data);
	} else if (packed::are_blurred(distance(), point_.value, node.value)) {
		visit_on_pages(node.id, [&](const NodeHeader &, const void *value) { same = is_same(value); });
	}
	return same;
}

bool NeighbourSearch::is_much_longer(const FoundNode &node) const
{
	constexpr float kTimes = 4;
	const float inverse_length = comparable(distance(), node.value);
	return inverse_length > 0 && kTimes * inverse_length < comparable(distance(), value());
}

uint32 NeighbourSearch::load_neighbours(uint32 id, FoundNode **found)
{
	uint32 ids[LayerSearch::kMaxSlots];
	const uint32 count = copy_ids(id, ids);
	announce({ids, count});
	ArenaVector<FoundNode> nodes;
	nodes.init(memory(), count + 1);
	for (uint32 k = 0; k < count; k++) {
		FoundNode neighbour;
		NodeHeader header;
		if (ids[k] == kNoNode || !load_node(ids[k], &neighbour, &header) || header.state != NodeState::kLive)
			continue;
		neighbour.distance = distance_to(neighbour.value);
		nodes.push_back(neighbour);
	}
	std::sort(nodes.begin(), nodes.end(), nearer);
	*found = nodes.begin();
	return nodes.size();
}

ProjectedValue NeighbourSearch::project(const FoundNode &node)
{
	ProjectedValue projected = {node.value, node.projection, 0};
	if (!handle_->coded())
		return projected;
	if (node.projection == nullptr) {
		auto *projection = memory().allocate<float>(handle_->space.padded);
		handle_->space.project(node.value, projection);
		projected.projection = projection;
	}
	if (handle_->metric() == Metric::kInnerProduct)
		projected.norm_squared = -distance()(node.value, node.value);
	return projected;
}

} /* namespace vecext::hnsw */
