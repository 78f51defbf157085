/*
 * search.h: best-first search of one layer of the graph.
 *
 * Malkov & Yashunin, "Efficient and robust approximate nearest neighbor search
 * using HNSW graphs", TPAMI 2018, algorithm 2, in two forms:
 *
 *   coded   (SymphonyQG, Gou et al., SIGMOD 2025) the beam holds estimates. A
 *           node is expanded by one visit to its record: the exact distance to
 *           the node, and from that the estimates of all its neighbours. A node
 *           met again through another parent before its own expansion takes the
 *           mean of both estimates, because one made from afar has a large
 *           error. Results have exact distances, and ef nodes or more have one.
 *   plain   the beam holds exact distances; every neighbour is visited to score
 *           it. A node counts as visited once scored.
 *   compact plain, with estimates by the nodes' own codes in place of the exact
 *           distances. So are those that `found` gets, and its `value` is a code.
 *           Only near copies of the query get exact distances (NodeEstimator).
 *
 * The graph is a template parameter, so that the same search runs over an
 * array in memory and over pages behind a buffer manager:
 *
 *   struct Graph {
 *     const NodeLayout &layout();
 *     // Calls f(ConstNodeRecord) while the record cannot change; false when the
 *     // record holds no node (any more), which is no error.
 *     template <class F> bool visit(uint32_t id, F f);
 *     // Calls f(const void *value) for a value stored apart; false when gone.
 *     template <class F> bool visit_value(const NodeHeader &header, F f);
 *     // Both hints, the latter for a value stored apart.
 *     void prefetch(uint32_t id);
 *     void prefetch_value(const NodeHeader &header);
 *     void poll();   // between visits; may not return (cancellation)
 *     // May be left out: calls f(id, ConstNodeRecord) for each of the ids that is
 *     // a node, in any order; sorts the ids as it likes.
 *     template <class F> void visit_each(uint32_t *ids, uint32_t count, F f);
 *     // May be left out: removes ids whose codes is_far(code) rejects, if that costs less
 *     // than a visit, and returns how many are left. is_far() must bear any bytes.
 *     template <class F> uint32_t screen(uint32_t *ids, uint32_t count, F is_far);
 *     // May be left out: whether records come from a disk at present, and a hint to
 *     // start reading one. A search repeats its hints at every step.
 *     bool reads_ahead();
 *     void read_ahead(uint32_t id);
 *   };
 *
 * `found(id, header, distance, value)` is called once for every node whose exact
 * distance became known, while the value is still readable; deleted nodes
 * included, which the caller tells by header.state.
 */
#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <limits>

#include "vecext/arena.h"
#include "vecext/hnsw/beam.h"
#include "vecext/hnsw/distance.h"
#include "vecext/hnsw/examples.h"
#include "vecext/hnsw/node_layout.h"
#include "vecext/hnsw/node_tables.h"
#include "vecext/rabitq.h"

namespace vecext::hnsw {

/* Nodes with equal values hang in a chain. Each leads forward and back. */
constexpr uint32_t kEdgesOfTwin = 2;

struct SearchQuery {
	Value value;
	GraphDistance distance;
	CodeQuery code;                         /* coded layouts only */
	NodeEstimator estimator;                /* compact layouts only */
	const ExampleQuery *examples = nullptr; /* in place of `value`, `code` and `estimator` */
	/* Compact graphs without values: gives the exact distance of a row, or false. No record is held. */
	bool (*measure_row)(void *table, const RowId &row, float *distance) = nullptr;
	void *table = nullptr;

	bool by_codes() const { return examples != nullptr ? examples->estimators != nullptr : bool(estimator); }

	/* The distance to a node by what its record has of it. */
	float score(const Value &node) const
	{
		if (examples != nullptr)
			return examples->score(node);
		return estimator ? estimator(node.data) : distance(value, node);
	}

	/* The distance to a value. */
	float exact(const Value &other) const
	{
		return examples != nullptr ? examples->exact(other) : distance(value, other);
	}

