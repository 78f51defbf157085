/*
 * proposals.cpp: see proposals.h.
 */
#include <algorithm>
#include <cmath>

#include "hnsw/search/proposals.h"

#include "hnsw/copy/refresh.h"
#include "hnsw/search/collect_rows.h"
#include "hnsw/search/query_arena.h"
#include "hnsw/search/result_pages.h"

namespace vecext::hnsw {

namespace {

struct Round {
	Proposals &proposals;
	IndexReader &reader;
	const PreparedQuery &query;
	ScanProgress &progress;
	FoundRows &found;
	SearchCounters &counters;
};

GraphWay walk_to_rank(const Round &round, const SharedCopy &copy)
{
	packed::Walk &walk = round.proposals.walk;
	const packed::EndRule rule = packed::end_rule(round.proposals.rank, promised_ef(round.progress.wants));
	packed::WalkEnd end;
	while ((end = walk.settle(copy.graph, rule)) == packed::WalkEnd::kPaused)
		CHECK_FOR_INTERRUPTS();
	PAUSE_POINT("copy walked");
	if (end == packed::WalkEnd::kBroken || !copy.ref.is_current())
		return GraphWay::kChanged;
	return end == packed::WalkEnd::kSettled ? GraphWay::kCopy : GraphWay::kTooCoarse;
}

/* A distance that `rank` nodes do not exceed. */
float horizon_of(Proposals &proposals)
{
	const std::span<const packed::Measured> all = proposals.walk.measured();
	if (proposals.last)
		return std::numeric_limits<float>::infinity();
	auto *bounds = static_cast<float *>(palloc_extended(all.size() * sizeof(float), MCXT_ALLOC_HUGE));
	std::ranges::transform(all, bounds, [](const packed::Measured &node) { return node.bounds.most; });
	std::nth_element(bounds, bounds + proposals.rank - 1, bounds + all.size());
	const float horizon = bounds[proposals.rank - 1];
	pfree(bounds);
	return horizon;
}

/* Moves the nodes that can lie within the horizon behind those proposed before, and returns them. */
std::span<packed::Measured> next_nodes(Proposals &proposals, float horizon)
{
	const std::span<packed::Measured> rest = proposals.walk.measured().subspan(proposals.proposed);
	const auto beyond = std::ranges::partition(rest, [&](const auto &node) { return node.bounds.least <= horizon; });
	proposals.proposed += rest.size() - beyond.size();
	return rest.first(rest.size() - beyond.size());
}

/* A bit for each node whose page need not be read, because its only row fails the filter. */
uint32 rejected_nodes(const RowFilter *filter, std::span<const packed::Measured> nodes)
{
	if (filter == nullptr)
		return 0;
	RowId rows[RowFilter::kMostRows] = {};
	uint32 places[RowFilter::kMostRows], count = 0;
	for (uint32 i = 0; i < nodes.size(); i++)
		if (nodes[i].row_count == 1) {
			rows[count] = nodes[i].row;
			places[count++] = i;
		}
	const uint32 failing = filter->failing(filter->state, rows, count);
	uint32 rejected = 0;
	for (uint32 i = 0; i < count; i++)
		rejected |= (failing >> i & 1) << places[i];
	return rejected;
}

void collect_by_values(const Round &round, std::span<const uint32> ids)
{
	score_nodes(round.reader.graph, round.query.core, round.counters, ids.data(), ids.size(),
				collect_rows(round.reader, round.query, round.progress, round.found));
}

/* The copy's distances are better than those of a compact index's codes, which are not read. A stale record
 * would give a wrong bound, so the rows get none, and all are rescored. */
void collect_for_rescoring(const Round &round, std::span<const uint32> ids, const float *distances)
{
	const uint32 first = round.found.rows.size();
	for (uint32 i = 0; i < ids.size(); i++) {
		round.counters.nodes_visited++;
		round.reader.graph.visit(ids[i], [&](ConstNodeRecord record) {
			round.progress.tuples_visited++;
			add_rows(round.reader, round.progress, round.found, {}, ids[i], record.header(),
					 {distances[i], -std::numeric_limits<float>::infinity()});
		});
	}
	announce_value_pages(round.reader, {round.found.rows.begin() + first, round.found.rows.end()});
}

void collect_nodes(const Round &round, std::span<const packed::Measured> nodes)
{
	Proposals &proposals = round.proposals;
	const uint32 rejected = rejected_nodes(round.progress.wants.filter, nodes);
	proposals.rejected += std::popcount(rejected);
	uint32 ids[RowFilter::kMostRows], count = 0;
	float distances[RowFilter::kMostRows];
	for (uint32 i = 0; i < nodes.size(); i++)
		if ((rejected >> i & 1) == 0 && proposals.nodes.insert(nodes[i].node)) {
			distances[count] = nodes[i].bounds.most;
			ids[count++] = nodes[i].node;
		}
	announce_node_pages(round.reader, {ids, count});
	const uint32 first = round.found.rows.size();
	if (round.query.rescore == RescoreFrom::kNothing)
		collect_by_values(round, {ids, count});
	else
		collect_for_rescoring(round, {ids, count}, distances);
	for (uint32 i = first; i < round.found.rows.size(); i++)
		round.found.met.push_back(row_key(round.found.rows[i].row));
}

/* If most nodes of a walk may be among the nearest, rounding errors have steered it. That happens among
 * near copies of each other, however far they are from the query. */
bool walked_blindly(Proposals &proposals)
{
	constexpr uint64 kLeastPerRank = 4;
	return !proposals.last && proposals.proposed > kLeastPerRank * proposals.rank &&
		   proposals.proposed > Min(proposals.walk.measured().size(), proposals.walk.expanded()) / 2;
}

bool run_round(const Round &round, const SharedCopy &copy, uint32 steps_before, uint64 estimates_before)
{
	Proposals &proposals = round.proposals;
	proposals.way = walk_to_rank(round, copy);
	round.counters.nodes_visited += proposals.walk.steps() - steps_before;
	round.counters.estimates += proposals.walk.estimates() - estimates_before;
	if (proposals.way != GraphWay::kCopy)
		return false;
	proposals.last |= proposals.walk.measured().size() < proposals.rank;
	proposals.horizon = horizon_of(proposals);
	const std::span<const packed::Measured> nodes = next_nodes(proposals, proposals.horizon);
	if (walked_blindly(proposals)) {
		proposals.way = GraphWay::kTooCoarse;
		return false;
	}
	for (size_t first = 0; first < nodes.size(); first += RowFilter::kMostRows) {
		CHECK_FOR_INTERRUPTS();
		collect_nodes(round, nodes.subspan(first, Min(nodes.size() - first, size_t{RowFilter::kMostRows})));
	}
	return true;
}

/* Goes by the share of nodes that gave rows so far. Where the number of rows is unknown, it doubles. */
uint32 next_rank(const Proposals &proposals, const ScanProgress &progress)
{
	constexpr uint64 kLeastGrowthDivisor = 4;
	const uint64 rank = proposals.rank;
	if (progress.wants.rows <= progress.returned)
		return 2 * rank;
	const uint64 missing = progress.wants.rows - progress.returned;
	const uint64 needed = (missing + 1) * rank / (progress.returned + 1);
	return rank + std::clamp(needed, rank / kLeastGrowthDivisor, rank);
}

} /* namespace */

bool orders_by_index_values(const IndexReader &reader)
{
	const RescoreFrom own = reader.handle->compact() ? RescoreFrom::kIndex : RescoreFrom::kNothing;
	return !reader.by_examples && rescore_from(reader) == own;
}

bool copy_serves(const IndexReader &reader)
{
	return reader.handle->format.exact_in_heap() ? !reader.by_examples : orders_by_index_values(reader);
}

bool propose_first(Proposals &proposals, const SharedCopy &copy, IndexReader &reader, const PreparedQuery &query,
				   ScanProgress &progress, FoundRows &found, SearchCounters &counters)
{
	const ScanWants &wants = progress.wants;
	const Arena arena = query_arena(reader.context);
	const packed::Graph &graph = copy.graph;
	proposals.way = GraphWay::kOtherSearch;
	if (!proposals.query.prepare(arena, graph, reader.handle->space, query.core.value, query.projection))
		return false;
	proposals.way = GraphWay::kChanged;
	proposals.removals = graph.state->removals;
	if (!proposals.walk.begin(arena, graph, &proposals.query))
		return false;
	proposals.source = copy.ref;
	proposals.nodes.init(arena, 0);
	proposals.rank = Max(wants.filter != nullptr ? wants.filter->expected_reach : wants.rows, kLeastRank);
	return run_round({proposals, reader, query, progress, found, counters}, copy, 0, 0);
}

/* The last round comes after the rank has reached the width that a beam on pages would have. */
bool propose_more(Proposals &proposals, IndexReader &reader, const PreparedQuery &query, ScanProgress &progress,
				  FoundRows &found, SearchCounters &counters)
{
	const SharedCopy *copy = find_copy(reader.index);
	/* A cursor may have waited through a VACUUM, which can remove every candidate that leads on. */
	if (copy == nullptr || copy->ref != proposals.source || !keep_up_with_replay(reader.index, *reader.handle, *copy) ||
		copy->graph.state->removals != proposals.removals) {
		proposals.way = GraphWay::kChanged;
		return false;
	}
	const uint32 widest = beam_width(query, progress, 1);
	proposals.last = proposals.rank >= widest;
	if (!proposals.last)
		proposals.rank = Min(next_rank(proposals, progress), widest);
	return run_round({proposals, reader, query, progress, found, counters}, *copy, proposals.walk.steps(),
					 proposals.walk.estimates());
}

} /* namespace vecext::hnsw */
