/*
 * table_probes.cpp: see table_probes.h.
 */
#include <cmath>

#include "search/run/table_probes.h"

extern "C" {
#include "executor/executor.h"
}

#include "pg/arena.h"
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

void add_listed(void *state, BlockNumber block, OffsetNumber offset, bool recheck)
{
	MemberRows &members = *static_cast<MemberRows *>(state);
	if (members.pages.empty() || members.pages.back().block != block)
		members.pages.push_back({block, members.offsets.size(), 0, false, false});
	members.pages.back().count++;
	members.pages.back().recheck |= recheck;
	members.offsets.push_back(offset);
}

void list_members(PlanBitmap &bitmap, double budget)
{
	auto *members = static_cast<MemberRows *>(MemoryContextAllocZero(bitmap.context, sizeof(MemberRows)));
	members->pages.init(pg::context_arena(bitmap.context), 0);
	members->offsets.init(pg::context_arena(bitmap.context), 0);
	bitmap.listed = pg::list_rows({bitmap.scan, bitmap.source, budget, add_listed, members});
	if (bitmap.listed >= pg::Listed::kByPart)
		bitmap.members = members;
	else
		pfree(members);
}

} /* namespace */

void fill_bitmap(PlanBitmap &bitmap, double budget)
{
	/* As the executor runs its nodes: what a scan keeps for its next run must last. */
	MemoryContext caller = MemoryContextSwitchTo(bitmap.source->state->es_query_cxt);
	bitmap.members = is_small_btree_scan(bitmap.source)
						 ? read_btree_members(bitmap.source, bitmap.table, bitmap.context, budget)
						 : read_bitmap_members(bitmap.source, bitmap.context);
	MemoryContextSwitchTo(caller);
}

double TableProbes::make_bitmap()
{
	return try_bitmap(HUGE_VAL);
}

double TableProbes::try_bitmap(double budget)
{
	if (!plan_.guarded)
		list_members(bitmap_, budget);
	if (bitmap_.listed == pg::Listed::kTooCostly)
		return -1;
	if (bitmap_.listed == pg::Listed::kUnable)
		fill_bitmap(bitmap_, budget);
	else if (batch_.situation.has_copy)
		batch_.situation.costs.exact_pages = HUGE_VAL;
	if (bitmap_.members == nullptr)
		return -1;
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
