/*
 * graph_repair.cpp: see graph_repair.h. A record that lost most of its neighbours gets
 * others as a new one does, by a search; one that lost a few gets some of what lies
 * around the lost nodes.
 */
#include "hnsw/write/graph_repair.h"

#include "vecext/hnsw/select.h"

namespace vecext::hnsw {

/* Searches start from the records of the highest live node. (A crash can have kept it
 * lower than it says.) */
void Remainder::init(PageGraph &graph, const IdSet *deleted_ids, uint32 highest)
{
	deleted = deleted_ids;
	for (uint32 &start : starts)
		start = kNoNode;
	for (uint32 id = highest; id != kNoNode;) {
		uint32 up = kNoNode;
		graph.visit(id, [&](ConstNodeRecord record) {
			starts[record.header().level] = id;
			up = record.header().up;
		});
		id = up;
	}
	const Arena arena = pg::context_arena(CurrentMemoryContext);
	heirs = arena.allocate<Heir>(kHeirs);
	std::fill_n(heirs, kHeirs, Heir{kNoNode, kNoNode, 0, false});
	marks.init(arena, 0);
}

bool Remainder::is_worn(const ConstNodeRecord &record) const
{
	int balance = 0;
	for (uint32 j = 0; j < record.header().slots_used; j++)
		if (record.ids()[j] != kNoNode)
			balance += deleted->contains(record.ids()[j]) ? 1 : -1;
	return balance > 0;
}

namespace {

/* The graph without deleted nodes, and without those that are worn and not yet
 * repaired, but for one to start from. */
class SoundGraph {
public:
	SoundGraph(PageGraph &graph, const Remainder &remainder, uint32 start)
		: graph_(graph), remainder_(remainder), start_(start)
	{
	}
	const NodeLayout &layout() const { return graph_.layout(); }
	template <class F> bool visit(uint32 id, F f)
	{
		bool sound = false;
		graph_.visit(id, [&](ConstNodeRecord record) {
			sound = record.header().state == NodeState::kLive && (id == start_ || !remainder_.is_worn(record));
			if (sound)
				f(record);
		});
		return sound;
	}
	template <class F> bool visit_value(const NodeHeader &header, F f) { return graph_.visit_value(header, f); }
	void prefetch(uint32 id) { graph_.prefetch(id); }
	void prefetch_value(const NodeHeader &header) { graph_.prefetch_value(header); }
	void poll() { graph_.poll(); }

private:
	PageGraph &graph_;
	const Remainder &remainder_;
	uint32 start_;
};

/* A record under repair, which is the writer's point. Its neighbours are those it kept,
 * then those added. */
struct Repair {
	EdgeWriter &writer;
	Remainder &remainder;
	uint32 id;
	int level;
	const uint32 *lost;
	uint32 lost_count;
	FoundNode *neighbours;
	uint32 kept_count, count;

