/*
 * tree.h: expressions that a shard can compute, as the trees of vecext/row_format.h.
 *
 * A shard runs the same operators on the same types, so the meaning cannot change. A part that is the same for all
 * rows becomes a value, which the executor computes when the scan begins.
 */
#pragma once

#include "foreign/values.h"

namespace vecext::foreign {

class TreeWriter {
public:
	TreeWriter(PlannerInfo *root, const RelOptInfo *rel, TupleDesc table) : root_(root), rel_(rel), table_(table) {}

	/* Appends its tree. Changes nothing and returns false if it must be computed here. */
	bool add(Expr *expression);

	/* From now on, casts and divisions are computed here. A condition that stays here may be meant to guard them. */
	void keep_what_may_fail() { may_fail_ = false; }

	std::string_view bytes() const { return out_.bytes(); }
	List *values() const { return values_; }

private:
	bool write(Expr *expression, int depth);
	bool write_node(rows::Node kind, const char *name, const List *arguments, int depth);
	bool write_operator(rows::Node kind, Oid op, Oid collation, const List *arguments, int depth);
	bool write_subscripts(const SubscriptingRef *reference, int depth);
	bool write_function(const FuncExpr *call, int depth);

	PlannerInfo *root_;
	const RelOptInfo *rel_;
	TupleDesc table_;
	Message out_;
	List *values_ = NIL;
	int nodes_ = 0;
	bool may_fail_ = true;
};

} /* namespace vecext::foreign */
