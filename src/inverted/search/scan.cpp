/*
 * scan.cpp: see scan.h.
 */
#include <algorithm>
#include <new>

#include "inverted/search/scan.h"

#include "candidates/index_scan.h"
#include "inverted/search/cost.h"
#include "inverted/search/postings_source.h"
#include "inverted/search/retry.h"
#include "inverted/search/shortlist_search.h"
#include "pg/snapshot_age.h"

extern "C" {
#include "pgstat.h"
}

namespace vecext::inverted {

namespace {

struct InvertedScan {
	candidates::OrderedScan ordered;
	MemoryContext context = nullptr; /* of one query */
	MatchingRows *matches = nullptr; /* of a scan without an order */
	uint32 next_match = 0;
};

IndexScanDesc begin_inverted_scan(Relation index, int nkeys, int norderbys)
{
	IndexScanDesc scan = RelationGetIndexScan(index, nkeys, norderbys);
	auto *state = candidates::create<InvertedScan>();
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
	state->ordered.rescan();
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

candidates::CandidateSource *open_source(IndexScanDesc scan, candidates::OrderedScan &table)
{
	if (scan->numberOfOrderBys != 1)
		elog(ERROR, "cannot scan inverted index without exactly one order");
	Relation index = scan->indexRelation;
	const NullableDatum query = table.begin(scan);
	if (has_codes(opclass_traits(index).kind)) {
		ShortlistOptions options = {table.k > 0 ? table.k : kUsualShortlistRows};
		if (scan->orderByData->sk_strategy == kExamplesStrategy)
			options.by_examples = scan->orderByData->sk_func.fn_oid;
		return ShortlistSearch::open(index, query, options, table, table.stats);
	}
	const Datum *operand = scan->numberOfKeys > 0 ? &scan->keyData->sk_argument : nullptr;
	CandidateStream *stream = CandidateStream::open(index, table.snapshot, query, operand, table.stats);
	stream->start({});
	return candidates::create<PostingsSource>(*stream, table, 1U, false);
}

bool get_inverted_tuple(IndexScanDesc scan, ScanDirection)
{
	auto *state = static_cast<InvertedScan *>(scan->opaque);
	if (has_null_key(scan))
		return false;
	if (scan->numberOfOrderBys == 0)
		return get_matching_tuple(scan, state);
	if (!state->ordered.has_begun()) {
		MemoryContext caller = MemoryContextSwitchTo(state->context);
		state->ordered.read_from(open_source(scan, state->ordered), candidates::LateRows::kDrop);
		MemoryContextSwitchTo(caller);
	}
	return state->ordered.next();
}

void end_inverted_scan(IndexScanDesc scan)
{
	auto *state = static_cast<InvertedScan *>(scan->opaque);
	state->ordered.end();
	MemoryContextDelete(state->context);
	pfree(state);
}

} /* namespace */

void expect_rows(IndexScanDesc scan, uint32 rows, std::span<const ItemPointerData> left_out)
{
	candidates::OrderedScan &ordered = static_cast<InvertedScan *>(scan->opaque)->ordered;
	ordered.k = rows;
	ordered.left_out = left_out;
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
