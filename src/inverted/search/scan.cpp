/*
 * scan.cpp: see scan.h.
 *
 * The scan measures rows itself. The executor could reorder them (xs_recheckorderby), but it would
 * copy each row, and compute distances of rows that the filter excludes, which can fail.
 */
#include <algorithm>
#include <new>

#include "inverted/search/scan.h"

#include "inverted/search/cost.h"
#include "inverted/search/max_sim_scan.h"
#include "inverted/search/nearest_rows.h"
#include "inverted/search/retry.h"
#include "pages/heap_values.h"
#include "pg/snapshot_age.h"

extern "C" {
#include "pgstat.h"
}

namespace vecext::inverted {

namespace {

struct InvertedScan {
	pages::HeapValues *table; /* null until the first search */
	uint32 expected_rows;     /* 0: unknown */
	MemoryContext context;    /* of the rest, until the next rescan */
	MaxSimScan *max_sim;      /* of multivectors, in place of all that follows */
	CandidateStream *stream;  /* null until a row is asked for */
	NearestRows nearest;
	bool has_unchecked;
	Candidate unchecked;   /* returned last, and not known to be visible */
	MatchingRows *matches; /* of a scan without an order, in place of the stream */
	uint32 next_match;
};

IndexScanDesc begin_inverted_scan(Relation index, int nkeys, int norderbys)
{
	IndexScanDesc scan = RelationGetIndexScan(index, nkeys, norderbys);
	auto *state = static_cast<InvertedScan *>(palloc0(sizeof(InvertedScan)));
	state->context = AllocSetContextCreate(CurrentMemoryContext, "inverted scan", ALLOCSET_DEFAULT_SIZES);
	scan->opaque = state;
	return scan;
}

void restart_inverted_scan(IndexScanDesc scan, ScanKey keys, int, ScanKey orderbys, int)
{
	auto *state = static_cast<InvertedScan *>(scan->opaque);
	if (orderbys != nullptr && scan->numberOfOrderBys > 0)
		memmove(scan->orderByData, orderbys, scan->numberOfOrderBys * sizeof(ScanKeyData));
	if (keys != nullptr && scan->numberOfKeys > 0)
		memmove(scan->keyData, keys, scan->numberOfKeys * sizeof(ScanKeyData));
	MemoryContextReset(state->context);
	state->matches = nullptr;
	state->next_match = 0;
	state->max_sim = nullptr;
	state->stream = nullptr;
	state->has_unchecked = false;
}

bool has_null_key(IndexScanDesc scan)
{
	return std::any_of(scan->keyData, scan->keyData + scan->numberOfKeys,
					   [](const ScanKeyData &key) { return (key.sk_flags & SK_ISNULL) != 0; });
}

/* A partial index may be scanned without any key. */
const postings::Condition *condition_of_key(IndexScanDesc scan, int key)
{
	return key < scan->numberOfKeys ? overlap_condition(scan->indexRelation, scan->keyData[key].sk_argument) : nullptr;
}

void note_search(IndexScanDesc scan)
{
	check_search_snapshot(scan->xs_snapshot);
	pgstat_count_index_scan(scan->indexRelation);
	pg::count_index_search(scan);
}

/* Two keys may be met by different elements of an array, so they are joined by rows. */
MatchingRows *rows_of_keys(IndexScanDesc scan)
{
	auto *rows = new (palloc(sizeof(MatchingRows))) MatchingRows;
	rows->collect(scan->indexRelation, condition_of_key(scan, 0));
	for (int key = 1; key < scan->numberOfKeys && rows->size() > 0; key++) {
		MatchingRows others;
		others.collect(scan->indexRelation, condition_of_key(scan, key));
		rows->intersect(others);
	}
	return rows;
}

int64 add_rows_of_keys(IndexScanDesc scan, TIDBitmap *bitmap)
{
	if (scan->numberOfKeys <= 1)
		return add_matching_rows(scan->indexRelation, condition_of_key(scan, 0), bitmap);
	const MatchingRows &rows = *rows_of_keys(scan);
	for (uint32 i = 0; i < rows.size(); i++) {
		CHECK_FOR_INTERRUPTS();
		ItemPointerData tid = tid_of(rows.row(i));
		tbm_add_tuples(bitmap, &tid, 1, !rows.is_certain(i));
	}
	return rows.size();
}

int64 get_matching_bitmap(IndexScanDesc scan, TIDBitmap *bitmap)
{
	if (has_null_key(scan))
		return 0;
	note_search(scan);
	MemoryContext caller = MemoryContextSwitchTo(static_cast<InvertedScan *>(scan->opaque)->context);
	const int64 rows = add_rows_of_keys(scan, bitmap);
	MemoryContextReset(MemoryContextSwitchTo(caller));
	pg::check_snapshot_age(scan->indexRelation, kMetaBlock, scan->xs_snapshot);
	return rows;
}

bool get_matching_tuple(IndexScanDesc scan, InvertedScan *state)
{
	if (state->matches == nullptr) {
		note_search(scan);
		MemoryContext caller = MemoryContextSwitchTo(state->context);
		state->matches = rows_of_keys(scan);
		MemoryContextSwitchTo(caller);
		pg::check_snapshot_age(scan->indexRelation, kMetaBlock, scan->xs_snapshot);
	} else if (state->next_match > 0) {
		pg::check_snapshot_age(scan->heapRelation, state->matches->row(state->next_match - 1).block, scan->xs_snapshot);
	}
	if (state->next_match == state->matches->size())
		return false;
	scan->xs_heaptid = tid_of(state->matches->row(state->next_match));
	scan->xs_recheck = !state->matches->is_certain(state->next_match++);
	return true;
}

void open_stream(IndexScanDesc scan, InvertedScan *state)
{
	const NullableDatum query = {scan->orderByData->sk_argument, (scan->orderByData->sk_flags & SK_ISNULL) != 0};
	state->stream = CandidateStream::open(scan->indexRelation, scan->xs_snapshot, query,
										  scan->numberOfKeys > 0 ? &scan->keyData->sk_argument : nullptr);
	state->stream->start({});
	state->nearest.init(state->context);
}

void open_candidates(IndexScanDesc scan, InvertedScan *state)
{
	if (scan->numberOfOrderBys != 1)
		elog(ERROR, "cannot scan inverted index without exactly one order");
	note_search(scan);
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
Distance distance_to_query(const InvertedScan &state, Datum datum)
{
	MemoryContext caller = MemoryContextSwitchTo(pages::heap_value_context(state.table));
	const Comparison comparison = state.stream->query().measure(datum);
	MemoryContextSwitchTo(caller);
	return {comparison.distance};
}

/* An invisible row is returned at once. The executor skips it, and tells whether it is dead to everyone. */
bool next_in_order(InvertedScan *state, ItemPointerData *tid)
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

bool get_inverted_tuple(IndexScanDesc scan, ScanDirection)
{
	auto *state = static_cast<InvertedScan *>(scan->opaque);
	if (has_null_key(scan))
		return false;
	if (scan->numberOfOrderBys == 0)
		return get_matching_tuple(scan, state);
	if (state->stream == nullptr && state->max_sim == nullptr)
		open_candidates(scan, state);
	else if (ItemPointerIsValid(&scan->xs_heaptid))
		pg::check_snapshot_age(scan->heapRelation, ItemPointerGetBlockNumber(&scan->xs_heaptid), scan->xs_snapshot);
	if (state->has_unchecked && scan->kill_prior_tuple)
		kill_candidate(scan->indexRelation, state->unchecked);
	state->has_unchecked = false;
	scan->xs_recheck = scan->numberOfKeys > 0;
	scan->xs_recheckorderby = false;
	ItemPointerSetInvalid(&scan->xs_heaptid);
	if (state->max_sim != nullptr)
		return state->max_sim->next(&scan->xs_heaptid);
	return next_in_order(state, &scan->xs_heaptid);
}

void end_inverted_scan(IndexScanDesc scan)
{
	auto *state = static_cast<InvertedScan *>(scan->opaque);
	if (state->table != nullptr)
		pages::close_heap_values(state->table);
	MemoryContextDelete(state->context);
	pfree(state);
}

} /* namespace */

void expect_rows(IndexScanDesc scan, uint32 rows)
{
	static_cast<InvertedScan *>(scan->opaque)->expected_rows = rows;
}

void set_scan_callbacks(IndexAmRoutine *routine)
{
	routine->amcostestimate = inverted_cost_estimate;
	routine->ambeginscan = begin_inverted_scan;
	routine->amrescan = restart_inverted_scan;
	routine->amgettuple = get_inverted_tuple;
	routine->amgetbitmap = get_matching_bitmap;
	routine->amendscan = end_inverted_scan;
}

} /* namespace vecext::inverted */
