/*
 * shortlist_method.h: Vector Search over an inverted index of multivectors or dense vectors.
 *
 * The filter is applied before the candidates are counted, so recall does not fall with the share of rows that pass.
 * A bitmap only saves time. Where very few rows pass, all of them are measured. A range takes the nearest rows until
 * one fails its bound.
 */
#pragma once

#include "inverted/search/shortlist_search.h"
#include "search/run/search_state.h"

namespace vecext::search {

class ShortlistMethod : public SearchMethod, protected candidates::Budget {
public:
	void next_batch() final;
	void explain(ExplainState *es) const final;

protected:
	/* `index_part` names what its strategies read, for EXPLAIN. */
	ShortlistMethod(FilteredSearch &search, const char *index_part) : search_(search), index_part_(index_part) {}
	~ShortlistMethod() = default;

	/* What differs between the kinds of index. */
	virtual bool needs_every_row() const = 0;
	virtual bool bitmap_pays() const = 0;
	virtual bool are_few_members(double members) const = 0;
	virtual bool few_pass() const { return false; } /* see ShortlistOptions */
	virtual void explain_work(ExplainState *es) const = 0;

	/* Of the first batch. */
	double rows_wanted() const;

	FilteredSearch &search_;
	candidates::SearchStats before_ = {}; /* when the source was opened */

private:
	Strategy choose_strategy();
	Strategy choose_with_bitmap(bool measures_all);
	void begin(Strategy strategy);
	void open_source(Strategy strategy);
	void apply_bound();
	void end_numbers();

	const char *index_part_;
	const inverted::ShortlistSearch *source_ = nullptr;
	bool seeks_nan_ = false; /* the rows with a distance have ended */
};

} /* namespace vecext::search */
