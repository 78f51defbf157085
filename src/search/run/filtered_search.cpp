/*
 * filtered_search.cpp: see filtered_search.h. Here are batches, and the order in which
 * their rows are returned.
 */
#include <algorithm>
#include <cmath>
#include <limits>

#include "search/run/filtered_search.h"

extern "C" {
#include "access/xact.h"
#include "pgstat.h"
#include "storage/predicate.h"
#include "utils/memutils.h"
}

#include "search/run/index_scan.h"
#include "search/run/range_share.h"
#include "search/run/strategy_choice.h"
#include "search/run/strategy_run.h"
#include "search/run/unindexed_rows.h"
#include "pg/snapshot_age.h"

namespace vecext::pg {

namespace {

/* ---- ranges ---- */

/* The distance that the bound of the range stands for, as SQL has it. */
double bounding_distance(const FilteredSearch *search)
{
	return (search->bound - search->spec.offset) / search->spec.scale;
}

void set_range(FilteredSearch *search)
{
	search->range = std::numeric_limits<float>::infinity();
	if (!search->spec.ranged)
		return;
	/* Comparisons with NaN, which PostgreSQL sorts above all numbers. */
	if (std::isnan(search->bound) || search->odd_query != 0)
		search->inexact = true;
	else
		search->range = graph_distance(search->index->handle->metric(), bounding_distance(search));
	if (search->huge_rows && !(search->range < no_huge_rows_below(search->index->handle->metric())))
		search->inexact = true;
}

/* No row passes a comparison with NULL. */
bool passes_none(const FilteredSearch *search)
{
	return search->spec.ranged && (search->bound_is_null || search->query_is_null);
}

/* ---- batches ---- */

double records_per_visit(const NodeLayout &layout)
{
	constexpr double kFreshNeighbours = 0.25; /* not met before, in a walk of 160 steps or more */
	return layout.coded() ? 1 : std::max(2.0, layout.slots * kFreshNeighbours);
}

double value_bytes(const IndexHandle *handle)
{
	constexpr double kSparseBytes = 1000;
	return handle->element() == ElementType::kSparse ? kSparseBytes : handle->value_bytes(nullptr);
}

void look_at_costs(FilteredSearch *search)
{
	const IndexHandle *handle = search->index->handle;
	search->heap_pages = std::max<double>(RelationGetNumberOfBlocks(search->heap), 1);
	search->costs =
		search_costs(value_bytes(handle), records_per_visit(handle->layouts[0]), search->estimates.operators);
}

/* The graph's distances are rounded otherwise than the operator's, and a query of zero norm has none. */
void choose_measure(FilteredSearch *search)
{
	const bool exact_order = search->spec.all_rows || (search->odd_query == kUnindexedZeroNorm && search->inexact);
	if (search->begun || !search->spec.ordered || !exact_order)
		return;
	search->by_operator = static_cast<FmgrInfo *>(MemoryContextAlloc(search->kept_context, sizeof(FmgrInfo)));
	fmgr_info_cxt(search->spec.function, search->by_operator, search->kept_context);
}

/* The order of a batch's rows. Where none is asked for and the table was read, each page is read
 * only once more. */
auto comes_later(const FilteredSearch *search)
{
	const bool by_page = !search->spec.ordered && is_exact(search->strategy);
	return [by_page](const FilteredRow &a, const FilteredRow &b) {
		return by_page ? row_key(a.row) > row_key(b.row) : is_farther(a, b);
	};
}

void run_strategies(FilteredSearch *search, const MetaPage &meta)
{
	search->strategy = choose_strategy(search);
	while (!run_strategy(search, meta))
		search->strategy = next_strategy(search);
	std::make_heap(search->rows.begin(), search->rows.end(), comes_later(search));
}

void search_batch(FilteredSearch *search)
{
	IndexSearch *index = search->index;
	reset_search(index);
	index->ignore_killed = !TransactionStartedDuringRecovery();
	MemoryContext caller = MemoryContextSwitchTo(index->context);
	const MetaPage meta = read_meta(index->index);
	hold_handle(index, meta);
	look_for_unindexed(search, meta);
	look_at_costs(search);
	search->rows.init(context_arena(index->context), 64);
	set_range(search);
	choose_measure(search);
	search->retries = 0;
	search->matched_node_count = 0;
	search->steer = false;
	search->sample.nodes = search->sample.matches = 0;
	pg_prng_seed(&search->sample.random, search->counters.searches); /* the same in every run */
	std::sort(search->returned.begin(), search->returned.end());
	search->returned_before = search->returned.size();
	search->counters.ef = search->ef;
	search->complete = passes_none(search);
	if (!search->complete)
		run_strategies(search, meta);
	check_snapshot_age(index->index, kMetaBlock, search->snapshot);
	search->left = search->complete ? search->rows.size() : search->sought;
	search->counters.batches++;
	ExecClearTuple(search->probe);
	reset_row_reader(search->reader);
	MemoryContextSwitchTo(caller);
}

void first_batch(FilteredSearch *search)
{
	search->probing = scan_wants(search->index->index);
	const double unknown = search->spec.ranged ? kMaxSought : hnsw_ef_search;
	double limit = search->estimates.limit > 0 ? search->estimates.limit : unknown;
	if (reads_on_demand(search))
		limit = std::min(limit, std::max<double>(search->estimates.read, hnsw_ef_search));
	set_effort(search, static_cast<uint32>(std::clamp<double>(limit, 1, kMaxSought)));
	pgstat_count_index_scan(search->index->index);
	PredicateLockRelation(search->index->index, search->snapshot);
	search->counters.searches++;
	search_batch(search);
}

void next_batch(FilteredSearch *search)
{
	/* A smaller search would cost little less, and miss more. */
	constexpr uint32 kGrowth = 4, kLeast = 100;
	set_effort(search, std::clamp(search->sought, kLeast / kGrowth, kMaxSought / kGrowth) * kGrowth);
	search_batch(search);
}

/* ---- rows returned ---- */

bool was_returned(const FilteredSearch *search, const ItemPointerData &tid)
{
	const uint64 *first = search->returned.begin();
	return std::binary_search(first, first + search->returned_before, row_key(row_of(tid)));
}

void note_returned(FilteredSearch *search, const TupleTableSlot *slot, DistanceRank rank, double distance)
{
	search->returned.push_back(row_key(row_of(slot->tts_tid)));
	search->current = {distance, row_of(slot->tts_tid), rank};
}

/* The next row of the batch. A row that a later batch finds nearer than what was
 * returned already comes too late for the order, if there is one. */
bool next_of_batch(FilteredSearch *search, TupleTableSlot *slot)
{
	const bool strict = keeps_strict_order(search);
	while (search->left > 0 && !search->rows.empty()) {
		CHECK_FOR_INTERRUPTS();
		std::pop_heap(search->rows.begin(), search->rows.end(), comes_later(search));
		const FilteredRow row = search->rows.back();
		search->rows.pop_back();
		search->left--;
		const bool too_near = row.rank == DistanceRank::kNumber && row.distance < search->last_distance;
		if ((strict && too_near) || !read_version(search->reader, row.row, search->snapshot, slot) ||
			was_returned(search, slot->tts_tid))
			continue;
		note_returned(search, slot, row.rank, row.distance);
		return true;
	}
	return false;
}

/* The next row of a search that goes on. */
bool next_of_stream(FilteredSearch *search, TupleTableSlot *slot)
{
	IndexSearch *index = search->index;
	MemoryContext caller = MemoryContextSwitchTo(index->context);
	const FoundRow *found;
	do {
		CHECK_FOR_INTERRUPTS();
		if (search->announced == 0)
			search->announced = announce_found(search);
		found = next_found(index);
		search->announced -= search->announced > 0;
	} while (found != nullptr && !fetch_found(search, *found, slot));
	MemoryContextSwitchTo(caller);
	if (found == nullptr)
		return false;
	index->last_distance = found->distance;
	note_returned(search, slot, DistanceRank::kNumber, found->distance);
	return true;
}

void end_stream(FilteredSearch *search)
{
	if (search->streams)
		reset_row_reader(search->reader);
	count_stream(search);
	search->streams = false;
}

} /* namespace */

void count_stream(FilteredSearch *search)
{
	if (search->streams)
		count_scan(search);
}

void forget_query(FilteredSearch *search)
{
	MemoryContextReset(search->kept_context);
	end_stream(search);
	reset_search(search->index);
	search->begun = false;
}

void restart_search(FilteredSearch *search, Datum query, bool is_null)
{
	search->query = query;
	search->query_is_null = is_null;
	search->returned.init(context_arena(search->kept_context), 64);
	search->returned_before = 0;
	search->last_distance = -std::numeric_limits<double>::infinity();
	search->by_operator = nullptr;
	search->near_share = 0;
}

void set_bound(FilteredSearch *search, double bound, bool is_null)
{
	search->bound = bound;
	search->bound_is_null = is_null;
}

void forget_members(FilteredSearch *search)
{
	search->members = nullptr;
	MemoryContextReset(search->member_context);
}

bool next_filtered_row(FilteredSearch *search, TupleTableSlot *slot)
{
	if (!search->begun) {
		first_batch(search);
		search->begun = true;
	}
	if (search->streams) {
		if (next_of_stream(search, slot))
			return true;
		end_stream(search);
	}
	while (!next_of_batch(search, slot)) {
		if (search->complete)
			return false;
		next_batch(search);
	}
	return true;
}

void hold_order(FilteredSearch *search)
{
	if (search->current.rank == DistanceRank::kNumber)
		search->last_distance = search->current.distance;
}

/* The graph and the operators measure with the same kernels, the graph in float and,
 * for the Euclidean distance, before the root is taken. Its cosine has another form
 * than the operator's. Where rows are found by codes, those after the ones sought
 * have estimates; narrowed vectors are not the rows' own. */
bool distance_of_returned(const FilteredSearch *search, double *distance)
{
	if (search->by_operator != nullptr) {
		*distance = search->current.distance;
		return search->current.rank == DistanceRank::kNumber;
	}
	const IndexHandle *handle = search->index->handle;
	const bool dense = handle->element() == ElementType::kFloat32 || handle->element() == ElementType::kFloat16;
	const Metric metric = handle->metric();
	if (!dense || metric == Metric::kCosine || search->index->by_examples || handle->format.narrowed() ||
		search->index->rescore != RescoreFrom::kNothing || search->query_is_null ||
		search->current.rank != DistanceRank::kNumber || !std::isfinite(search->current.distance))
		return false;
	const double measured = search->current.distance;
	*distance = metric == Metric::kL2 ? std::sqrt(measured) : measured;
	return true;
}

const char *strategy_name(Strategy strategy)
{
	switch (strategy) {
	case Strategy::kGraph:
		return "graph";
	case Strategy::kLazy:
		return "graph, filter evaluated on rows met";
	case Strategy::kSteered:
		return "graph, steered by bitmap";
	case Strategy::kAmong:
		return "graph, among matching rows";
	case Strategy::kExact:
		return "exact over bitmap";
	case Strategy::kTable:
		return "exact over table";
	}
	pg_unreachable();
}

} /* namespace vecext::pg */