	/* Reads the codes of a node's neighbours; `partial` gets what neighbour_base()
	 * wants of them. */
	void scan(ConstNodeRecord record, float *partial) const
	{
		if (examples != nullptr)
			examples->scan(record);
		else
			scan_neighbours(code, record, partial);
	}

	/* After scan() and score() of a node: the sum of what is returned and partial[j]
	 * is the estimated distance of its neighbour j. */
	float neighbour_base(float distance, uint32_t count, float *partial) const
	{
		if (examples == nullptr)
			return distance;
		examples->estimate_neighbours(distance, count, partial);
		return 0;
	}

	/* What an entry of a layer is taken to be at, if its distance is not known, so that
	 * it is expanded first. One of several entries must be so in any case. */
	float entry_distance() const { return examples != nullptr ? std::numeric_limits<float>::lowest() : 0; }
	float entry_limit() const
	{
		return examples != nullptr ? entry_distance() : std::numeric_limits<float>::infinity();
	}
};

struct SearchCounters {
	uint64_t nodes_visited = 0; /* records read */
	uint64_t exact_distances = 0;
	uint64_t estimates = 0;
};

/* The state of a search of one layer; reusable. */
struct LayerSearch {
	Beam beam;
	VisitedSet visited;      /* plain layouts: scored nodes */
	EstimateTable estimates; /* coded layouts */
	DiscardedCandidates discarded;
	/* Candidates that are exactly as far as the node that led to them wait here until the beam has run out. They may
	 * be a chain of equal values, which would fill the beam before it has looked anywhere else. */
	ArenaVector<Candidate> ties;
	float tied_at = NAN; /* that distance, while run_beam() holds ties back */
	float tie_width = 0; /* for the next search_layer(): distances that differ by no more count as ties */
	BeamStretch stretch; /* for the next search_layer(), which clears it */
	/* Compact layouts, if positive: found() may be left out for nodes that lie so far beyond the beam. */
	float screen_margin = 0;
	bool keep_discarded = false;
	bool coded = false;       /* a caller may clear it, to search a coded layout like a plain one */
	float *partial = nullptr; /* estimates of one record, kMaxSlots values */
	uint32_t *ids = nullptr;
	SearchCounters counters;

	static constexpr uint32_t kMaxSlots = 256; /* m <= 100: 2m rounded up to 224 */

