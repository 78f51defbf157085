/*
 * table_probes.h: answers the questions of a choice (strategy_choice.h) from the table and
 * its indexes. Used with the index search's context current, after hold_handle().
 */
#pragma once

#include <cmath>

#include "search/run/search_state.h"

namespace vecext::search {

/* Runs the plan below the node and sets bitmap.members. It needs no index search. Beyond `budget`
 * nanoseconds, it may leave them null. */
void fill_bitmap(PlanBitmap &bitmap, double budget = HUGE_VAL);

class TableProbes final : public Probes {
public:
	/* `page_rows` is the usual number of rows on a page of the table. */
	TableProbes(const SearchPlan &plan, PlanBitmap &bitmap, Batch &batch, FilteredCounters &counters, double page_rows)
		: plan_(plan), bitmap_(bitmap), batch_(batch), counters_(counters), page_rows_(page_rows)
	{
	}

	/* Rows of the bitmap, which an earlier query may have made; negative: it is not made. */
	double members() const { return bitmap_.members != nullptr ? bitmap_.members->count(page_rows_) : -1; }

	double make_bitmap() override;
	double try_bitmap(double budget) override;
	bool bitmap_has_whole_filter() const override { return bitmap_.listed == pg::Listed::kByWholeFilter; }
	SampleCounts draw(uint32 tries, double share) override;
	double share_in_range() override;

private:
	const SearchPlan &plan_;
	PlanBitmap &bitmap_;
	Batch &batch_;
	FilteredCounters &counters_;
	double page_rows_;
};
static_assert(std::is_trivially_destructible_v<TableProbes>, "errors jump over it");

} /* namespace vecext::search */
