/*
 * tree.h: expressions that a shard can compute, as the trees of vecext/row_format.h.
 *
 * A shard runs the same operators on the same types, so the meaning cannot change. A part that is the same for all
 * rows becomes a value, which the executor computes when the scan begins. Two rules keep a value from failing
 * where a table would never reach it. It is NULL if earlier values decide its AND or OR. And a condition leaves its
 * casts to numbers and its divisions to the shard, which computes them only for the rows that get there.
 */
#pragma once

#include "foreign/values.h"

namespace vecext::foreign {

enum class TreeUse : uint8_t { kOrder, kCondition };

class TreeWriter {
public:
	TreeWriter(PlannerInfo *root, const RelOptInfo *rel, TupleDesc table) : root_(root), rel_(rel), table_(table) {}

	/* Appends its tree. Changes nothing and returns false if it must be computed here. Casts and divisions need
	 * `may_fail`, since a condition that stays here may be meant to guard them. */
	bool add(Expr *expression, TreeUse use, bool may_fail);

	std::string_view bytes() const { return out_.bytes(); }
	List *values() const { return values_; }

private:
	template <class Write> bool all_or_nothing(const Write &write);
	bool is_value(Expr *expression) const;
	bool write(Expr *expression, int depth, bool is_among_numbers);
	bool write_parts(Expr *expression, int depth);
	bool write_node(rows::Node kind, const char *name, const List *arguments, int depth);
	bool write_operator(rows::Node kind, Oid op, Oid collation, const List *arguments, int depth);
	bool write_subscripts(const SubscriptingRef *reference, int depth);
	bool write_function(const FuncExpr *call, int depth);

	PlannerInfo *root_;
	const RelOptInfo *rel_;
	TupleDesc table_;
	Message out_;
	List *values_ = NIL;
	List *guards_ = NIL; /* values that are all true where the current part is reached */
	TreeUse use_ = TreeUse::kCondition;
	int nodes_ = 0;
	bool may_fail_ = true;
};

} /* namespace vecext::foreign */
