/*
 * table_probes.cpp: see table_probes.h.
 */
#include "search/run/table_probes.h"

extern "C" {
#include "executor/executor.h"
}

#include "search/run/node_sample.h"
#include "search/run/range_share.h"

namespace vecext::search {

void fill_bitmap(PlanBitmap &bitmap)
{
	/* As the executor runs its nodes: what a scan keeps for its next run must last. */
	MemoryContext caller = MemoryContextSwitchTo(bitmap.source->state->es_query_cxt);
	Node *result = MultiExecProcNode(bitmap.source);
	if (result == nullptr || !IsA(result, TIDBitmap))
		elog(ERROR, "unrecognized result from subplan");
	auto *rows = reinterpret_cast<TIDBitmap *>(result);
	MemoryContextSwitchTo(bitmap.context);
	bitmap.members = collect_members(rows);
	tbm_free(rows);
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
