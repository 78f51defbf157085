/*
 * table_probes.cpp: see table_probes.h.
 */
#include "search/run/table_probes.h"

extern "C" {
#include "executor/executor.h"
}

#include "search/run/btree_members.h"
#include "search/run/node_sample.h"
#include "search/run/range_share.h"

namespace vecext::search {

namespace {

MemberRows *read_bitmap_members(PlanState *source, MemoryContext context)
{
	Node *result = MultiExecProcNode(source);
	if (result == nullptr || !IsA(result, TIDBitmap))
		elog(ERROR, "unrecognized result from subplan");
	auto *rows = reinterpret_cast<TIDBitmap *>(result);
	MemoryContext caller = MemoryContextSwitchTo(context);
	MemberRows *members = collect_members(rows);
	MemoryContextSwitchTo(caller);
	tbm_free(rows);
	return members;
}

} /* namespace */

void fill_bitmap(PlanBitmap &bitmap)
{
	/* As the executor runs its nodes: what a scan keeps for its next run must last. */
	MemoryContext caller = MemoryContextSwitchTo(bitmap.source->state->es_query_cxt);
	bitmap.members = is_small_btree_scan(bitmap.source)
						 ? read_btree_members(bitmap.source, bitmap.table, bitmap.context)
						 : read_bitmap_members(bitmap.source, bitmap.context);
	MemoryContextSwitchTo(caller);
}

double TableProbes::make_bitmap()
{
	fill_bitmap(bitmap_);
	if (bitmap_.members->lossy_pages > 0)
		batch_.situation.costs.exact_pages = 0; /* BRIN's is lossy whatever work_mem says */
	counters_.members = members();
	return counters_.members;
}

SampleCounts TableProbes::draw(uint32 tries, double share)
{
	draw_nodes(plan_, batch_, counters_, tries, share);
	return batch_.sample.drawn;
}

double TableProbes::share_in_range()
{
	return share_within(plan_.index, batch_.coverage.range);
}

} /* namespace vecext::search */
