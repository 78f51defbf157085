/*
 * matches.h: the visible rows of a table that pass a filter.
 *
 * It needs no statistics. Lookups in indexes begin with a small budget. When the work that they could have saved
 * reaches a greater budget, they are repeated with that. So a caller pays at most a small multiple of the cheaper
 * way, as in the ski rental problem.
 */
#pragma once

#include "payload/read/candidates.h"

namespace vecext::payload {

class Matches {
public:
	enum class Need { kSome, kAll };

	Matches(PayloadTable &table, const filter::Condition &condition, Need need);

	/* These two ask no page. A candidate that needs no test passes if it is visible. */
	bool may_pass(Row row) const { return known_.rows.has(row) != known_.is_inverted; }
	bool needs_test(Row row) const { return known_.all_unsure || known_.unsure.has(row); }

	bool passes(Row row);

	/* Tells of work that a list of the matches would have saved. */
	void spend(double cost);

	/* Infinite while the candidates are not listed. */
	double candidates() const { return candidates_; }
	bool is_listed() const { return !known_.is_inverted; }
	bool is_decided_by_indexes() const { return !known_.all_unsure; }

	/* Listed candidates that only the table can decide. All others pass. */
	RowSet doubtful() const;
	const RowSet &listed() const { return known_.rows; } /* valid until passes() or spend() */

	RowSet all();

private:
	void look_up();
	void look_up_for_all();
	bool check(Row row);

	PayloadTable &table_;
	const filter::Condition &condition_;
	MemoryContext context_; /* of known_ */
	Candidates known_;
	double candidates_ = 0, budget_, spent_ = 0;
};

} /* namespace vecext::payload */
