/*
 * policy_filter.h: tests rows against a table's row-level security while a statement is planned. A sample of the rows
 * that pass tells nothing about the others.
 */
#pragma once

#include "candidates/row_filter.h"

namespace vecext::search {

class PolicyFilter final : public candidates::RowFilter {
public:
	/* False if the policies are those of another user, or have a subquery or a volatile function. A function of a
	 * column must be leakproof, because its error could show a row that the statement never asked for. */
	static bool can_test(const PlannerInfo *root, const RelOptInfo *rel);

	/* Requires can_test(). */
	PolicyFilter(PlannerInfo *root, const RelOptInfo *rel);
	bool passes(const ItemPointerData &tid) override;
	void close();

private:
	Relation table_;
	IndexFetchTableData *fetch_;
	ExprContext *context_;
	ExprState *policies_;
};

} /* namespace vecext::search */
