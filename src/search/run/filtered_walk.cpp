/*
 * filtered_walk.cpp: see filtered_walk.h. A row is fetched and judged at most once in a
 * walk.
 */
#include <algorithm>
#include <cmath>
#include <span>

#include "search/run/filtered_walk.h"

#include "hnsw/pages/near_copies.h"
#include "hnsw/search/descent.h"
#include "search/run/best_rows.h"
#include "search/run/node_sample.h"
#include "search/run/row_check.h"
#include "vecext/hnsw/filtered_search.h"
#include "vecext/hnsw/rounded_value.h"

namespace vecext::search {

namespace {

/* One walk; the callbacks of the core's search and of the pending segment get it. */
struct Walk {
	const SearchPlan &plan;
	const ScanQuery &query;
	const Choice &choice;
	Batch &batch;
	FilteredCounters &counters;

	double spent_limit = 0;    /* in the unit of SearchCosts */
	float estimated_range = 0; /* the range for estimates by nodes' codes, which err */
	uint64 checked_before = 0; /* counters.rows_checked when it began */
	double squared_errors = 0; /* of the estimates of the rows in the batch */
	uint32 widening = 1;       /* of the rows wanted */
	bool ended = true;         /* by itself */
	hnsw::FilteredLayerSearch layer = {};
};

/* The exact distance of the row in `slot`, which a search knew by its code or as the graph rounds it. */
bool measure(const SearchPlan &plan, const ScanQuery &query, FilteredCounters &counters, TupleTableSlot *slot,
			 double *distance)
{
	MemoryContext caller = MemoryContextSwitchTo(plan.filter_context->ecxt_per_tuple_memory);
	const bool measured = distance_of_row(plan, query, slot, distance) == DistanceRank::kNumber;
	MemoryContextSwitchTo(caller);
	ResetExprContext(plan.filter_context);
	counters.distances++;
	counters.rescored++;
	return measured;
}

/* A later batch is compared with rows that were returned already, which takes true distances. */
bool measures_all_rows(const Walk &walk)
{
	const hnsw::PreparedQuery &query = walk.plan.index->query;
	return query.rescore != hnsw::RescoreFrom::kNothing || walk.query.by_operator != nullptr ||
		   (walk.query.begun && query.by_operator.decides());
}

/* Keeps a row if it passes. Rows too far to be among the results, or beyond the
 * range, are not looked at. */
bool accept_row(Walk &walk, const hnsw::RowId &row, double distance)
{
	if (!may_be_member(walk.batch, row))
		return false;
	const float near_tie = 2 * walk.plan.index->query.by_operator.margin;
	if (distance > walk.layer.matching.threshold() + near_tie || distance > walk.estimated_range ||
		!fetch_row(walk.plan, row, walk.plan.probe) || !passes_filter(walk.plan, walk.counters, walk.plan.probe))
		return false;
	const bool measures = measures_all_rows(walk) || lacks_cosine(walk.plan, walk.plan.probe, distance);
	const double estimate = distance;
	if (measures && !measure(walk.plan, walk.query, walk.counters, walk.plan.probe, &distance))
		return false;
	walk.squared_errors += (distance - estimate) * (distance - estimate);
	walk.batch.rows.push_back({distance, hnsw::row_of(walk.plan.probe->tts_tid), DistanceRank::kNumber});
	return true;
}

uint32 accept_node(Walk &walk, const hnsw::NodeHeader &header, float distance)
{
	if (header.state != hnsw::NodeState::kLive || header.level != 0)
		return 0;
	const ArenaVector<uint64> &pending = walk.plan.index->found.pending_keys;
	uint32 matches = 0;
	for (int i = 0; i < header.row_count; i++) {
		if (walk.plan.index->reader.ignore_killed && hnsw::row_killed(header, i))
			continue;
		if (!pending.empty() && std::binary_search(pending.begin(), pending.end(), hnsw::row_key(header.rows[i])))
			continue;
		matches += accept_row(walk, header.rows[i], distance);
	}
	return matches;
}

/* Tells of rows that nodes are about to be accepted for: of the first of each, mostly
 * its only one. */
void announce_nodes(const Walk &walk, const hnsw::MetNode *nodes, uint32 count)
{
	static_assert(hnsw::FilteredLayerSearch::kTogether <= kPrefetchRows);
	hnsw::RowId rows[kPrefetchRows];
	uint32 announced = 0;
	for (const hnsw::MetNode &node : std::span(nodes, count)) {
		const bool looked_at = node.distance <= std::min(walk.layer.matching.threshold(), walk.estimated_range) &&
							   node.header.row_count > 0 && may_be_member(walk.batch, node.header.rows[0]);
		if (looked_at)
			rows[announced++] = node.header.rows[0];
	}
	prefetch_rows(walk.plan, rows, announced);
}

bool consider_pending(void *state, const hnsw::RowId &row)
{
	Walk &walk = *static_cast<Walk *>(state);
	return may_be_member(walk.batch, row);
}

bool accept_pending(void *state, const hnsw::RowId &row, float distance)
{
	Walk &walk = *static_cast<Walk *>(state);
	walk.plan.index->found.pending_keys.push_back(hnsw::row_key(row));
	if (!accept_row(walk, row, distance))
		return false;
	walk.layer.matching.offer(distance);
	return true;
}

/* A merge beside the scan can make it deliver a pending row twice. */
void drop_repeated_rows(ArenaVector<FilteredRow> &rows)
{
	std::sort(rows.begin(), rows.end(),
			  [](const FilteredRow &a, const FilteredRow &b) { return hnsw::row_key(a.row) < hnsw::row_key(b.row); });
	FilteredRow *end = std::unique(rows.begin(), rows.end(),
								   [](const FilteredRow &a, const FilteredRow &b) { return a.row == b.row; });
	rows.resize(static_cast<uint32>(end - rows.begin()));
}

void walk_pending(Walk &walk, const hnsw::IndexState &state)
{
	hnsw::IndexSearch *index = walk.plan.index;
	ArenaVector<hnsw::PendingResult> results;
	results.init(pg::context_arena(index->reader.context), 64);
	const hnsw::PendingFilter filter = {consider_pending, accept_pending, &walk};
	index->pending_counters = {};
	const hnsw::PendingEffort effort =
		std::isinf(walk.batch.coverage.range) ? hnsw::PendingEffort::kBest : hnsw::PendingEffort::kAll;
	const hnsw::PendingWants wants = {effort, walk.choice.wanted, true, index->reader.ignore_killed};
	hnsw::PendingScan *pending = hnsw::collect_pending(index->reader.graph, state, index->query.core,
													   index->query.projection, wants, &index->pending_counters);
	hnsw::score_pending(pending, nullptr, 0, &results, &filter); /* before the graph: it has those that are merged */
	std::sort(index->found.pending_keys.begin(), index->found.pending_keys.end());
	drop_repeated_rows(walk.batch.rows);
	walk.counters.pending_rows += index->pending_counters.entries;
	walk.counters.distances += index->pending_counters.exact_distances;
}

auto acceptor(Walk &walk)
{
	return [&walk](uint32 id, const hnsw::NodeHeader &header, float distance) {
		const uint32 matches = accept_node(walk, header, distance);
		if (matches > 0)
			remember_match(walk.batch.sample, id);
		return matches;
	};
}

void enter(Walk &walk, uint32 id)
{
	hnsw::enter_filtered(walk.plan.index->reader.graph, walk.plan.index->query.core, walk.layer, id, acceptor(walk));
}

/* Starts from matches all over the graph. */
void enter_matches(Walk &walk)
{
	for (uint32 i = 0; i < walk.batch.sample.met_count; i++)
		enter(walk, walk.batch.sample.met[i]);
	draw_nodes(walk.plan, walk.batch, walk.counters, kMostDraws, 0);
	for (uint32 i = 0; i < walk.batch.sample.drawn.matches; i++)
		enter(walk, walk.batch.sample.matching[i]);
}

bool is_unlucky(const Walk &walk)
{
	if (std::isinf(walk.spent_limit) || walk.choice.strategy == Strategy::kAmong || walk.query.spec.ranged)
		return false;
	return too_few_match(walk.choice, walk.batch, static_cast<double>(walk.layer.counters.nodes_visited));
}

bool may_go_on(const Walk &walk)
{
	const SearchCosts &costs = walk.batch.situation.costs;
	const auto records = static_cast<double>(walk.layer.counters.nodes_visited);
	const auto rows = static_cast<double>(walk.counters.rows_checked - walk.checked_before);
	return !is_unlucky(walk) && records * costs.record + rows * costs.fetch < walk.spent_limit;
}

void run_walk(Walk &walk)
{
	hnsw::IndexSearch *index = walk.plan.index;
	auto announce = [&walk](const hnsw::MetNode *nodes, uint32 count) { announce_nodes(walk, nodes, count); };
	walk.ended = hnsw::run_filtered(index->reader.graph, index->query.core, walk.layer, acceptor(walk), announce,
									[&walk] { return may_go_on(walk); });
}

bool walk_from(void *state, const uint32 *entries, uint32 count)
{
	Walk &walk = *static_cast<Walk *>(state);
	for (uint32 i = 0; i < count; i++)
		enter(walk, entries[i]);
	run_walk(walk);
	const hnsw::SearchCounters &counters = walk.layer.counters;
	return !walk.ended || counters.exact_distances + counters.estimates > 0;
}

/* What rounding to halves may add to a distance. */
float rounding_slack(const hnsw::IndexSearch *index, float range)
{
	const auto *query = static_cast<const uint16 *>(index->query.core.value.data);
	const bool cosine = index->reader.handle->metric() == Metric::kCosine;
	const float squared = cosine ? 1 : kernels().norm_squared_f16(query, index->reader.handle->format.dims);
	return (squared + std::fabs(range)) / 512;
}

/* How far beyond the range the code or the rounded value of a node within it may lie. Such a node is near the
 * query, which bounds its length and its distance from the centre. By inner product that is only a guess. */
float slack_near_query(const hnsw::IndexSearch *index, float range)
{
	constexpr float kDistortionWithoutBits = 2.5f, kLengthsPerProduct = 3;
	const hnsw::IndexHandle &handle = *index->reader.handle;
	const auto dims = static_cast<float>(handle.format.dims);
	const auto bits = static_cast<int>(std::min(8 * handle.format.value_bytes / handle.space.padded, 4U));
	const float deviations = hnsw::kNodeCodeDeviations * std::ldexp(kDistortionWithoutBits, -bits) / std::sqrt(dims);
	const float unit_error = std::sqrt(dims) / INT16_MAX, radius = std::sqrt(std::max(range, 0.0f));
	const float length =
		hnsw::value_norm(kernels(), handle.element(), handle.format.dims, index->query.core.value.data);
	if (handle.metric() == Metric::kInnerProduct)
		return (deviations + unit_error) * kLengthsPerProduct * std::fabs(range) + unit_error * length * length;
	const float from_centre = std::sqrt(kernels().norm_squared_f32(index->query.projection, handle.space.padded));
	const float error = unit_error * (handle.metric() == Metric::kCosine ? 1 : length + radius);
	return 2 * deviations * (from_centre + radius) * std::min(from_centre, radius) +
		   hnsw::rounding_margin(handle.metric(), range, error, 1);
}

/* Estimates of rows within the range, and distances of rounded vectors, may lie as
 * far beyond it as their errors reach; those of one node's code stand for all. */
float range_of_estimates(const SearchPlan &plan, const Batch &batch)
{
	hnsw::IndexSearch *index = plan.index;
	const uint32 top = hnsw::current_entry_point(index->reader, index->query);
	float slack = 0;
	if (index->reader.handle->format.narrowed() && !std::isinf(batch.coverage.range))
		slack += rounding_slack(index, batch.coverage.range);
	if (index->reader.handle->compact() && !std::isinf(batch.coverage.range) && top != hnsw::kNoNode)
		index->reader.graph.visit(top, [&](hnsw::ConstNodeRecord record) {
			slack += hnsw::kNodeCodeDeviations * index->query.coder.error(record.value(), batch.coverage.range);
		});
	if (index->reader.handle->format.rounded() && !std::isinf(batch.coverage.range))
		slack = std::max(slack, slack_near_query(index, batch.coverage.range));
	return batch.coverage.range + slack;
}

/* Of a walk among the matches. */
hnsw::WalkThrough way_among(const Batch &batch)
{
	return matches_are_dense(batch.expected_share) ? hnsw::WalkThrough::kMatchesAndFarther
												   : hnsw::WalkThrough::kMatchesAndNext;
}

void begin_walk(Walk &walk)
{
	hnsw::IndexSearch *index = walk.plan.index;
	const bool among = walk.choice.strategy == Strategy::kAmong;
	walk.batch.rows.clear();
	index->found.pending_keys.clear();
	walk.checked_before = walk.counters.rows_checked;
	walk.estimated_range = range_of_estimates(walk.plan, walk.batch);
	walk.layer.init(
		pg::context_arena(index->reader.context), index->reader.handle->layouts[0], walk.choice.ef,
		among ? static_cast<uint32>(effort_among(walk.choice.wanted, walk.choice.ef, walk.batch.expected_share))
			  : walk.choice.wanted * walk.widening,
		walk.estimated_range, among ? way_among(walk.batch) : hnsw::WalkThrough::kAllNodes);
	walk_pending(walk, hnsw::read_meta(index->reader.index).state);
}

void walk_once(Walk &walk)
{
	hnsw::IndexSearch *index = walk.plan.index;
	FilteredCounters &counters = walk.counters;
	walk.spent_limit = effort_limit(walk.batch.situation, walk.choice);
	begin_walk(walk);
	const uint32 top = hnsw::current_entry_point(index->reader, index->query);
	if (walk.choice.strategy == Strategy::kAmong) {
		enter_matches(walk);
		run_walk(walk);
	} else {
		hnsw::search_from_top(index->reader, index->query, index->layer, top, walk_from, &walk);
	}
	const hnsw::SearchCounters &walked = walk.layer.counters, &descended = index->layer.counters;
	counters.nodes_visited += walked.nodes_visited + descended.nodes_visited;
	counters.distances += walked.exact_distances + descended.exact_distances;
	counters.codes += walked.estimates + descended.estimates;
	index->layer.counters = {};
}

/* If the nearest rows lie within the error of their estimates, this makes the next walk measure such nodes. */
bool blur_unordered_matches(Walk &walk)
{
	hnsw::IndexSearch *index = walk.plan.index;
	ArenaVector<FilteredRow> &rows = walk.batch.rows;
	if (!walk.ended || rows.size() < std::max(walk.choice.wanted, 1U) ||
		!hnsw::has_fine_codes(*index->reader.handle, index->query.core))
		return false;
	const auto error = static_cast<float>(std::sqrt(walk.squared_errors / rows.size()));
	FilteredRow *middle = rows.begin() + std::min(walk.choice.sought, rows.size()) / 2;
	std::ranges::nth_element(rows, middle, {}, &FilteredRow::distance);
	return hnsw::measure_tight_group({static_cast<float>(middle->distance), walk.layer.matching.threshold(), error},
									 &index->query.core.estimator);
}

void decide_near_ties(const Walk &walk)
{
	const hnsw::PreparedQuery &query = walk.plan.index->query;
	ArenaVector<FilteredRow> &rows = walk.batch.rows;
	if (!query.by_operator.decides() || measures_all_rows(walk) || !walk.query.spec.ordered || !walk.ended ||
		rows.empty())
		return;
	BestRows best(walk.plan, walk.query, rows.size());
	for (const FilteredRow &row : rows)
		best.add(row.row, hnsw::index_distance(query, static_cast<float>(row.distance), 0, 0));
	rows.clear();
	best.finish(rows);
}

} /* namespace */

Attempt walk_graph(const SearchPlan &plan, const ScanQuery &query, const Choice &choice, Batch &batch,
				   FilteredCounters &counters)
{
	Walk walk = {plan, query, choice, batch, counters};
	walk_once(walk);
	if (blur_unordered_matches(walk)) {
		walk.layer = {};
		walk.widening = hnsw::kTightGroupWidening;
		walk_once(walk);
	}
	decide_near_ties(walk);
	return {.ended = walk.ended,
			.found = batch.rows.size(),
			.met = walk.layer.counters.nodes_visited,
			.within = walk.layer.within};
}

} /* namespace vecext::search */
