/*
 * recall_curves.cpp: see recall_curves.h.
 *
 * Each step doubles ef, and repeats only the queries that still miss a row. Where those would cost too much, it takes
 * a random part of them, and assumes that the misses of the others fall by the same factor.
 *
 * A beam that ends within one group of near copies is repeated with more care, so a wider one can find less. With such
 * groups, each of the first steps therefore runs all queries.
 */
#include <algorithm>

#include "hnsw/admin/recall_curves.h"

extern "C" {
#include "common/pg_prng.h"
#include "storage/lmgr.h"
#include "utils/timestamp.h"
}

#include "hnsw/admin/recall_run.h"
#include "hnsw/copy/build.h"
#include "hnsw/recall/aim.h"
#include "hnsw/recall/staleness.h"

namespace vecext::hnsw {

namespace {

constexpr uint32 kQueries = 1000, kQueriesWithoutScreen = 400;
/* The recall of a hundred rows varies less between queries than that of ten. */
constexpr uint32 kDeepQueries = 160;

/* Sums over queries. A query adds at most 1 to each. */
struct Misses {
	double rows, nearest;

	void add(const Misses &more, double weight)
	{
		*this = {rows + weight * more.rows, nearest + weight * more.nearest};
	}
};

/* Many copies of one vector are found at once. They must not hide the misses among the other rows, because a filter or
 * a deletion can take them all away. */
Misses misses_of(const pages::RecallHits &hits)
{
	const auto missed = [](uint32 found, uint32 wanted) { return 1 - static_cast<double>(found) / wanted; };
	const double rows =
		hits.wanted > 0 ? std::max(missed(hits.found, hits.wanted), missed(hits.found_distances, hits.wanted_distances))
						: 0;
	return {rows, hits.has_nearest ? 0.0 : 1.0};
}

struct OpenQuery {
	uint32 number;
	Misses misses;
	double weight = 1; /* the queries that it stands for */
	double priority = 0;