	void init(Arena arena, uint32_t ef, const NodeLayout &layout)
	{
		coded = layout.coded();
		stretch = {};
		screen_margin = 0;
		beam.init(arena);
		visited.init(arena, layout.coded() ? 0 : ef * 32);
		estimates.init(arena, layout.coded() ? ef * 8 : 0);
		discarded.init(arena);
		ties.init(arena, 0);
		tied_at = NAN;
		tie_width = 0;
		partial = arena.allocate<float>(kMaxSlots);
		ids = arena.allocate<uint32_t>(kMaxSlots);
	}
	void reset(uint32_t ef)
	{
		beam.reset(ef, stretch.most);
		visited.reset();
		estimates.reset();
		discarded.clear();
	}
	/* Takes the best candidate that waits for its expansion. */
	bool take(Candidate *best)
	{
		while (beam.pop(best)) {
			if (!coded)
				return true;
			/* A node can be discarded or held back twice with one estimate, and come back twice. */
			bool known = false;
			float &estimate = *estimates.at(best->id, &known);
			const bool waits = !known || estimate != EstimateTable::kExpanded;
			estimate = EstimateTable::kExpanded;
			if (waits)
				return true;
		}
		return false;
	}
	/* Fits a stretched beam to the error, after a node was measured. */
	void fit_beam(float estimate, float exact)
	{
		if (stretch.nearest == 0)
			return;
		stretch.observe(estimate, exact);
		beam.cut(stretch.nearest, stretch.errors * stretch.mean_error, [this](const Candidate &dropped) {
			if (keep_discarded)
				discarded.push(dropped);
		});
	}
	/* A candidate that was not offered before. */
	void offer(float distance, uint32_t id)
	{
		Candidate dropped;
		if (distance < beam.threshold()) {
			if (std::abs(distance - tied_at) <= tie_width)
				ties.push_back({distance, id});
			else if (beam.insert(distance, id, &dropped) && keep_discarded)
				discarded.push(dropped);
		} else if (keep_discarded) {
			discarded.push({distance, id});
		}
	}
	/* False if none were held back. */
	bool offer_ties()
	{
		const bool any = !ties.empty();
		tied_at = NAN;
		for (const Candidate &tie : ties)
			if (!coded || is_current(tie))
				offer(tie.distance, tie.id);
		ties.clear();
		return any;
	}
	/* Estimates of nodes that may have others: partial[j] of ids[j], for j < count. */
	void offer_estimates(uint32_t count)
	{
		for (uint32_t j = 0; j < count; j++)
			offer_estimate(partial[j], ids[j]);
	}
	void offer_estimate(float estimate, uint32_t id)
	{
		float *known = estimates.find(id);
		const bool near = estimate < beam.threshold();
		if (known == nullptr) {
			if (near || keep_discarded) {
				estimates.set(id, estimate);
				offer(estimate, id);
			}
			return;
		}
		if (*known == EstimateTable::kExpanded)
			return;
		const float mean = (*known + estimate) / 2;
		if (beam.move(*known, id, mean)) {
			*known = mean;
		} else if (near) {
			/* One that fell out of the beam; its discarded copy is now stale. */
			*known = estimate;
			offer(estimate, id);
		}
	}
	/* Adds base to partial[0..count), keeps of these and of ids those below the
	 * limit, and returns how many. Free slots have infinite estimates. */
	uint32_t keep_below(float limit, float base, uint32_t count)
	{
		uint32_t kept = 0;
		for (uint32_t j = 0; j < count; j++) {
			const float estimate = partial[j] + base;
			partial[kept] = estimate;
			ids[kept] = ids[j];
			kept += estimate < limit;
		}
		return kept;
	}
	/* Empties the beam and fills it with the best discarded candidates; false
	 * when none are left and the search has seen all it can reach. */
	bool refill(uint32_t ef, bool coded)
	{
		beam.reset(ef);
		Candidate candidate, dropped;
		while (beam.size() < ef && discarded.pop(&candidate))
			if (!coded || is_current(candidate))
				beam.insert(candidate.distance, candidate.id, &dropped);
		return beam.size() != 0;
	}

private:
	/* Whether a discarded candidate has its latest estimate and waits for its
	 * expansion. */
	bool is_current(const Candidate &candidate) const
	{
		const float *known = estimates.find(candidate.id);
		return known != nullptr && *known == candidate.distance;
	}
};

namespace detail {

/* Calls f(header, value) for a node, wherever its value is. */
template <class Graph, class F> bool visit_scored(Graph &graph, uint32_t id, F f)
{
	if (graph.layout().inline_value())
		return graph.visit(id, [&](ConstNodeRecord record) { f(record.header(), record.value()); });
	NodeHeader header;
	if (!graph.visit(id, [&](ConstNodeRecord record) { header = record.header(); }))
		return false;
	return graph.visit_value(header, [&](const void *value) { f(header, value); });
}

template <class Graph, class Found>
void expand_coded(Graph &graph, const SearchQuery &query, LayerSearch &search, Candidate node, Found &found)
{
	const uint32_t id = node.id;
	const bool inline_value = graph.layout().inline_value();
	NodeHeader header;
	float base = 0;
	uint32_t count = 0;
	auto score = [&](const void *value) {
		base = query.score({value, header.norm});
		search.counters.exact_distances++;
		found(id, header, base, value);
	};
	search.counters.nodes_visited++;
	bool present = graph.visit(id, [&](ConstNodeRecord record) {
		header = record.header();
		count = header.slots_used;
		if (!inline_value)
			graph.prefetch_value(header);
		query.scan(record, search.partial);
		memcpy(search.ids, record.ids(), count * sizeof(uint32_t));
		if (inline_value)
			score(record.value());
	});
	if (present && !inline_value)
		present = graph.visit_value(header, score);
	if (!present)
		return;
	search.counters.estimates += count;
	/* What is too far for the beam matters only to a search that may go on: an
	 * estimate that would move a waiting node out of the beam is passed over. */
	const float limit = search.keep_discarded ? std::numeric_limits<float>::infinity() : search.beam.threshold();
	const float from = query.neighbour_base(base, count, search.partial);
	if (!std::isnan(search.tied_at))
		search.tied_at = base;
	search.offer_estimates(search.keep_below(limit, from, count));
	search.fit_beam(node.distance, base);
}

/* A plain node that was met: its distance, for the caller and for the beam. False if its code is too
 * coarse for that: then call take_measure() once no record is held. */
template <class Found>
bool take_score(const SearchQuery &query, LayerSearch &search, uint32_t id, const NodeHeader &header, const void *value,
				Found &found, float at_most)
{
	const float distance = query.score({value, header.norm});
	(query.by_codes() ? search.counters.estimates : search.counters.exact_distances)++;
	if (query.estimator.is_blurred(distance))
		return false;
	found(id, header, distance, value);
	search.offer(std::min(distance, at_most), id);
	return true;
}

/* The exact distance of a compact node; false when its value is gone. */
template <class Graph>
bool measure_apart(Graph &graph, const SearchQuery &query, const NodeHeader &header, SearchCounters &counters,
				   float *distance)
{
	counters.exact_distances++;
	if (query.measure_row != nullptr)
		return header.level == 0 && std::any_of(header.rows, header.rows + header.row_count, [&](const RowId &row) {
				   return query.measure_row(query.table, row, distance);
			   });
	return graph.visit_value(header, [&](const void *value) { *distance = query.exact({value, header.norm}); });
}

template <class Graph, class Found>
[[gnu::cold]] void take_measure(Graph &graph, const SearchQuery &query, LayerSearch &search, uint32_t id, Found &found,
								float at_most)
{
	NodeHeader header;
	float distance = 0;
	if (!graph.visit(id, [&](ConstNodeRecord record) { header = record.header(); }))
		return;
	const bool measured = measure_apart(graph, query, header, search.counters, &distance);
	graph.visit(id, [&](ConstNodeRecord record) {
		if (!measured)
			distance = query.estimator(record.value());
		found(id, record.header(), distance, record.value());
		search.offer(std::min(distance, at_most), id);
	});
}

template <class Graph, class Found>
void score_plain(Graph &graph, const SearchQuery &query, LayerSearch &search, uint32_t id, Found &found,
				 float at_most = std::numeric_limits<float>::infinity())
{
	search.counters.nodes_visited++;
	bool blurred = false;
	visit_scored(graph, id, [&](const NodeHeader &header, const void *value) {
		blurred = !take_score(query, search, id, header, value, found, at_most);
	});
	if (blurred)
		take_measure(graph, query, search, id, found, at_most);
}

template <class Graph, class Found>
void score_each(Graph &graph, const SearchQuery &query, LayerSearch &search, uint32_t *ids, uint32_t count,
				Found &found)
{
	constexpr float kAny = std::numeric_limits<float>::infinity();
	uint32_t blurred[LayerSearch::kMaxSlots], blurred_count = 0;
	auto score = [&](uint32_t id, ConstNodeRecord record) {
		if (!take_score(query, search, id, record.header(), record.value(), found, kAny))
			blurred[blurred_count++] = id;
	};
	if constexpr (requires { graph.visit_each(ids, count, score); }) {
		if (graph.layout().inline_value()) {
			search.counters.nodes_visited += count;
			graph.visit_each(ids, count, score);
			for (uint32_t j = 0; j < blurred_count; j++)
				take_measure(graph, query, search, blurred[j], found, kAny);
			return;
		}
	}
	for (uint32_t j = 0; j < count; j++)
		graph.prefetch(ids[j]);
	for (uint32_t j = 0; j < count; j++)
		score_plain(graph, query, search, ids[j], found);
}

/* Of the first `count` of search.ids, keeps those that may matter, and returns how many. */
template <class Graph>
uint32_t screen_nodes(Graph &graph, const SearchQuery &query, LayerSearch &search, uint32_t count)
{
	const auto is_far = [&](const void *code) {
		const float estimate = query.estimator(code);
		return estimate > search.beam.threshold() + search.screen_margin && !query.estimator.is_blurred(estimate);
	};
	if constexpr (requires { graph.screen(search.ids, count, is_far); }) {
		if (search.screen_margin > 0 && search.beam.is_full()) {
			const uint32_t kept = graph.screen(search.ids, count, is_far);
			search.counters.nodes_visited += count - kept;
			search.counters.estimates += count - kept;
			return kept;
		}
	}
	return count;
}

/* Bits and sparse vectors have many ties between different values, and holding those back only makes detours. */
inline bool may_lead_to_twin(const ConstNodeRecord &record)
{
	const ElementType element = record.layout->element;
	return (element != ElementType::kBit && element != ElementType::kSparse) || record.header().row_count > 1 ||
		   record.header().slots_used <= kEdgesOfTwin;
}

template <class Graph, class Found>
void expand_plain(Graph &graph, const SearchQuery &query, LayerSearch &search, uint32_t id, Found &found)
{
	uint32_t count = 0;
	const bool present = graph.visit(id, [&](ConstNodeRecord record) {
		count = record.header().slots_used;
		memcpy(search.ids, record.ids(), count * sizeof(uint32_t));
		if (!may_lead_to_twin(record))
			search.tied_at = NAN;
	});
	if (!present)
		return;
	uint32_t fresh = 0;
	for (uint32_t j = 0; j < count; j++)
		if (search.ids[j] != kNoNode && search.visited.insert(search.ids[j]))
			search.ids[fresh++] = search.ids[j];
	score_each(graph, query, search, search.ids, screen_nodes(graph, query, search, fresh), found);
}

/* A plain search has read the records of its candidates when it scored them. A coded one overlaps the reads of
 * the best candidates. It asks for few while the beam fills, because most of those give way to better ones. */
template <class Graph> void read_candidates_ahead(Graph &graph, const LayerSearch &search)
{
	constexpr uint32_t kWhileFilling = 1, kWhenFull = 6;
	if constexpr (requires { graph.reads_ahead(); })
		if (search.coded && graph.reads_ahead())
			search.beam.for_waiting(search.beam.is_full() ? kWhenFull : kWhileFilling,
									[&](uint32_t id) { graph.read_ahead(id); });
}

} /* namespace detail */

/* Expands candidates until none in the beam is left. A record takes longer to
 * arrive from memory than another takes to be worked on; so once the beam is full,
 * and nearly all that it holds will be expanded in some order, the next candidate
 * is chosen one step ahead, while the one before has not yet been expanded. */
template <class Graph, class Found>
void run_beam(Graph &graph, const SearchQuery &query, LayerSearch &search, Found found)
{
	constexpr uint32_t kAheadFrom = 16;
	Candidate current, next;
	bool more = search.take(&current), holds_ties = true;
	while (more) {
		graph.poll();
		if (holds_ties)
			search.tied_at = current.distance;
		const bool ahead = search.beam.size() >= kAheadFrom && search.beam.is_full() && search.take(&next);
		if (ahead || search.beam.peek(&next))
			graph.prefetch(next.id);
		detail::read_candidates_ahead(graph, search);
		if (search.coded)
			detail::expand_coded(graph, query, search, current, found);
		else
			detail::expand_plain(graph, query, search, current.id, found);
		if (ahead)
			current = next;
		else
			more = search.take(&current);
		if (!more && search.offer_ties()) {
			holds_ties = false;
			more = search.take(&current);
		}
	}
}

/* Searches one layer from `entries` with a beam of ef. */
template <class Graph, class Found>
void search_layer(Graph &graph, const SearchQuery &query, LayerSearch &search, const uint32_t *entries,
				  uint32_t entry_count, uint32_t ef, Found found)
{
	search.reset(ef);
	for (uint32_t i = 0; i < entry_count; i++) {
		if (search.coded)
			search.offer_estimate(query.entry_distance(), entries[i]); /* expanded first, whatever its distance */
		else if (search.visited.insert(entries[i]))
			detail::score_plain(graph, query, search, entries[i], found, query.entry_limit());
	}
	run_beam(graph, query, search, found);
	search.stretch = {};
	search.screen_margin = 0;
	search.tie_width = 0;
}

/* Goes on where search_layer or the last continue_layer stopped, with the best
 * `ef` of the discarded candidates. False when the layer is exhausted. */
template <class Graph, class Found>
bool continue_layer(Graph &graph, const SearchQuery &query, LayerSearch &search, uint32_t ef, Found found)
{
	if (!search.refill(ef, search.coded))
		return false;
	run_beam(graph, query, search, found);
	return true;
}

/* Calls found() for nodes that the caller came to by another way than edges. */
template <class Graph, class Found>
void score_nodes(Graph &graph, const SearchQuery &query, SearchCounters &counters, const uint32_t *ids, uint32_t count,
				 Found found)
{
	uint64_t &scores = query.by_codes() ? counters.estimates : counters.exact_distances;
	for (uint32_t j = 0; j < count; j++) {
		counters.nodes_visited++;
		detail::visit_scored(graph, ids[j], [&](const NodeHeader &header, const void *value) {
			scores++;
			found(ids[j], header, query.score({value, header.norm}), value);
		});
	}
}

/* A beam wider than 1 in the upper layers, because estimates err. */
constexpr uint32_t kUpperBeam = 2;

/* The nearest node that a narrow search from `entry` meets in its layer; kNoNode when
 * the entry is gone. */
template <class Graph>
uint32_t settle(Graph &graph, const SearchQuery &query, LayerSearch &search, uint32_t entry, uint32_t ef)
{
	const bool keep = search.keep_discarded;
	search.keep_discarded = false;
	float best = std::numeric_limits<float>::infinity();
	uint32_t nearest = kNoNode;
	search_layer(graph, query, search, &entry, 1, ef,
				 [&](uint32_t id, const NodeHeader &, float distance, const void *) {
					 if (distance < best || nearest == kNoNode) {
						 best = distance;
						 nearest = id;
					 }
				 });
	search.keep_discarded = keep;
	return nearest;
}

/* Descends from `entry` to the level above `target_level` + 1, that is: returns
 * the record at `target_level` from which to search it. Levels are read from the
 * records themselves, so that a record reused meanwhile only costs a detour.
 * kNoNode when the way down is gone. */
template <class Graph>
uint32_t descend(Graph &graph, const SearchQuery &query, LayerSearch &search, uint32_t entry, uint32_t target_level)
{
	const bool keep = search.keep_discarded;
	search.keep_discarded = false;
	uint32_t current = entry;
	while (current != kNoNode) {
		uint32_t level = 0;
		const bool present = graph.visit(current, [&](ConstNodeRecord record) { level = record.header().level; });
		if (present && level <= target_level)
			break;
		float best = std::numeric_limits<float>::infinity();
		uint32_t down = kNoNode;
		search_layer(graph, query, search, &current, 1, search.coded ? kUpperBeam : 1,
					 [&](uint32_t, const NodeHeader &header, float distance, const void *) {
						 if (header.level > 0 && (distance < best || down == kNoNode)) {
							 best = distance;
							 down = header.down;
						 }
					 });
		current = down;
	}
	search.keep_discarded = keep;
	return current;
}

} /* namespace vecext::hnsw */
