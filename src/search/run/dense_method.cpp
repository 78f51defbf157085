/*
 * dense_method.cpp: the costs of Vector Search over an inverted index of dense vectors (shortlist_method.h).
 *
 * Nobody knows beforehand how far a scan of lists must go. So a strategy is given up when it has cost as much as the
 * next one will. All costs are nanoseconds.
 */
#include <algorithm>
#include <cmath>

#include "search/run/exact_search.h"
#include "search/run/explain_lines.h"
#include "search/run/filtered_search.h"
#include "search/run/shortlist_method.h"
#include "types/vecquery.h"

namespace vecext::search {

namespace {

class DenseMethod final : public ShortlistMethod {
public:
	explicit DenseMethod(FilteredSearch &search) : ShortlistMethod(search, "lists") {}

private:
	static constexpr double kMemberCost = 150, kScannedRowCost = 80, kFineCodeCost = 1000;
	/* A scan tests about so many rows that pass, for each row wanted and beyond that. */
	static constexpr double kPassedPerRow = 6, kPassedAnyway = 40;

	double dimensions() const
	{
		const ScanQuery &query = search_.query;
		if (query.is_null)
			return 0;
		/* The query is detoasted already, and a halfvec has the same header. */
		return search_.plan.examples
				   ? types::vecquery_from(query.value)->dim
				   : reinterpret_cast<const types::DenseVector<float> *>(DatumGetPointer(query.value))->dim;
	}
	/* A table beyond shared buffers costs at least a system call for each page. */
	double table_factor() const { return search_.table->is_large ? 4 : 1; }
	double test_cost() const { return 500 * table_factor(); }
	double distance_cost() const { return (400 + 3 * dimensions()) * table_factor(); }
	double code_cost() const { return 4 + dimensions() / 50; }
	double rows_to_pass() const { return kPassedPerRow * rows_wanted() + kPassedAnyway; }

	bool needs_every_row() const override
	{
		const SearchSpec &spec = search_.query.spec;
		return (spec.all_rows && !(spec.ranged && spec.may_miss)) ||
			   std::isinf(inverted::search_effort(search_.plan.index));
	}

	bool rejects_nearly_all(double members) const
	{
		return search_.query.rejected_last_time > rows_to_pass() &&
			   has_few_matches(search_.query, members, rows_wanted());
	}

	bool bitmap_pays() const override
	{
		const FilterEstimates &estimates = search_.query.estimates;
		const double members = std::clamp(estimates.members, 1.0, estimates.nodes);
		return search_.bitmap.members != nullptr || rejects_nearly_all(search_.bitmap.last_count) ||
			   members * kMemberCost < rows_to_pass() * (estimates.nodes / members - 1) * test_cost();
	}

	/* On easy data, a scan meets about this many entries that pass. */
	bool are_few_members(double members) const override
	{
		constexpr double kEntriesPerPassed = 4;
		const double share = std::min(kEntriesPerPassed * rows_to_pass() / std::max(members, 1.0), 2.0);
		const double scan =
			share * search_.query.estimates.nodes * code_cost() + rows_to_pass() * (kFineCodeCost + test_cost());
		return rejects_nearly_all(members) || (members - 2 * rows_wanted()) * distance_cost() <= scan;
	}

	bool is_spent(const candidates::Effort & /*effort*/) const override
	{
		constexpr double kLeastBudget = 300e3;
		const candidates::SearchStats &now = search_.stats;
		const auto tests = static_cast<double>(now.rows_checked - before_.rows_checked);
		const auto rejected = static_cast<double>(now.rows_rejected - before_.rows_rejected);
		const FilterEstimates &estimates = search_.query.estimates;
		double spent = rejected * test_cost(), budget = 0;
		if (search_.strategy == Strategy::kSteered) {
			spent += static_cast<double>(now.codes - before_.codes) * code_cost();
			budget = search_.bitmap.last_count * distance_cost();
		} else if (search_.bitmap.source != nullptr) {
			budget = 2 * estimates.members * kMemberCost;
		} else {
			budget = estimates.rows * (kScannedRowCost + (tests - rejected) / std::max(tests, 1.0) * distance_cost());
		}
		return spent > std::max(budget, kLeastBudget) || measures_too_many();
	}

	/* Under a loose bound, or where all rows nearly tie, the codes rule few rows out. Each row then costs several times
	 * as much as in a scan of the table. */
	bool measures_too_many() const
	{
		constexpr double kLeastBudget = 3e6;
		const candidates::SearchStats &now = search_.stats;
		const double spent =
			static_cast<double>(now.fine_codes - before_.fine_codes) * kFineCodeCost +
			static_cast<double>(now.distances - before_.distances) * (2 * test_cost() + distance_cost());
		const double rows =
			search_.strategy == Strategy::kSteered ? search_.bitmap.last_count : search_.query.estimates.rows;
		return spent > std::max(rows * distance_cost(), kLeastBudget);
	}

	void explain_work(ExplainState *es) const override
	{
		explain_count("Lists Scanned", search_.stats.lists, es);
		explain_count("Codes Scored", search_.stats.codes, es);
		explain_count("Fine Codes Read", search_.stats.fine_codes, es);
	}
};

} /* namespace */

SearchMethod *create_dense_method(FilteredSearch &search)
{
	return candidates::create<DenseMethod>(search);
}

} /* namespace vecext::search */