	NeighbourSearch &search() const { return writer.search(); }
	const IndexHandle &handle() const { return writer.graph().handle(); }
	bool has(uint32 node) const
	{
		return node == id ||
			   std::any_of(neighbours, neighbours + count, [&](const FoundNode &n) { return n.id == node; });
	}
};

/* The search must be at the record. */
void load_kept(Repair &repair)
{
	FoundNode *kept;
	repair.count = repair.kept_count = repair.search().load_neighbours(repair.id, &kept);
	repair.neighbours = repair.search().memory().allocate<FoundNode>(2 * Size{repair.handle().format.slots[0]} + 1);
	std::copy_n(kept, repair.count, repair.neighbours);
}

Repair begin_repair(EdgeWriter &writer, Remainder &remainder, uint32 id, int level, const uint32 *lost,
					uint32 lost_count)
{
	Repair repair = {writer, remainder, id, level, lost, lost_count, nullptr, 0, 0};
	load_kept(repair);
	return repair;
}

/* Writes edges to the added neighbours and from them. */
void finish_repair(const Repair &repair, uint32 cleared)
{
	repair.writer.replace_edges(repair.id, repair.lost, cleared, repair.neighbours + repair.kept_count,
								repair.count - repair.kept_count);
	for (uint32 k = repair.kept_count; k < repair.count; k++)
		repair.writer.add_edge(repair.neighbours[k], repair.id);
}

/* Adds those candidates, sorted by distance, that no neighbour shields (select.h),
 * up to `limit` neighbours in all; then the nearest others while the record has fewer
 * than half of what a new one may have. */
void add_unshielded(Repair &repair, const FoundNode *found, uint32 count, uint32 limit)
{
	const GraphDistance &distance = repair.search().distance();
	const float own = comparable(distance, repair.search().value());
	const uint32 fewest = Min(limit, repair.search().neighbours_at_first(repair.level) / 2);
	auto shielded = [&](const FoundNode &candidate) {
		return std::any_of(repair.neighbours, repair.neighbours + repair.count, [&](const FoundNode &n) {
			return distance(n.value, candidate.value) * comparable(distance, n.value) < candidate.distance * own;
		});
	};
	for (uint32 i = 0; i < count && repair.count < limit; i++)
		if (!repair.has(found[i].id) && !shielded(found[i]))
			repair.neighbours[repair.count++] = found[i];
	for (uint32 i = 0; i < count && repair.count < fewest; i++)
		if (!repair.has(found[i].id))
			repair.neighbours[repair.count++] = found[i];
}

/* ---- most are lost ---- */

/* Of the point (twins.h). With rough values, near copies count too. */
bool are_all_twins(NeighbourSearch &search, std::span<const FoundNode> nodes)
{
	return std::ranges::all_of(nodes, [&](const FoundNode &node) { return search.has_same_value(node); });
}

bool leads_only_to_twins(NeighbourSearch &search, uint32 id)
{
	FoundNode *neighbours;
	const uint32 count = search.load_neighbours(id, &neighbours);
	return are_all_twins(search, {neighbours, count});
}

/* To a record that lost most of its neighbours: others found by a search, as for a
 * new one, among those that are sound. Where most of a graph is gone, nodes are so
 * linked one after the other as a build does it; the first ones meet few that are
 * near and get the long edges that later ones do not find. A twin needs only its head, or else
 * becomes the head. */
void add_found(Repair &repair)
{
	const uint32 start = repair.remainder.starts[repair.level];
	if (start == kNoNode)
		return;
	uint32 entries[LayerSearch::kMaxSlots * 2 + 1] = {start};
	for (uint32 k = 0; k < repair.count; k++)
		entries[1 + k] = repair.neighbours[k].id;
	SoundGraph sound(repair.writer.graph(), repair.remainder, start);
	FoundNode *found;
	const uint32 met = repair.search().search_part(sound, entries, 1 + repair.count, &found);
	const FoundNode *head = std::find_if(found, found + met, [&](const FoundNode &node) {
		return node.id != repair.id && repair.search().has_same_value(node);
	});
	if (head == found + met || leads_only_to_twins(repair.search(), head->id))
		add_unshielded(repair, found, met, repair.search().neighbours_at_first(repair.level));
	else if (!repair.has(head->id))
		repair.neighbours[repair.count++] = *head;
}

/* ---- a few are lost ---- */

/* The neighbours of a lost node, with estimated distances to the point (exact
 * ones would cost a visit each; plain layouts rank by nothing better than order). */
void collect_around(Repair &repair, uint32 id, ArenaVector<Candidate> *around)
{
	NeighbourSearch &search = repair.search();
	if (search.is_rough()) {
		uint32 ids[LayerSearch::kMaxSlots];
		const std::span<const uint32> next(ids, search.copy_ids(id, ids));
		search.announce(next);
		for (const uint32 other : next)
			if (other != kNoNode && !repair.has(other))
				search.visit_exact(other, [&](const NodeHeader &, const void *value) {
					around->push_back({search.distance_to({value, 0}), other});
				});
		return;
	}
	float base = 0;
	search.visit_exact(id, [&](const NodeHeader &header, const void *value) {
		base = search.distance_to({value, header.norm});
	});
	repair.writer.graph().visit(id, [&](ConstNodeRecord record) {
		const float *more = repair.handle().coded() ? search.estimate_neighbours(record) : nullptr;
		for (uint32 j = 0; j < record.header().slots_used; j++)
			if (record.ids()[j] != kNoNode)
				around->push_back({more != nullptr ? base + more[j] : base, record.ids()[j]});
	});
}

/* To one that lost a few: the lost nodes' neighbours, which are ranked by estimates
 * before the nearest are measured. */
void add_from_around(Repair &repair)
{
	constexpr uint32 kCandidatesPerLost = 8, kMaxLostRead = 8;
	NeighbourSearch &search = repair.search();
	VisitedSet &met = repair.remainder.marks;
	const uint32 read = Min(repair.lost_count, kMaxLostRead);
	const uint32 limit = Max(repair.kept_count + repair.lost_count, search.neighbours_at_first(repair.level) / 2);
	if (repair.count >= limit)
		return;
	ArenaVector<Candidate> around;
	around.init(search.memory(), 64);
	met.reset();
	for (uint32 i = 0; i < repair.lost_count; i++)
		met.insert(repair.lost[i]);
	for (uint32 i = 0; i < read; i++)
		collect_around(repair, repair.lost[i], &around);
	std::sort(around.begin(), around.end(),
			  [](const Candidate &a, const Candidate &b) { return a.distance < b.distance; });
	const bool is_unranked = repair.handle().format.relies_on_copy() && !search.is_rough();
	const uint32 most = is_unranked ? around.size() : read * kCandidatesPerLost;
	ArenaVector<FoundNode> nodes;
	nodes.init(search.memory(), 64);
	for (uint32 i = 0; i < around.size() && nodes.size() < most; i++) {
		FoundNode node;
		NodeHeader header;
		if (!met.insert(around[i].id) || repair.has(around[i].id) || !search.load_node(around[i].id, &node, &header) ||
			header.state != NodeState::kLive)
			continue;
		node.distance = search.distance_to(node.value);
		nodes.push_back(node);
	}
	std::sort(nodes.begin(), nodes.end(), nearer);
	add_unshielded(repair, nodes.begin(), nodes.size(), limit);
}

/* ---- heirs ---- */

/* A live twin of a deleted node, which may lie behind deleted ones. Otherwise the nearest live node that it leads to.
 * Twins are told by distances, which need no exact values. */
Remainder::Heir find_heir(NeighbourSearch &search, uint32 deleted)
{
	constexpr uint32 kMostTwins = 32;
	Remainder::Heir heir = {deleted, kNoNode, std::numeric_limits<float>::infinity(), false};
	FoundNode node;
	NodeHeader header;
	if (!search.load_node(deleted, &node, &header))
		return heir;
	const float own = search.distance()(node.value, node.value);
	uint32 twins[kMostTwins] = {deleted}, twin_count = 1;
	for (uint32 i = 0; i < twin_count && !heir.is_twin; i++) {
		uint32 ids[LayerSearch::kMaxSlots];
		const std::span<const uint32> next(ids, search.copy_ids(twins[i], ids));
		search.announce(next);
		for (const uint32 id : next) {
			if (id == kNoNode || heir.is_twin || std::count(twins, twins + twin_count, id) > 0)
				continue;
			search.visit_exact(id, [&](const NodeHeader &neighbour, const void *bytes) {
				const Value value = {bytes, neighbour.norm};
				const float distance = search.distance()(node.value, value);
				const bool is_twin = distance == own && search.distance()(value, value) == own;
				if (neighbour.state == NodeState::kLive && (is_twin || (i == 0 && distance < heir.distance)))
					heir = {deleted, id, distance, is_twin};
				else if (is_twin && twin_count < kMostTwins)
					twins[twin_count++] = id;
			});
		}
	}
	return heir;
}

/* The same, remembered. */
const Remainder::Heir &heir_of(NeighbourSearch &search, Remainder &remainder, uint32 deleted)
{
	Remainder::Heir &heir = remainder.heirs[deleted % Remainder::kHeirs];
	if (heir.of != deleted)
		heir = find_heir(search, deleted);
	return heir;
}

/* Whether an edge to a node is long beside the one that the node it is the heir of had
 * to it. By inner product lengths say nothing. */
bool leads_far(const Repair &repair, const FoundNode &node, const Remainder::Heir &heir)
{
	return repair.handle().metric() == Metric::kInnerProduct || heir.distance < node.distance / 2;
}

/* Whether a node, or one that it leads to, lies within two edges of the record. The nearest neighbours mostly tell. */
bool touches_neighbourhood(const Repair &repair, uint32 id)
{
	uint32 ids[LayerSearch::kMaxSlots];
	VisitedSet &around = repair.remainder.marks;
	around.reset();
	around.insert(id);
	for (const uint32 next : std::span(ids, repair.search().copy_ids(id, ids))) {
		if (repair.has(next))
			return true;
		around.insert(next);
	}
	const auto is_around = [&](uint32 node) { return node != kNoNode && around.contains(node); };
	return std::any_of(repair.neighbours, repair.neighbours + repair.count, [&](const FoundNode &neighbour) {
		return std::any_of(ids, ids + repair.search().copy_ids(neighbour.id, ids), is_around);
	});
}

/* Passes edges that lead far on to the heirs of the lost nodes, except to those whose
 * neighbourhood touches the record's: as if a lost node and its heir had become one. The
 * heuristic would drop most of these edges, since among the neighbours there nearly
 * always is one nearer to where they lead. But that one need not lead there, and in
 * the end no node does. */
void add_heirs(Repair &repair)
{
	for (uint32 i = 0; i < repair.lost_count; i++) {
		const Remainder::Heir heir = heir_of(repair.search(), repair.remainder, repair.lost[i]);
		FoundNode &added = repair.neighbours[repair.count];
		NodeHeader header;
		if (heir.id == kNoNode || repair.has(heir.id) || !repair.search().load_node(heir.id, &added, &header))
			continue;
		added.distance = repair.search().distance_to(added.value);
		if (!leads_far(repair, added, heir))
			continue;
		repair.count += !touches_neighbourhood(repair, heir.id);
	}
}

/* ---- twins ---- */

void add_if_new(Repair &repair, uint32 id)
{
	FoundNode &added = repair.neighbours[repair.count];
	NodeHeader header;
	if (repair.count >= repair.handle().format.slots[0] || repair.has(id) ||
		!repair.search().load_node(id, &added, &header))
		return;
	added.distance = repair.search().distance_to(added.value);
	repair.count++;
}

/* A live twin takes the place of a deleted node, with the edges to it and from it. A search would give the twin only
 * the few edges of a new node, but an often updated row may have gathered hundreds. Afterwards `repair` has only the
 * lost nodes without a twin, which `others` holds. */
void replace_by_twins(Repair &repair, std::span<uint32, LayerSearch::kMaxSlots> others)
{
	NeighbourSearch &search = repair.search();
	uint32 replaced[LayerSearch::kMaxSlots], replaced_count = 0, other_count = 0;
	for (const uint32 id : std::span(repair.lost, repair.lost_count))
		(heir_of(search, repair.remainder, id).is_twin ? replaced[replaced_count++] : others[other_count++]) = id;
	if (replaced_count == 0)
		return;
	for (const uint32 id : std::span(replaced, replaced_count)) {
		uint32 ends[LayerSearch::kMaxSlots] = {id};
		const bool is_heir = heir_of(search, repair.remainder, id).id == repair.id;
		for (const uint32 end : std::span(ends, is_heir ? search.copy_ids(id, ends) : 1)) {
			if (end == kNoNode)
				continue;
			if (!repair.remainder.deleted->contains(end))
				add_if_new(repair, end);
			else if (const Remainder::Heir heir = heir_of(search, repair.remainder, end); heir.is_twin)
				add_if_new(repair, heir.id);
			else if (other_count < repair.handle().format.slots[0] &&
					 std::ranges::count(others.first(other_count), end) == 0)
				others[other_count++] = end;
		}
	}
	repair.writer.replace_edges(repair.id, replaced, replaced_count, repair.neighbours + repair.kept_count,
								repair.count - repair.kept_count);
	repair.lost = others.data();
	repair.lost_count = other_count;
	load_kept(repair);
}

} /* namespace */

void repair_record(EdgeWriter &writer, Remainder &remainder, uint32 id, const uint32 *lost, uint32 lost_count)
{
	for (const uint32 node : std::span(lost, lost_count))
		writer.graph().prefetch(node);
	NodeHeader header;
	if (!writer.search().begin_at(id, &header, Precision::kRough))
		return;
	Repair repair = begin_repair(writer, remainder, id, header.level, lost, lost_count);
	uint32 others[LayerSearch::kMaxSlots];
	replace_by_twins(repair, others);
	if (repair.lost_count == 0)
		return;
	NeighbourSearch &search = writer.search();
	const auto needs_search = [&] {
		return repair.lost_count > repair.kept_count || are_all_twins(search, {repair.neighbours, repair.kept_count});
	};
	if (search.is_rough() &&
		(needs_search() || search.is_too_rough(search.value(), {repair.neighbours, repair.count}))) {
		if (!search.begin_at(id, &header))
			return;
		load_kept(repair);
	}
	const bool searches = needs_search();
	if (searches)
		add_found(repair);
	if (!searches || repair.count == 0) {
		add_from_around(repair);
		add_heirs(repair);
	}
	finish_repair(repair, repair.lost_count);
}

void pass_on_edges(EdgeWriter &writer, Remainder &remainder, uint32 deleted, const uint32 *lost, uint32 lost_count)
{
	writer.search().forget();
	NodeHeader header;
	const uint32 id = heir_of(writer.search(), remainder, deleted).id;
	if (id == kNoNode || !writer.search().begin_at(id, &header, Precision::kRough))
		return;
	Repair repair = begin_repair(writer, remainder, id, header.level, lost, lost_count);
	add_heirs(repair);
	finish_repair(repair, 0);
}

} /* namespace vecext::hnsw */
