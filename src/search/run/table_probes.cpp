/*
 * table_probes.cpp: see table_probes.h.
 */
#include <algorithm>
#include <cmath>

#include "search/run/table_probes.h"

#include "search/run/plan_rows.h"

namespace vecext::search {

namespace {

/* Sets bitmap.members if fill(rows) returns true. */
template <class Fill> void collect_members(PlanBitmap &bitmap, Fill fill)
{
	MemoryContext caller = MemoryContextSwitchTo(bitmap.context);
	if (pg::FilterRows rows; fill(rows)) {
		rows.finish();
		bitmap.given_up_count = 0;
		bitmap.members = new (palloc(sizeof(rows))) pg::FilterRows(rows);
	}
	MemoryContextSwitchTo(caller);
}

void list_members(PlanBitmap &bitmap, double budget)
{
	collect_members(bitmap, [&](pg::FilterRows &rows) {
		bitmap.listed = pg::list_rows({bitmap.scan, bitmap.source, budget, rows});
		return bitmap.listed >= pg::Listed::kByPart;
	});
}

} /* namespace */

void fill_bitmap(PlanBitmap &bitmap, double budget)
{
	collect_members(bitmap, [&](pg::FilterRows &rows) { return read_plan_rows(bitmap, budget, rows); });
}

bool fill_bitmap_unless_large(FilteredSearch &search)
{
	PlanBitmap &bitmap = search.bitmap;
	FilterEstimates &estimates = search.query.estimates;
	const double budget = bitmap_budget(estimates.rows);
	fill_bitmap(bitmap, budget);
	if (bitmap.members != nullptr)
		return true;
	bitmap.given_up_count = std::min(2 * too_many_rows(bitmap, budget), estimates.rows);
	const double factor = std::max(bitmap.given_up_count / std::max(estimates.members, 1.0), 1.0);
	estimates.members *= factor;
	estimates.matches = std::min(estimates.matches * factor, estimates.rows);
	return false;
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
	else if (graph_.situation.has_copy)
		graph_.situation.costs.exact_pages = HUGE_VAL;
	if (bitmap_.members == nullptr)
		return -1;
	if (bitmap_.members->lossy_pages > 0)
		graph_.situation.costs.exact_pages = 0; /* BRIN's is lossy whatever work_mem says */
	bitmap_.last_count = members();
	return bitmap_.last_count;
}

SampleCounts TableProbes::draw(uint32 tries, double share)
{
	SampleCounts &drawn = graph_.drawn;
	for (; tries > 0 && drawn.matches < kSampleMatches && !are_far_fewer(drawn.matches, drawn.nodes * share); tries--) {
		CHECK_FOR_INTERRUPTS();
		const hnsw::Drawn node = hnsw::draw_node(graph_.index);
		drawn.nodes += node != hnsw::Drawn::kNoNode;
		drawn.matches += node == hnsw::Drawn::kMatch;
	}
	return drawn;
}

double TableProbes::share_in_range()
{
	return hnsw::share_within(graph_.index, graph_.coverage.range);
}

} /* namespace vecext::search */
