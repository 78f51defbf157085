/*
 * filtered_walk.cpp: see filtered_walk.h. A row is fetched and judged at most once in a
 * walk.
 */
#include <algorithm>
#include <cmath>
#include <span>

#include "search/run/filtered_walk.h"

#include "search/run/node_sample.h"
#include "search/run/row_check.h"

namespace vecext::pg {

namespace {

/* The exact distance of the row in `slot`, which a search knew by its code or as the graph rounds it. */
bool measure(FilteredSearch *search, TupleTableSlot *slot, double *distance)
{
	MemoryContext caller = MemoryContextSwitchTo(search->filter_context->ecxt_per_tuple_memory);
	const bool measured = distance_of_row(search, slot, distance) == DistanceRank::kNumber;
	MemoryContextSwitchTo(caller);
	ResetExprContext(search->filter_context);
	search->counters.distances++;
	search->counters.rescored++;
	return measured;
}

/* Keeps a row if it passes. Rows too far to be among the results, or beyond the
 * range, are not looked at. */
bool accept_row(FilteredSearch *search, const RowId &row, double distance)
{
	if (search->steer && !has_member(*search->members, row))
		return false;
	if (distance > search->layer.matching.threshold() || distance > search->estimated_range ||
		!fetch_row(search, row, search->probe) || !passes_filter(search, search->probe))
		return false;
	const bool measures = search->index->rescore != RescoreFrom::kNothing || search->by_operator != nullptr;
	if (measures && !measure(search, search->probe, &distance))
		return false;
	search->rows.push_back({distance, row_of(search->probe->tts_tid), DistanceRank::kNumber});
	return true;
}

uint32 accept_node(FilteredSearch *search, const NodeHeader &header, float distance)
{
	if (header.state != NodeState::kLive || header.level != 0)
		return 0;
	const ArenaVector<uint64> &pending = search->index->pending_keys;
	uint32 matches = 0;
	for (int i = 0; i < header.row_count; i++) {
		if (search->index->ignore_killed && row_killed(header, i))
			continue;
		if (!pending.empty() && std::binary_search(pending.begin(), pending.end(), row_key(header.rows[i])))
			continue;
		matches += accept_row(search, header.rows[i], distance);
	}
	return matches;
}

/* Tells of rows that nodes are about to be accepted for: of the first of each, mostly
 * its only one. */
void announce_nodes(const FilteredSearch *search, const hnsw::MetNode *nodes, uint32 count)
{
	static_assert(hnsw::FilteredLayerSearch::kTogether <= kMostAnnounced);
	RowId rows[kMostAnnounced];
	uint32 announced = 0;
	for (const hnsw::MetNode &node : std::span(nodes, count)) {
		const bool looked_at = node.distance <= std::min(search->layer.matching.threshold(), search->estimated_range) &&
							   node.header.row_count > 0 &&
							   (!search->steer || has_member(*search->members, node.header.rows[0]));
		if (looked_at)
			rows[announced++] = node.header.rows[0];
	}
	announce_rows(search->reader, rows, announced);
}

bool consider_pending(void *state, const RowId &row)
{
	auto *search = static_cast<FilteredSearch *>(state);
	return !search->steer || has_member(*search->members, row);
}

bool accept_pending(void *state, const RowId &row, float distance)
{
	auto *search = static_cast<FilteredSearch *>(state);
	search->index->pending_keys.push_back(row_key(row));
	if (!accept_row(search, row, distance))
		return false;
	search->layer.matching.offer(distance);
	return true;
}

/* A merge beside the scan can make it deliver a pending row twice. */
void drop_repeated_rows(FilteredSearch *search)
{
	ArenaVector<FilteredRow> &rows = search->rows;
	std::sort(rows.begin(), rows.end(),
			  [](const FilteredRow &a, const FilteredRow &b) { return row_key(a.row) < row_key(b.row); });
	FilteredRow *end = std::unique(rows.begin(), rows.end(),
								   [](const FilteredRow &a, const FilteredRow &b) { return a.row == b.row; });
	rows.resize(static_cast<uint32>(end - rows.begin()));
}

void walk_pending(FilteredSearch *search, const IndexState &state)
{
	IndexSearch *index = search->index;
	ArenaVector<PendingResult> results;
	results.init(context_arena(index->context), 64);
	const PendingFilter filter = {consider_pending, accept_pending, search};
	index->pending_counters = {};
	const PendingEffort effort = std::isinf(search->range) ? PendingEffort::kBest : PendingEffort::kAll;
	const PendingWants wants = {effort, search->wanted, true, index->ignore_killed};
	PendingScan *pending =
		collect_pending(index->graph, state, index->query, index->projection, wants, &index->pending_counters);
	score_pending(pending, nullptr, 0, &results, &filter); /* before the graph: it has those that are merged */
	std::sort(index->pending_keys.begin(), index->pending_keys.end());
	drop_repeated_rows(search);
	search->counters.pending_rows += index->pending_counters.entries;
	search->counters.distances += index->pending_counters.exact_distances;
}

auto acceptor(FilteredSearch *search)
{
	return [search](uint32 id, const NodeHeader &header, float distance) {
		const uint32 matches = accept_node(search, header, distance);
		if (matches > 0)
			remember_match(search, id);
		return matches;
	};
}

void enter(FilteredSearch *search, uint32 id)
{
	hnsw::enter_filtered(search->index->graph, search->index->query, search->layer, id, acceptor(search));
}

/* Starts from matches all over the graph. */
void enter_matches(FilteredSearch *search)
{
	for (uint32 i = 0; i < search->matched_node_count; i++)
		enter(search, search->matched_nodes[i]);
	draw_nodes(search, kMostDraws);
	for (uint32 i = 0; i < search->sample.matches; i++)
		enter(search, search->sample.matching[i]);
}

bool is_unlucky(const FilteredSearch *search)
{
	if (std::isinf(search->spent_limit) || search->strategy == Strategy::kAmong || search->spec.ranged)
		return false;
	return too_few_match(search, static_cast<double>(search->layer.counters.nodes_visited));
}

bool may_go_on(const FilteredSearch *search)
{
	return !is_unlucky(search) && static_cast<double>(search->layer.counters.nodes_visited) * search->costs.record +
										  static_cast<double>(search->checked) * search->costs.fetch <
									  search->spent_limit;
}

void run_walk(FilteredSearch *search)
{
	IndexSearch *index = search->index;
	auto announce = [search](const hnsw::MetNode *nodes, uint32 count) { announce_nodes(search, nodes, count); };
	search->walk_ended = hnsw::run_filtered(index->graph, index->query, search->layer, acceptor(search), announce,
											[search] { return may_go_on(search); });
}

bool walk_from(void *state, const uint32 *entries, uint32 count)
{
	auto *search = static_cast<FilteredSearch *>(state);
	for (uint32 i = 0; i < count; i++)
		enter(search, entries[i]);
	run_walk(search);
	const hnsw::SearchCounters &counters = search->layer.counters;
	return !search->walk_ended || counters.exact_distances + counters.estimates > 0;
}

/* What rounding to halves may add to a distance. */
float rounding_slack(const IndexSearch *index, float range)
{
	const auto *query = static_cast<const uint16 *>(index->query.value.data);
	const bool cosine = index->handle->metric() == Metric::kCosine;
	const float squared = cosine ? 1 : kernels().norm_squared_f16(query, index->handle->format.dims);
	return (squared + std::fabs(range)) / 512;
}

/* Estimates of rows within the range, and distances of rounded vectors, may lie as
 * far beyond it as their errors reach; those of one node's code stand for all. */
float range_of_estimates(FilteredSearch *search)
{
	IndexSearch *index = search->index;
	const uint32 top = current_entry_point(index);
	float slack = 0;
	if (index->handle->format.narrowed() && !std::isinf(search->range))
		slack += rounding_slack(index, search->range);
	if (index->handle->compact() && !std::isinf(search->range) && top != kNoNode)
		index->graph.visit(top, [&](hnsw::ConstNodeRecord record) {
			slack += kErrorDeviations * index->coder.error(record.value(), search->range);
		});
	return search->range + slack;
}

/* Of a walk among the matches. */
hnsw::WalkThrough way_among(const FilteredSearch *search)
{
	return matches_are_dense(search->expected_share) ? hnsw::WalkThrough::kMatchesAndFarther
													 : hnsw::WalkThrough::kMatchesAndNext;
}

void begin_walk(FilteredSearch *search)
{
	IndexSearch *index = search->index;
	const bool among = search->strategy == Strategy::kAmong;
	search->rows.clear();
	index->pending_keys.clear();
	search->checked = 0;
	search->estimated_range = range_of_estimates(search);
	search->layer.init(context_arena(index->context), index->handle->layouts[0], search->ef,
					   among ? static_cast<uint32>(effort_among(search->wanted, search->ef, search->expected_share))
							 : search->wanted,
					   search->estimated_range, among ? way_among(search) : hnsw::WalkThrough::kAllNodes);
	walk_pending(search, read_meta(index->index).state);
}

} /* namespace */

bool walk_graph(FilteredSearch *search, double spent_limit)
{
	IndexSearch *index = search->index;
	begin_walk(search);
	search->spent_limit = spent_limit;
	const uint32 top = current_entry_point(index);
	if (search->strategy == Strategy::kAmong) {
		enter_matches(search);
		run_walk(search);
	} else {
		search->walk_ended = true;
		search_from_top(index, top, walk_from, search);
	}
	search->met = search->layer.counters.nodes_visited;
	search->counters.nodes_visited += search->layer.counters.nodes_visited + index->layer.counters.nodes_visited;
	search->counters.distances += search->layer.counters.exact_distances + index->layer.counters.exact_distances;
	search->counters.codes += search->layer.counters.estimates + index->layer.counters.estimates;
	index->layer.counters = {};
	return search->walk_ended;
}

} /* namespace vecext::pg */
