/*
 * max_sim_method.cpp: the costs of Vector Search over an inverted index of multivectors (shortlist_method.h).
 * Testing a row costs much less than comparing its codes.
 */
#include <algorithm>

#include "inverted/search/max_sim_search.h"
#include "search/run/explain_lines.h"
#include "search/run/filtered_search.h"
#include "search/run/shortlist_method.h"

namespace vecext::search {

namespace {

class MaxSimMethod final : public ShortlistMethod {
public:
	explicit MaxSimMethod(FilteredSearch &search) : ShortlistMethod(search, "codes") {}

private:
	bool needs_every_row() const override { return search_.query.spec.all_rows || search_.query.estimates.limit <= 0; }

	/* A bitmap saves scoring the other rows, and testing those among them that score well. The constants
	 * are nanoseconds for each row. */
	bool bitmap_pays() const override
	{
		constexpr double kMember = 200, kSet = 70, kTest = 600;
		const FilterEstimates &estimates = search_.query.estimates;
		const double members = std::clamp(estimates.members, 1.0, estimates.nodes);
		const double candidates = inverted::candidates_for(rows_wanted());
		const double rejected = std::min(candidates / members, 1.0) * (estimates.nodes - members);
		return members * kMember < (estimates.nodes - members) * kSet + rejected * kTest;
	}

	/* The index measures a few more rows than are wanted, and it asks the bitmap about each of its own. */
	bool are_few_members(double members) const override
	{
		constexpr double kLookupsPerDistance = 3000;
		return members <= 2 * rows_wanted() + search_.query.estimates.nodes / kLookupsPerDistance;
	}

	bool few_pass() const override { return search_.bitmap.last_count <= inverted::candidates_for(rows_wanted()); }
	bool is_spent(const candidates::Effort & /*effort*/) const override { return false; }

	void explain_work(ExplainState *es) const override
	{
		explain_count("Ranked by Centroids", search_.stats.centroid_sets, es);
		explain_count("Compared by Codes", search_.stats.codes, es);
	}
};

} /* namespace */

SearchMethod *create_max_sim_method(FilteredSearch &search)
{
	return candidates::create<MaxSimMethod>(search);
}

} /* namespace vecext::search */
