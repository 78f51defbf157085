/*
 * scan.cpp: an index scan: ORDER BY column <op> query.
 *
 * The first call of a (re)scan searches (hnsw/search/sources.h); rows come out in the
 * order of their exact distances. No lock and no pin is kept between calls.
 */
#include "hnsw/scan.h"

#include "hnsw/access_method.h"

extern "C" {
#include "access/relscan.h"
#include "utils/snapmgr.h"
}

#include "candidates/index_scan.h"
#include "hnsw/search/sources.h"

namespace vecext::hnsw {

namespace {

struct HnswScan {
	candidates::OrderedScan rows;
	IndexSearch *search = nullptr;
	RecallProbe probe;
};

HnswScan *state_of(IndexScanDesc scan)
{
	return static_cast<HnswScan *>(scan->opaque);
}

void begin_search(IndexScanDesc scan, HnswScan *state)
{
	MemoryContext caller = MemoryContextSwitchTo(query_context(state->search));
	begin_query(state->search, {.value = state->rows.begin(scan),
								.by_examples = scan->orderByData->sk_strategy == kExamplesStrategy,
								.probe = state->probe});
	ScanRequest request = {aim_search(state->search, state->rows.k, false), state->rows.k};
	request.ef = Max(request.ef, request.k);
	const bool is_relaxed = request.iteration == IterativeScan::kRelaxed;
	state->rows.read_from(open_graph_scan(state->search, request),
						  is_relaxed ? candidates::LateRows::kKeep : candidates::LateRows::kDrop);
	finish_batch(state->search);
	MemoryContextSwitchTo(caller);
}

} /* namespace */

IndexScanDesc hnsw_begin_scan(Relation index, int nkeys, int norderbys)
{
	IndexScanDesc scan = RelationGetIndexScan(index, nkeys, norderbys);
	auto *state = candidates::create<HnswScan>();
	state->search = create_search(index, &state->rows, &state->rows.stats);
	scan->opaque = state;
	return scan;
}

void expect_rows(IndexScanDesc scan, uint32 rows, const RecallProbe &probe)
{
	state_of(scan)->probe = probe;
	state_of(scan)->rows.k = rows;
}

void hnsw_rescan(IndexScanDesc scan, ScanKey keys, int nkeys, ScanKey orderbys, int norderbys)
{
	HnswScan *state = state_of(scan);
	/* A row's place in the table may have another row by the time that it is returned,
	 * which only MVCC snapshots are sure not to see. */
	if (!IsMVCCSnapshot(scan->xs_snapshot))
		elog(ERROR, "non-MVCC snapshots are not supported with hnsw");
	if (keys != nullptr && scan->numberOfKeys > 0)
		memmove(scan->keyData, keys, scan->numberOfKeys * sizeof(ScanKeyData));
	if (orderbys != nullptr && scan->numberOfOrderBys > 0)
		memmove(scan->orderByData, orderbys, scan->numberOfOrderBys * sizeof(ScanKeyData));
	forget_query(state->search);
	state->rows.rescan();
}

bool hnsw_get_tuple(IndexScanDesc scan, ScanDirection direction)
{
	HnswScan *state = state_of(scan);
	Assert(ScanDirectionIsForward(direction));
	if (scan->orderByData == nullptr || scan->numberOfOrderBys == 0)
		elog(ERROR, "cannot scan hnsw index without order");
	if (!state->rows.has_begun())
		begin_search(scan, state);
	return state->rows.next();
}

void hnsw_end_scan(IndexScanDesc scan)
{
	HnswScan *state = state_of(scan);
	state->rows.end();
	destroy_search(state->search);
	pfree(state);
	scan->opaque = nullptr;
}

} /* namespace vecext::hnsw */
