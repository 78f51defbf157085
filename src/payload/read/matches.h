/*
 * matches.h: the visible rows of a table that pass a filter.
 *
 * It needs no statistics. Lookups in indexes begin with a small budget. The rows that are tested meanwhile tell
 * how much work is still ahead. If that is much more, the lookups are repeated with it as their budget.
 */
#pragma once

#include "payload/read/candidates.h"

namespace vecext::payload {

class Matches {
public:
	static constexpr uint64 kAll = UINT64_MAX;

	/* `wanted` is about how many matches the caller needs. */
	Matches(PayloadTable &table, const filter::Condition &condition, uint64 wanted,
			Visibility visibility = Visibility::kFromIndex);

	/* These two ask no page. A candidate that needs no test passes if it is visible. */
	bool may_pass(Row row) const { return known_.has(row); }
	bool needs_test(Row row) const { return known_.all_unsure || known_.unsure.has(row); }

	bool passes(Row row);
	const SignedSet &known() const { return known_; } /* passes() may narrow them down */

	/* Infinite while the candidates are not listed. */
	double candidates() const { return candidates_; }
	bool is_listed() const { return !known_.is_inverted; }
	bool is_decided_by_indexes() const { return !known_.all_unsure; }

	/* Listed candidates that only the table can decide. All others pass. */
	RowSet doubtful() const;
	const RowSet &listed() const { return known_.rows; } /* valid until passes() */

	RowSet all();

private:
	void look_up();
	void look_up_for_all();
	void reconsider();
	bool check(Row row);

	PayloadTable &table_;
	const filter::Condition &condition_;
	Visibility visibility_;
	MemoryContext context_; /* of known_ */
	Candidates known_;
	double candidates_ = 0, budget_, wanted_, tests_ = 0, hits_ = 0;
};

} /* namespace vecext::payload */
