/*
 * scan.cpp: see scan.h.
 *
 * The scan measures rows itself. The executor could reorder them (xs_recheckorderby), but it would
 * copy each row, and compute distances of rows that the filter excludes, which can fail.
 */
#include "inverted/search/scan.h"

#include "inverted/search/cost.h"
#include "inverted/search/max_sim_scan.h"
#include "inverted/search/nearest_rows.h"
#include "pages/heap_values.h"
#include "pg/snapshot_age.h"

extern "C" {
#include "pgstat.h"
}

namespace vecext::inverted {

namespace {

struct OrderedScan {
	pages::HeapValues *table; /* null until the first search */
	uint32 expected_rows;     /* 0: unknown */
	MemoryContext context;    /* of the rest, until the next rescan */
	MaxSimScan *max_sim;      /* of multivectors, in place of all that follows */
	CandidateStream *stream;  /* null until a row is asked for */
	NearestRows nearest;
	bool has_unchecked;
	Candidate unchecked; /* returned last, and not known to be visible */
};

IndexScanDesc begin_ordered_scan(Relation index, int nkeys, int norderbys)
{
	IndexScanDesc scan = RelationGetIndexScan(index, nkeys, norderbys);
	auto *state = static_cast<OrderedScan *>(palloc0(sizeof(OrderedScan)));
	state->context = AllocSetContextCreate(CurrentMemoryContext, "inverted scan", ALLOCSET_DEFAULT_SIZES);
	scan->opaque = state;
	return scan;
}

void restart_ordered_scan(IndexScanDesc scan, ScanKey, int, ScanKey orderbys, int)
{
	auto *state = static_cast<OrderedScan *>(scan->opaque);
	if (orderbys != nullptr && scan->numberOfOrderBys > 0)
		memmove(scan->orderByData, orderbys, scan->numberOfOrderBys * sizeof(ScanKeyData));
	MemoryContextReset(state->context);
	state->max_sim = nullptr;
	state->stream = nullptr;
	state->has_unchecked = false;
}

void open_stream(IndexScanDesc scan, OrderedScan *state)
{
	const NullableDatum query = {scan->orderByData->sk_argument, (scan->orderByData->sk_flags & SK_ISNULL) != 0};
	state->stream = CandidateStream::open(scan->indexRelation, scan->xs_snapshot, query);
	state->stream->start({});
	state->nearest.init(state->context);
}

void open_candidates(IndexScanDesc scan, OrderedScan *state)
{
	if (scan->numberOfOrderBys != 1)
		elog(ERROR, "cannot scan inverted index without exactly one order");
	pgstat_count_index_scan(scan->indexRelation);
	pg::count_index_search(scan);
	MemoryContext caller = MemoryContextSwitchTo(GetMemoryChunkContext(state));
	if (state->table == nullptr)
		state->table = pages::open_heap_values(scan->heapRelation, scan->indexRelation, scan->xs_snapshot);
	MemoryContextSwitchTo(state->context);
	if (opclass_traits(scan->indexRelation).kind == ValueKind::kMultivector)
		state->max_sim = MaxSimScan::open(scan, state->table, state->expected_rows);
	else
		open_stream(scan, state);
	MemoryContextSwitchTo(caller);
}

/* A row of other dimensions comes first. If it passes the filter, the operator raises its error. */
Distance distance_to_query(const OrderedScan &state, Datum datum)
{
	MemoryContext caller = MemoryContextSwitchTo(pages::heap_value_context(state.table));
	const Comparison comparison = state.stream->query().measure(datum);
	MemoryContextSwitchTo(caller);
	return {comparison.distance};
}

/* An invisible row is returned at once. The executor skips it, and tells whether it is dead to everyone. */
bool next_in_order(OrderedScan *state, ItemPointerData *tid)
{
	while (state->nearest.needs_candidate(*state->stream)) {
		CHECK_FOR_INTERRUPTS();
		const Candidate candidate = state->stream->take();
		*tid = tid_of(candidate.row);
		Datum value = 0;
		if (candidate.is_exact || !pages::fetch_heap_value(state->table, *tid, &value)) {
			state->unchecked = candidate;
			state->has_unchecked = true;
			return true;
		}
		state->nearest.add({distance_to_query(*state, value), *tid});
	}
	if (state->nearest.empty())
		return false;
	*tid = state->nearest.pop().tid;
	return true;
}

bool get_ordered_tuple(IndexScanDesc scan, ScanDirection)
{
	auto *state = static_cast<OrderedScan *>(scan->opaque);
	if (state->stream == nullptr && state->max_sim == nullptr)
		open_candidates(scan, state);
	else if (ItemPointerIsValid(&scan->xs_heaptid))
		pg::check_snapshot_age(scan->heapRelation, ItemPointerGetBlockNumber(&scan->xs_heaptid), scan->xs_snapshot);
	if (state->has_unchecked && scan->kill_prior_tuple)
		kill_candidate(scan->indexRelation, state->unchecked);
	state->has_unchecked = false;
	scan->xs_recheck = scan->xs_recheckorderby = false;
	ItemPointerSetInvalid(&scan->xs_heaptid);
	if (state->max_sim != nullptr)
		return state->max_sim->next(&scan->xs_heaptid);
	return next_in_order(state, &scan->xs_heaptid);
}

void end_ordered_scan(IndexScanDesc scan)
{
	auto *state = static_cast<OrderedScan *>(scan->opaque);
	if (state->table != nullptr)
		pages::close_heap_values(state->table);
	MemoryContextDelete(state->context);
	pfree(state);
}

} /* namespace */

void expect_rows(IndexScanDesc scan, uint32 rows)
{
	static_cast<OrderedScan *>(scan->opaque)->expected_rows = rows;
}

void set_scan_callbacks(IndexAmRoutine *routine)
{
	routine->amcostestimate = inverted_cost_estimate;
	routine->ambeginscan = begin_ordered_scan;
	routine->amrescan = restart_ordered_scan;
	routine->amgettuple = get_ordered_tuple;
	routine->amendscan = end_ordered_scan;
}

} /* namespace vecext::inverted */
