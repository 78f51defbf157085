/*
 * filtered_search.h: best-first search of level 0 for nodes that match a filter.
 *
 * A node is known to match only once its record was read, and reading a record
 * is what a search pays for. So the search walks over matching and other nodes
 * alike in the order of their (estimated) distances, and ends when the best
 * candidate is farther than both
 *   - the ef-th nearest node of any kind: no less effort than without a filter,
 *   - the wanted-th nearest matching row: enough effort for a rare match.
 * With a range, nearer than which all matches are wanted, the walk also goes on
 * until it is beyond the range and has met many nodes there (a share of those
 * within): estimates err, and a node within the range may be reached only through
 * others beyond it. Enough matches end it sooner.
 * Where matches lie apart from the query, such a walk looks at everything in
 * between: the caller bounds it by `proceed`, and may let it start from some
 * matching nodes besides the usual entry.
 *
 * Or it walks among the matches: then a node's neighbours are followed only if it
 * matches, or, where few nodes do, if a step leads to it from one that does (as in
 * ACORN-1: Patel et al., "ACORN: Performant and Predicate-Agnostic Search Over Vector
 * Embeddings and Structured Data", SIGMOD 2024). That is a search of the part of
 * the graph that matches, wherever it lies; it has to start from matches, and where
 * they are spread thinly it reads far more than the walk through all nodes. Where
 * many nodes match, only such steps are taken that do not lead nearer to the query
 * than the nearest match: where matches begin beyond a border, what lies before it is
 * no way to them, and all of it would be looked at first.
 *
 * Graph is the one of search.h, with prefetch_scored(ids, count). `accept(id, header,
 * distance)` returns how many matching rows a node has and is called with no record
 * held, so it may do what it likes. In coded layouts the best few candidates are
 * expanded together, so that waits for their memory are one: `announce(nodes, count)`
 * tells of nodes that accept is about to be called with. `proceed()` is asked before
 * each expansion whether to go on.
 */
#pragma once

#include <utility>

#include "vecext/hnsw/search.h"

namespace vecext::hnsw {

/* The n smallest of the distances offered. */
class NearestDistances {
public:
	void init(Arena arena, uint32_t capacity)
	{
		capacity_ = least_ = capacity;
		heap_.init(arena, std::min(capacity, 1024u));
	}
	float threshold() const { return heap_.size() < capacity_ ? std::numeric_limits<float>::infinity() : heap_[0]; }
	/* Wants some more than at first from now on. */
	void widen(uint32_t more) { capacity_ = std::max(capacity_, least_ + more); }
	void offer(float distance)
	{
		if (!(distance < threshold()) || capacity_ == 0)
			return;
		if (heap_.size() == capacity_) {
			std::pop_heap(heap_.begin(), heap_.end());
			heap_.pop_back();
		}
		heap_.push_back(distance);
		std::push_heap(heap_.begin(), heap_.end());
	}

private:
	ArenaVector<float> heap_;
	uint32_t capacity_ = 0, least_ = 0;
};

struct FilteredCandidate {
	float distance; /* exact, or an estimate */
	uint32_t id;
	uint8_t astray; /* nodes that do not match on the way from the last one that does */
};

class FilteredCandidates {
public:
	void init(Arena arena) { heap_.init(arena, 1024); }
	void push(const FilteredCandidate &candidate)
	{
		heap_.push_back(candidate);
		std::push_heap(heap_.begin(), heap_.end(), farther);
	}
	bool pop(FilteredCandidate *best)
	{
		if (heap_.empty())
			return false;
		std::pop_heap(heap_.begin(), heap_.end(), farther);
		*best = heap_.back();
		heap_.pop_back();
		return true;
	}
	bool peek(FilteredCandidate *best) const
	{
		if (heap_.empty())
			return false;
		*best = heap_[0];
		return true;
	}

private:
	static bool farther(const FilteredCandidate &a, const FilteredCandidate &b) { return a.distance > b.distance; }
	ArenaVector<FilteredCandidate> heap_;
};

/* Which nodes' neighbours a walk follows. */
enum class WalkThrough : uint8_t { kAllNodes, kMatchesAndNext, kMatchesAndFarther };

/* A node that was scored, and that accept has yet to judge. */
struct MetNode {
	NodeHeader header;
	uint32_t id;
	float distance;
	uint8_t astray;
};

struct FilteredLayerSearch {
	/* Nodes expanded together. With more of them, more are expanded too early. */
	static constexpr uint32_t kTogether = 8;

