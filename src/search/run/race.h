/*
 * race.h: connects the chooser (chooser.h) to a running search. It counts the walk's work, and does the table's.
 */
#pragma once

#include "search/run/search_state.h"

namespace vecext::search {

/* It serves one query, and lives in that query's context. As a source's budget, it runs the filter and other indexes. */
class Race final : public candidates::Budget, Probes {
public:
	explicit Race(FilteredSearch &search);

	/* Chooses the strategy of a search from the nearest row. */
	void begin(const WalkOffer &offer);
	bool is_spent(const candidates::Effort &effort) override;
	/* Gives SearchPlan::rival its share of the work so far and of the next step. True if it has won. */
	bool yields_before(double step);
	/* Whether a sample shows that the filter rejects other rows than the `met` nearest, and that so many random rows
	 * would have over `matches` matches. */
	bool confirms_far_matches(double met, double matches);
	/* Corrects the estimates for the next outer row by what this query has counted. */
	void hand_on(FilterEstimates &next) const;

	Chooser chooser;

private:
	std::optional<Listing> list(double budget) override;
	void draw(Sample &sample) override;
	double work(const candidates::IndexCosts &index, double fetch) const;
	TableCosts table_costs() const;
	bool draw_member();
	void test_random_row(Sample &sample, bool of_bitmap);

	FilteredSearch &search_;
	candidates::SearchStats before_; /* the query */
	bool lacks_keys_;                /* at the last look */
	double offered_ = 0;             /* the rows that the rival was told of */
	double listing_work_ = 0;        /* for the rival */
	ArenaVector<pg::Row> some_members_;
};

} /* namespace vecext::search */
