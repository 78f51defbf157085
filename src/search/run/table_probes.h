/*
 * table_probes.h: answers the questions of a choice (strategy_choice.h) from the table and
 * its indexes. Used with the index search's context current.
 */
#pragma once

#include <cmath>

#include "search/run/graph_state.h"

namespace vecext::search {

/* Runs the plan below the node and sets bitmap.members. It needs no index search. Beyond `budget`
 * nanoseconds, it may leave them null. */
void fill_bitmap(PlanBitmap &bitmap, double budget = HUGE_VAL);

/* The same for a method that draws no sample. If the bitmap has far more rows than expected, this stops, raises the
 * query's estimates and returns false. */
bool fill_bitmap_unless_large(FilteredSearch &search);

class TableProbes final : public Probes {
public:
	TableProbes(FilteredSearch &search, GraphState &graph)
		: plan_(search.plan), bitmap_(search.bitmap), graph_(graph),
		  page_rows_(graph.choice.estimates.rows / graph.situation.pages)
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
	GraphState &graph_;
	double page_rows_; /* the usual number on a page of the table */
};
static_assert(std::is_trivially_destructible_v<TableProbes>, "errors jump over it");

} /* namespace vecext::search */