	double size() const { return misses.rows + misses.nearest / 4; }
};

/* Moves `count` queries to the front, and prefers those that miss much (Duffield, Lund and Thorup, "Priority sampling
 * for estimation of arbitrary subset sums", JACM 2007). */
void thin_out(std::span<OpenQuery> open, uint32 count, pg_prng_state *random)
{
	for (OpenQuery &query : open)
		query.priority = query.weight * query.size() / (1 - pg_prng_double(random));
	std::ranges::sort(open, std::greater(), &OpenQuery::priority);
	for (OpenQuery &query : open.first(count))
		query.weight = std::max(query.weight, open[count].priority / query.size());
}

struct SeriesOfRank {
	MissSeries rows, nearest;
};

/* A sample without a miss does not prove that there is none, so half a row counts as missed. Misses of the nearest
 * row are rarer, and lean towards the factor of all rows. */
Misses next_shares(const Misses &shares, const Misses &before, const Misses &now, uint32 k)
{
	const double half_row = 0.5 / k, factor = (now.rows + half_row) / (before.rows + half_row);
	return {shares.rows * factor, shares.nearest * (now.nearest + factor) / (before.nearest + 1)};
}

SeriesOfRank measure_rank(GraphRecallRun &run, uint32 k, uint32 queries, uint64 nodes)
{
	constexpr uint32 kEfOfAllQueries = 16000, kFewestQueries = 16, kMostEf = 6400, kLeastSteps = 3;
	constexpr uint32 kEfBeyondGroups = 160;
	constexpr uint64 kNodesPerEf = 8; /* beyond it, an exact search is faster */
	constexpr double kFewMisses = 0.004;
	const MissSeries empty = {static_cast<uint16>(k), {}};
	SeriesOfRank series = {empty, empty};
	pg_prng_state random;
	pg_prng_seed(&random, 1);
	Misses shares = {};
	auto *open = static_cast<OpenQuery *>(palloc(queries * sizeof(OpenQuery)));
	for (uint32 step = 0, count = 0; step < MissSeries::kMostSteps; step++) {
		run.ef = empty.ef_of_step(step);
		if (step == 0 || (run.hides_groups() && run.ef <= kEfBeyondGroups)) {
			shares = {1, 1};
			for (count = 0; count < queries; count++)
				open[count] = {count, shares};
		} else if (const uint32 most = std::max(kEfOfAllQueries / run.ef, kFewestQueries); count > most) {
			thin_out({open, std::exchange(count, most)}, most, &random);
		}
		if (count == 0 || run.ef > kMostEf || (step >= kLeastSteps && run.ef > nodes / kNodesPerEf) ||
			(run.ef > kMaxEfSearch && shares.rows < kFewMisses))
			break;
		Misses before = {}, now = {};
		for (OpenQuery &query : std::span(open, count)) {
			before.add(query.misses, query.weight);
			query.misses = misses_of(run.search(query.number, k));
			now.add(query.misses, query.weight);
		}
		shares = next_shares(shares, before, now, k);
		series.rows.append(run.corrected(shares.rows, k));
		series.nearest.append(run.corrected(shares.nearest, k));
		const auto is_done = [](const OpenQuery &query) { return query.size() == 0; };
		count = std::remove_if(open, open + count, is_done) - open;
	}
	return series;
}

/* A search for one row does the same as one for ten. */
RecallCurve measure_curve(GraphRecallRun &run, uint64 nodes)
{
	const uint32 count = run.queries().size();
	const SeriesOfRank usual = measure_rank(run, kMeasuredRanks[1], count, nodes);
	const SeriesOfRank deep = measure_rank(run, kMeasuredRanks[2], std::min(count, kDeepQueries), nodes);
	return {{usual.nearest, usual.rows, deep.rows}, {}};
}

/* A wide walk costs as much as comparing a query with some 100,000 rows. Without a screen, far fewer will do. */
void find_truth(GraphRecallRun &run, Relation index, uint64 nodes)
{
	constexpr uint64 kNodesWithCopy = 250000, kNodesOnPages = 1000000, kNodesWithoutScreen = 50000;
	const bool has_copy = current_curve_kind(index) == kCopyCurve;
	const uint64 fewest = has_copy ? kNodesWithCopy : run.can_screen() ? kNodesOnPages : kNodesWithoutScreen;
	if (nodes >= static_cast<uint64>(TEST_SETTING("nodes_for_wide_walks", fewest)))
		run.find_nearest_by_walks(has_copy ? kMaxEfSearch : kMaxEfSearch / 2);
	else
		run.find_nearest();
}

/* A curve of codes that have been replaced meanwhile is left out. */
void store_curve(Relation index, const MetaPage &at_start, CurveKind kind, const MeasuredCurve &measured)
{
	change_meta(index, false, [&](MetaPage &meta) {
		if (meta.state.centre_version != at_start.state.centre_version)
			return;
		if (meta.recall.version != kCurvesVersion)
			meta.recall = {meta.recall.removed_nodes, kCurvesVersion, {}};
		meta.recall.curves[kind] = measured;
	});
}

enum class Curves : uint8 { kAll, kStale };

/* The caller holds kMeasureLock. Returns what measure_curves() does. */
bool measure_locked(const pages::InspectedIndex &inspected, Curves curves, void (*give_way)())
{
	/* From a third on, the curves would be stale at once. */
	constexpr double kMostUncommitted = 0.25;
	Relation index = inspected.index;
	pages::set_for_call("hnsw.rescore", "auto");
	pages::set_for_call("hnsw.oversampling", "1");
	pages::set_for_call("hnsw.exact_search", "off");
	pages::set_for_call("hnsw.target_recall", "0");
	pages::set_for_call("hnsw.use_copy", "on");
	const MetaPage meta = read_meta(index);
	const auto is_wanted = [&](CurveKind kind) { return curves == Curves::kAll || is_curve_stale(index, meta, kind); };
	if (!is_wanted(kPagesCurve) && !is_wanted(current_curve_kind(index)))
		return true;
	MeasuredCurve measured = {GetCurrentTimestamp(), estimated_nodes(index, meta), meta.recall.removed_nodes, {}};
	const double uncommitted = share_of_uncommitted_nodes(inspected.heap, index);
	if (give_way != nullptr && uncommitted > kMostUncommitted)
		return false;
	measured.nodes -= static_cast<uint64>(uncommitted * static_cast<double>(measured.nodes));

	GraphRecallRun run(inspected, give_way);
	run.sample_rows(run.can_screen() ? kQueries : kQueriesWithoutScreen, kMeasuredRanks[1]);
	for (pages::RecallQuery &query : run.queries().first(std::min<size_t>(run.queries().size(), kDeepQueries)))
		query.k = kMeasuredRanks[2];
	const uint64 seen_nodes = std::min(measured.nodes, run.population());
	/* Too much caution costs a small table at most an exact search. */
	run.hide_sampled_rows(GraphRecallRun::FewGroups::kHideAll);
	find_truth(run, index, seen_nodes);

	if (is_wanted(kPagesCurve)) {
		pages::set_for_call("hnsw.use_copy", "off");
		measured.curve = measure_curve(run, seen_nodes);
		store_curve(index, meta, kPagesCurve, measured);
		pages::set_for_call("hnsw.use_copy", "on");
	}
	bool is_finished = !is_curve_stale(index, read_meta(index), kPagesCurve);
	if (const CurveKind kind = current_curve_kind(index); kind != kPagesCurve) {
		measured.curve = measure_curve(run, seen_nodes);
		if (current_curve_kind(index) == kind)
			store_curve(index, meta, kind, measured);
		else
			is_finished = false;
	}
	run.end();
	return is_finished;
}

} /* namespace */

CurveKind current_curve_kind(Relation index)
{
	const IndexHandle *handle = copy_handle(cached_handle(index, read_meta(index)), CurrentMemoryContext);
	return curve_kind_of(open_copy(index, *handle, true).way);
}

/* In the queue for the lock, a worker could not give way. */
bool measure_curves(const pages::InspectedIndex &inspected, void (*give_way)())
{
	constexpr long kNapMilliseconds = 100;
	Assert(give_way != nullptr);
	while (!ConditionalLockPage(inspected.index, kMeasureLock, ExclusiveLock)) {
		give_way();
		nap(kNapMilliseconds);
	}
	const bool is_finished = measure_locked(inspected, Curves::kStale, give_way);
	UnlockPage(inspected.index, kMeasureLock, ExclusiveLock);
	return is_finished;
}

void measure_curves_by_hand(const pages::InspectedIndex &inspected)
{
	const bool is_first = ConditionalLockPage(inspected.index, kMeasureLock, ExclusiveLock);
	if (!is_first)
		LockPage(inspected.index, kMeasureLock, ExclusiveLock);
	measure_locked(inspected, is_first ? Curves::kAll : Curves::kStale, nullptr);
	UnlockPage(inspected.index, kMeasureLock, ExclusiveLock);
}

} /* namespace vecext::hnsw */
