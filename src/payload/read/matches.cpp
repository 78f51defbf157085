/*
 * matches.cpp: see matches.h.
 */
#include <algorithm>
#include <cmath>

#include "payload/read/matches.h"

namespace vecext::payload {

namespace {

/* About what the rest of a page costs. */
constexpr double kFirstBudget = 200 * kPayloadCost;
constexpr double kBudgetGrowth = 4;

} /* namespace */

Matches::Matches(PayloadTable &table, const filter::Condition &condition, uint64 wanted, Visibility visibility)
	: table_(table), condition_(condition), visibility_(visibility), budget_(kFirstBudget),
	  wanted_(static_cast<double>(wanted))
{
	context_ = AllocSetContextCreate(CurrentMemoryContext, "payload matches", ALLOCSET_DEFAULT_SIZES);
	/* Only under AND can a cheap lookup make a costly one needless. */
	if (wanted == kAll && condition.kind != filter::ConditionKind::kAll)
		budget_ = HUGE_VAL;
	look_up();
	if (wanted == kAll)
		look_up_for_all();
}

void Matches::look_up()
{
	MemoryContextReset(context_);
	MemoryContext caller = MemoryContextSwitchTo(context_);
	known_ = find_candidates(table_, condition_, budget_, visibility_);
	MemoryContextSwitchTo(caller);
	candidates_ = is_listed() ? static_cast<double>(known_.rows.count()) : HUGE_VAL;
}

void Matches::look_up_for_all()
{
	while (known_.is_cut_short && candidates_ * kPayloadCost > budget_ * kBudgetGrowth) {
		budget_ = is_listed() ? candidates_ * kPayloadCost : budget_ * kBudgetGrowth;
		look_up();
	}
}

/* Matches may come in runs. So the forecast stays within a factor of the work so far. */
void Matches::reconsider()
{
	const double worth = tests_ * kPayloadCost * std::clamp((wanted_ - hits_) / (hits_ + 1), 0.5, 16.0);
	if (known_.is_cut_short && worth > 2 * budget_) {
		budget_ = worth;
		look_up();
	}
}

bool Matches::check(Row row)
{
	if (needs_test(row))
		return table_.fetch(row) && table_.satisfies(condition_);
	return (is_listed() && !known_.unseen.has(row)) || table_.has(row);
}

bool Matches::passes(Row row)
{
	if (!may_pass(row))
		return false;
	const bool passed = check(row);
	tests_++;
	hits_ += passed;
	reconsider();
	return passed;
}

RowSet Matches::doubtful() const
{
	RowSet rows(table_.blocks());
	rows.unite(known_.all_unsure ? known_.rows : known_.unsure);
	rows.unite(known_.unseen);
	rows.intersect(known_.rows);
	return rows;
}

RowSet Matches::all()
{
	look_up_for_all();
	RowSet rows(table_.blocks());
	const auto add_if_passing = [&](Row row) {
		if (may_pass(row) && check(row))
			rows.add(row);
	};
	if (!is_listed()) {
		table_.for_each(add_if_passing);
		return rows;
	}
	RowSet open = doubtful();
	rows.unite(known_.rows);
	rows.subtract(open);
	table_.for_each_of(open, add_if_passing);
	open.release();
	return rows;
}

} /* namespace vecext::payload */