	FilteredCandidates candidates;
	VisitedSet visited;        /* plain layouts: scored nodes */
	EstimateTable estimates;   /* coded layouts */
	NearestDistances any;      /* ef of them */
	NearestDistances matching; /* as many as are wanted */
	float range;               /* infinite: there is none */
	NearestDistances beyond;   /* the range */
	uint32_t within;           /* nodes met */
	float nearest;             /* of any node */
	float last_twin;           /* the distance of the last node that had as few edges as a twin */
	float nearest_match;       /* infinite: there was none yet */
	WalkThrough through;
	MetNode met[kTogether];
	float *partial;
	uint32_t *ids;
	SearchCounters counters;

	/* Nodes to be met beyond a range, per node within. */
	static constexpr uint32_t kWithinPerBeyond = 8;
	/* How far a walk among the matches goes through others. */
	static constexpr uint8_t kMostAstray = 1;
	/* Of ef and of the rows wanted, as far as memory is taken before it is needed. */
	static constexpr uint32_t kMostExpected = 4096;

	void init(Arena arena, const NodeLayout &layout, uint32_t ef, uint32_t wanted, float distance_range,
			  WalkThrough walk_through)
	{
		const uint32_t expected = std::min(ef, kMostExpected) + std::min(wanted, kMostExpected);
		candidates.init(arena);
		visited.init(arena, layout.coded() ? 0 : expected * 4);
		estimates.init(arena, layout.coded() ? expected * 16 : 0);
		any.init(arena, ef);
		matching.init(arena, wanted);
		range = distance_range;
		beyond.init(arena, ef);
		within = 0;
		nearest = last_twin = nearest_match = std::numeric_limits<float>::infinity();
		through = walk_through;
		partial = arena.allocate<float>(LayerSearch::kMaxSlots);
		ids = arena.allocate<uint32_t>(LayerSearch::kMaxSlots);
		counters = {};
		visited.reset();
		estimates.reset();
	}
	float threshold() const
	{
		const float enough = matching.threshold();
		if (enough <= range)
			return std::max(any.threshold(), enough);
		return std::max(any.threshold(), std::max(range, beyond.threshold()));
	}
	/* Whether a candidate is left that is near enough; the nearest. */
	bool peek_near(FilteredCandidate *best) const { return candidates.peek(best) && !(best->distance > threshold()); }
	/* Whether to follow the neighbours of a node. */
	bool follows(bool matches, uint8_t astray, float distance) const
	{
		const bool next_to_match = through != WalkThrough::kMatchesAndFarther || distance >= nearest_match;
		return through == WalkThrough::kAllNodes || matches || (next_to_match && astray < kMostAstray);
	}
	/* Takes note of a node of any kind. Twins and ties with the nearest node take no places, or a walk that begins
	 * among many of them could never leave. Other ties must count, because bits have few different distances. */
	void meet(const NodeHeader &header, float distance)
	{
		const bool is_twin = header.slots_used <= kEdgesOfTwin && std::exchange(last_twin, distance) == distance;
		if (!is_twin && distance != nearest)
			any.offer(distance);
		nearest = std::min(nearest, distance);
		if (distance > range)
			beyond.offer(distance);
		else if (++within % kWithinPerBeyond == 0)
			beyond.widen(within / kWithinPerBeyond);
	}
};

namespace detail {

/* Takes note of a node whose record was read; whether it matches. */
template <class Accept>
bool judge(const SearchQuery &query, FilteredLayerSearch &search, uint32_t id, const NodeHeader &header, float distance,
		   Accept &accept)
{
	(query.by_codes() ? search.counters.estimates : search.counters.exact_distances)++;
	const uint32_t matches = accept(id, header, distance);
	search.meet(header, distance);
	for (uint32_t i = 0; i < matches; i++)
		search.matching.offer(distance);
	if (matches > 0)
		search.nearest_match = std::min(search.nearest_match, distance);
	return matches > 0;
}

inline uint8_t steps_astray(bool matches, uint8_t before)
{
	return matches ? 0 : static_cast<uint8_t>(std::min(before + 1, UINT8_MAX));
}

/* Takes note of an estimate of a node. One that has several, from several parents,
 * goes by their mean: each has a large error of its own. */
inline void meet_estimate(FilteredLayerSearch &search, uint32_t id, float estimate, float threshold, uint8_t astray)
{
	bool known;
	float *last = search.estimates.at(id, &known);
	if (known && *last == EstimateTable::kExpanded)
		return;
	if (known)
		estimate = (*last + estimate) / 2;
	*last = estimate;
	if (estimate < threshold)
		search.candidates.push({estimate, id, astray});
}

/* Takes the best candidates that are to be expanded together. Of one that waited with
 * several estimates only the last is one. */
inline uint32_t take_coded(FilteredLayerSearch &search, uint32_t most)
{
	FilteredCandidate best;
	uint32_t count = 0;
	while (count < most && search.peek_near(&best)) {
		search.candidates.pop(&best);
		if (*search.estimates.find(best.id) != best.distance)
			continue;
		search.estimates.set(best.id, EstimateTable::kExpanded);
		search.met[count].id = best.id;
		search.met[count++].astray = best.astray;
	}
	return count;
}

/* Reads what scores a node. */
template <class Graph> bool read_score(Graph &graph, const SearchQuery &query, MetNode *node)
{
	return visit_scored(graph, node->id, [&](const NodeHeader &header, const void *value) {
		node->header = header;
		node->distance = query.score({value, header.norm});
	});
}

/* Reads those taken and keeps the ones that are there. */
template <class Graph>
uint32_t read_taken(Graph &graph, const SearchQuery &query, FilteredLayerSearch &search, uint32_t taken)
{
	uint32_t ids[FilteredLayerSearch::kTogether] = {}, present = 0;
	for (uint32_t i = 0; i < taken; i++)
		ids[i] = search.met[i].id;
	graph.prefetch_scored(ids, taken);
	search.counters.nodes_visited += taken;
	for (uint32_t i = 0; i < taken; i++)
		if (read_score(graph, query, &search.met[i]))
			std::swap(search.met[present++], search.met[i]);
	return present;
}

/* Judges those read and keeps the ones to be followed. Their astray counts on. */
template <class Graph, class Accept>
uint32_t judge_read(Graph &graph, const SearchQuery &query, FilteredLayerSearch &search, uint32_t present,
					Accept &accept)
{
	uint32_t followed = 0;
	for (uint32_t i = 0; i < present; i++) {
		MetNode &node = search.met[i];
		const bool matches = judge(query, search, node.id, node.header, node.distance, accept);
		if (!search.follows(matches, node.astray, node.distance))
			continue;
		graph.prefetch(node.id);
		node.astray = steps_astray(matches, node.astray);
		std::swap(search.met[followed++], node);
	}
	return followed;
}

/* Most of a record says where its neighbours are: only what leads on is read whole. A
 * record that was freed and used again meanwhile leads elsewhere, which does no harm. */
template <class Graph>
void follow(Graph &graph, const SearchQuery &query, FilteredLayerSearch &search, const MetNode &node)
{
	uint32_t count = 0;
	graph.visit(node.id, [&](ConstNodeRecord record) {
		count = record.header().slots_used;
		query.scan(record, search.partial);
		memcpy(search.ids, record.ids(), count * sizeof(uint32_t));
	});
	search.counters.estimates += count;
	const float threshold = search.threshold();
	const float reference = query.neighbour_base(node.distance, count, search.partial);
	for (uint32_t j = 0; j < count; j++)
		if (search.ids[j] != kNoNode)
			meet_estimate(search, search.ids[j], reference + search.partial[j], threshold, node.astray);
}

template <class Graph, class Accept, class Announce>
void expand_best_coded(Graph &graph, const SearchQuery &query, FilteredLayerSearch &search, Accept &accept,
					   Announce &announce)
{
	/* Scores of examples are estimated from what the node scored last is to each. */
	const uint32_t most = query.examples != nullptr ? 1 : FilteredLayerSearch::kTogether;
	const uint32_t present = read_taken(graph, query, search, take_coded(search, most));
	announce(search.met, present);
	const uint32_t followed = judge_read(graph, query, search, present, accept);
	for (uint32_t i = 0; i < followed; i++)
		follow(graph, query, search, search.met[i]);
}

/* Reads and scores one node, also if its code is blurred. False if it is gone. */
template <class Graph> bool score_alone(Graph &graph, const SearchQuery &query, SearchCounters &counters, MetNode *node)
{
	counters.nodes_visited++;
	if (!read_score(graph, query, node))
		return false;
	if (query.estimator.is_blurred(node->distance))
		measure_apart(graph, query, node->header, counters, &node->distance);
	return true;
}

template <class Graph, class Accept>
void score_filtered_plain(Graph &graph, const SearchQuery &query, FilteredLayerSearch &search, uint32_t id,
						  uint8_t astray, Accept &accept)
{
	MetNode node = {.header = {}, .id = id, .distance = 0, .astray = astray};
	if (!score_alone(graph, query, search.counters, &node))
		return;
	const bool matches = judge(query, search, id, node.header, node.distance, accept);
	if (search.follows(matches, astray, node.distance) && node.distance <= search.threshold())
		search.candidates.push({node.distance, id, steps_astray(matches, astray)});
}

template <class Graph, class Accept>
void expand_filtered_plain(Graph &graph, const SearchQuery &query, FilteredLayerSearch &search,
						   const FilteredCandidate &from, Accept &accept)
{
	uint32_t count = 0, *const ids = search.ids;
	if (!graph.visit(from.id, [&](ConstNodeRecord record) {
			count = record.header().slots_used;
			memcpy(ids, record.ids(), count * sizeof(uint32_t));
		}))
		return;
	uint32_t fresh = 0;
	for (uint32_t j = 0; j < count; j++)
		if (ids[j] != kNoNode && search.visited.insert(ids[j]))
			ids[fresh++] = ids[j];
	for (uint32_t j = 0; j < fresh; j++)
		graph.prefetch(ids[j]);
	for (uint32_t j = 0; j < fresh; j++)
		score_filtered_plain(graph, query, search, ids[j], from.astray, accept);
}

template <class Graph, class Accept>
void expand_best_plain(Graph &graph, const SearchQuery &query, FilteredLayerSearch &search, FilteredCandidate best,
					   Accept &accept)
{
	FilteredCandidate next;
	search.candidates.pop(&best);
	if (search.candidates.peek(&next))
		graph.prefetch(next.id);
	expand_filtered_plain(graph, query, search, best, accept);
}

} /* namespace detail */

/* Adds a node to start from. */
template <class Graph, class Accept>
void enter_filtered(Graph &graph, const SearchQuery &query, FilteredLayerSearch &search, uint32_t id, Accept accept)
{
	constexpr float kFirst = std::numeric_limits<float>::lowest();
	if (graph.layout().coded()) {
		search.estimates.set(id, kFirst);
		search.candidates.push({kFirst, id, 0});
	} else if (search.visited.insert(id)) {
		detail::score_filtered_plain(graph, query, search, id, 0, accept);
	}
}

/* After a search: judges a node too, unless the search has. It keeps nothing of the node, so call it only once. */
template <class Graph, class Accept>
void judge_unmet(Graph &graph, const SearchQuery &query, FilteredLayerSearch &search, uint32_t id, Accept accept)
{
	const float *estimate = graph.layout().coded() ? search.estimates.find(id) : nullptr;
	if (graph.layout().coded() ? estimate != nullptr && *estimate == EstimateTable::kExpanded
							   : search.visited.contains(id))
		return;
	MetNode node = {.header = {}, .id = id, .distance = 0, .astray = 0};
	if (detail::score_alone(graph, query, search.counters, &node))
		detail::judge(query, search, id, node.header, node.distance, accept);
}

/* Searches until done (true) or told to stop by proceed() (false). */
template <class Graph, class Accept, class Announce, class Proceed>
bool run_filtered(Graph &graph, const SearchQuery &query, FilteredLayerSearch &search, Accept accept, Announce announce,
				  Proceed proceed)
{
	FilteredCandidate best;
	while (search.peek_near(&best)) {
		if (!proceed())
			return false;
		graph.poll();
		if (graph.layout().coded())
			detail::expand_best_coded(graph, query, search, accept, announce);
		else
			detail::expand_best_plain(graph, query, search, best, accept);
	}
	return true;
}

} /* namespace vecext::hnsw */
