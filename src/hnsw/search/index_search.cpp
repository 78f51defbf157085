/*
 * index_search.cpp: see index_search.h, and sources.h for the life of a search and of a query.
 */
#include <algorithm>
#include <cmath>
#include <utility>

#include "hnsw/search/index_search.h"

extern "C" {
#include "access/xact.h"
}

#include "hnsw/recall/schedule.h"
#include "hnsw/search/copy_bounds.h"
#include "hnsw/search/cosine_query.h"
#include "hnsw/search/measure.h"
#include "pg/snapshot_age.h"
#include "types/vecquery.h"

namespace vecext::hnsw {

static_assert(kUnindexedNull == candidates::kNullRows && kUnindexedZeroNorm == candidates::kNanRows &&
			  kUnindexedHuge == candidates::kHugeRows);

namespace {

uint32 kind_of_query(const IndexSearch *search)
{
	/* Other queries are short beside the rows that are too long for an index. */
	constexpr float kMostNormSquaredOfQuery = kMostNormSquared / 16;
	if (search->given.value.isnull)
		return kUnindexedNull;
	if (search->reader.by_examples)
		return 0; /* any row has a score by any of them */
	const IndexFormat format = query_format(search->reader);
	const IndexedValue value = value_from_datum(format, search->given.value.value);
	const uint32 kind = unindexed_kind(format, value);
	return kind == 0 && float_norm_squared(format, value.value) > kMostNormSquaredOfQuery ? kUnindexedHuge : kind;
}

bool only_repels(const GraphQuery &query)
{
	return query.by_examples && !query.value.isnull &&
		   types::scorer_of(types::vecquery_from(query.value.value)).only_repels();
}

/* From a query that is not long itself: three quarters of the least norm of a huge row, or a little less. */
float huge_rows_from(const IndexReader &reader)
{
	const Metric metric = reader.handle->metric();
	if (reader.by_examples || (metric != Metric::kL2 && metric != Metric::kL1))
		return -kNoRange;
	return metric == Metric::kL2 ? kMostNormSquared / 2 : std::sqrt(kMostNormSquared) / 2;
}

bool measure_row(void *state, const RowId &row, float *distance)
{
	const candidates::Distance measured = distance_in_table(static_cast<IndexSearch *>(state), tid_of(row));
	if (measured.rank != candidates::DistanceRank::kNumber)
		return false;
	*distance = static_cast<float>(measured.value);
	return true;
}

} /* namespace */

IndexSearch *create_search(Relation index, candidates::Table *table, candidates::SearchStats *stats)
{
	auto *search = static_cast<IndexSearch *>(palloc0(sizeof(IndexSearch)));
	search->reader.context = AllocSetContextCreate(CurrentMemoryContext, "hnsw search", ALLOCSET_DEFAULT_SIZES);
	search->reader.handle_context =
		AllocSetContextCreate(CurrentMemoryContext, "hnsw search handle", ALLOCSET_DEFAULT_SIZES);
	search->reader.index = index;
	search->table = table;
	search->stats = stats;
	return search;
}

void destroy_search(IndexSearch *search)
{
	MemoryContextDelete(search->reader.context);
	MemoryContextDelete(search->reader.handle_context);
	pfree(search);
}

MemoryContext query_context(const IndexSearch *search)
{
	return search->reader.context;
}

void forget_query(IndexSearch *search)
{
	MemoryContextReset(search->reader.context);
	search->query.projection = nullptr;
	search->query.examples = nullptr;
}

void begin_query(IndexSearch *search, const GraphQuery &query)
{
	IndexReader &reader = search->reader;
	reader.ignore_killed = !TransactionStartedDuringRecovery();
	reader.by_examples = query.by_examples;
	reader.by_cosine = query.by_cosine;
	reader.is_exact = query.is_exact;
	search->given = query;
	search->meta = read_meta(reader.index);
	hold_handle(reader, search->meta);
	search->way = GraphWay::kOtherSearch;
	search->is_described = search->has_full_copy = search->is_counted = false;
	search->has_unpopular_answer = search->has_far_matches = false;
	search->stats_before = *search->stats;
	search->sample = {};
}

IndexFacts describe_index(IndexSearch *search)
{
	const IndexReader &reader = search->reader;
	const IndexHandle &handle = *reader.handle;
	const GraphQuery &query = search->given;
	const uint32 odd_query = kind_of_query(search);
	const bool served = !query.reads_all_rows && !query.value.isnull && copy_serves(reader);
	search->way = open_copy(reader.index, handle, served).way;
	search->has_full_copy = search->way == GraphWay::kCopy;
	search->is_described = true;
	return {
		.unindexed = search->meta.state.unindexed,
		.odd_query = odd_query,
		.huge_rows_from = huge_rows_from(reader),
		.has_copy = search->has_full_copy,
	};
}

ScanWants aim_search(IndexSearch *search, uint32 k, bool is_filtered)
{
	const IndexReader &reader = search->reader;
	if (const uint32 ef = search->given.probe.ef; ef > 0) {
		search->aim = {{}, {ef, search->given.probe.iteration, false}, ef, {}};
		return search->aim.wants;
	}
	if (!search->is_described) {
		const bool serves = scan_wants(reader.index).iteration == IterativeScan::kOff && copy_serves(reader);
		search->way = open_copy(reader.index, *reader.handle, serves).way;
	}
	search->curve = curve_kind_of(search->way);
	search->aim = aim_of_search(reader.index, search->meta, search->curve, k, is_filtered);
	/* Few edges lead to the farthest rows, so no walk reaches a target. */
	if (reader.is_exact || (search->aim.target.recall > 0 && only_repels(search->given)))
		search->aim.wants = {search->aim.wants.ef, IterativeScan::kOff, true};
	measure_for_search(reader.index, search->meta, search->curve, search->aim.target);
	return search->aim.wants;
}

double describe_recall(const IndexSearch *search, uint32 k)
{
	if (search->given.by_examples)
		return NAN;
	return expected_recall(search->reader.index, search->meta, search->curve, search->aim.wants, k);
}

void finish_batch(IndexSearch *search)
{
	pg::check_snapshot_age(search->reader.index, kMetaBlock, search->table->snapshot);
	search->ways |= 1U << static_cast<int>(search->way);
	if (std::exchange(search->is_counted, true) || search->given.probe.ef > 0)
		return;
	const candidates::SearchStats &now = *search->stats, &before = search->stats_before;
	const uint64 records = std::max(now.nodes_visited - before.nodes_visited, now.distances - before.distances);
	count_search(search->reader.index, search->meta, search->way, records, now.pending_rows - before.pending_rows);
}

const char *describe_reads(const IndexSearch *search)
{
	StringInfoData text;
	initStringInfo(&text);
	for (int i = 0; search->ways >> i != 0; i++)
		if (search->ways >> i & 1)
			appendStringInfo(&text, "%s%s", text.len > 0 ? "; " : "", graph_way_text(static_cast<GraphWay>(i)));
	return text.data;
}

bool orders_by_index_values(const IndexReader &reader)
{
	const RescoreFrom own = reader.handle->compact() ? RescoreFrom::kIndex : RescoreFrom::kNothing;
	return !reader.by_examples && rescore_from(reader) == own;
}

bool copy_serves(const IndexReader &reader)
{
	return reader.handle->format.exact_in_heap() ? !reader.by_examples : orders_by_index_values(reader);
}

/* No walk by examples uses the copy, so their queries have not asked for it. */
bool can_bound_in_copy(const IndexSearch *search)
{
	const IndexReader &reader = search->reader;
	if (!bounds_examples(reader))
		return search->has_full_copy;
	return open_copy(reader.index, *reader.handle, search->given.is_ordered).way == GraphWay::kCopy;
}

void raise_effort(IndexSearch *search, uint32 ef)
{
	ScanProgress &progress = search->progress;
	progress.least_ef = std::max(progress.least_ef, ef);
	progress.wants.ef = std::max(progress.wants.ef, ef);
}

void aim_at_pages(IndexSearch *search)
{
	if (aims_at_recall(*search) && std::exchange(search->curve, kPagesCurve) != kPagesCurve)
		raise_effort(search, follow_curve(search->reader.index, search->meta, kPagesCurve, search->progress.wants.k,
										  &search->aim));
}

void leave_copy(IndexSearch *search)
{
	if (search->way == GraphWay::kCopy || search->way == GraphWay::kLeanCopy)
		search->way = GraphWay::kOtherSearch;
}

void prepare_table_search(IndexSearch *search)
{
	leave_copy(search);
	prepare_distances(search->reader, search->query, search->given.value);
}

void prepare_source(IndexSearch *search)
{
	/* A cursor may have waited through the merge that gave the index its centre. */
	if (search->is_counted) {
		search->meta = read_meta(search->reader.index);
		hold_handle(search->reader, search->meta);
	}
	prepare_distances(search->reader, search->query, search->given.value);
	search->reader.graph.init(search->reader.index, search->reader.handle, search->reader.context);
	search->reader.graph.hide(search->given.probe.hidden);
	prepare_estimates(search->reader, search->query, search->meta);
}

void prepare_codes_of_nodes(IndexSearch *search, const MetaPage &meta)
{
	search->query.core.measure_row = meta.format.exact_in_heap() && search->table != nullptr ? measure_row : nullptr;
	search->query.core.table = search;
	prepare_node_codes(search->reader, search->query, meta);
}

void prepare_beam(IndexSearch *search, const MetaPage &meta, uint32 ef)
{
	search->layer.init(pg::context_arena(search->reader.context), ef, search->reader.handle->layouts[0]);
	search->layer.keep_discarded = false;
	prepare_codes_of_nodes(search, meta);
}

PendingScan *read_pending(IndexSearch *search, const IndexState &state, PendingEffort effort, uint32 best,
						  bool is_filtered)
{
	return collect_pending(search->reader.graph, state, search->query.core, search->query.projection,
						   {effort, best, is_filtered, search->reader.ignore_killed}, &search->pending_counters);
}

void publish_counters(IndexSearch *search, SearchCounters &counters)
{
	candidates::SearchStats &stats = *search->stats;
	stats.nodes_visited += counters.nodes_visited;
	stats.codes += counters.estimates;
	stats.distances += counters.exact_distances + search->pending_counters.exact_distances;
	stats.pending_rows += search->pending_counters.entries;
	counters = {};
	search->pending_counters = {};
}

} /* namespace vecext::hnsw */
