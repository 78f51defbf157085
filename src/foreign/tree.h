/*
 * tree.h: expressions that a shard can compute, as the trees of vecext/row_format.h.
 *
 * A shard runs the same operators on the same types, so the meaning cannot change. A part that is the same for all
 * rows becomes a value, which the executor computes when the scan begins. Three rules keep a value from failing
 * where a table would never reach it. It is NULL if earlier values decide its AND or OR. A condition leaves its
 * casts to numbers and its divisions to the shard, which computes them only for the rows that get there. And the
 * later parts of CASE and COALESCE may only be constants and parameters.
 */
#pragma once

#include "foreign/remote_rel.h"

namespace vecext::foreign {

enum class TreeUse : uint8_t { kOrder, kCondition };

/* What the trees ask of a message. */
struct TreeNeeds {
	bool is_new;    /* version 2 */
	bool has_times; /* the session's DateStyle and TimeZone */
	Oid id_type;    /* that all ids must fit, since a range could pass over the others; or InvalidOid */
};

class TreeWriter {
public:
	TreeWriter(PlannerInfo *root, const RelOptInfo *rel) : root_(root), rel_(rel) {}

	/* Appends its tree. Changes nothing and returns false if it must be computed here. Casts and divisions need
	 * `may_fail`, since a condition that stays here may be meant to guard them. */
	bool add(Expr *expression, TreeUse use, bool may_fail);

	/* The same for an expression that is sorted by its type's usual order. An id stays a point_id. */
	bool add_sorted(Expr *expression, Oid collation);

	/* False if the server lacks version 2. */
	bool require_new();

	bool is_value(Expr *expression) const;

	const Message &out() const { return out_; }
	List *values() const { return values_; }
	List *forms() const { return forms_; } /* a ValueForm for each value */
	const TreeNeeds &needs() const { return needs_; }

private:
	template <class Write> bool all_or_nothing(const Write &write);
	bool may_have_type(Oid type);
	void write_head(rows::Node kind, const char *name, int arguments);
	void write_column(const Var *column);
	bool write_value(Expr *value, ValueForm form);
	bool write(Expr *expression, int depth, bool is_among_numbers);
	bool write_parts(Expr *expression, int depth);
	bool write_var(const Var *column);
	bool write_node(rows::Node kind, const char *name, const List *arguments, int depth,
					const char *collation = nullptr);
	bool write_choice(rows::Node kind, const char *name, const List *arguments, int depth);
	bool write_case(const CaseExpr *choice, int depth);
	bool write_test(const BooleanTest *test, int depth);
	bool write_equality(rows::Node kind, const char *name, const OpExpr *op, int depth);
	bool write_id_comparison(rows::Node kind, std::string_view name, const List *arguments);
	bool may_order(const List *arguments, Oid collation);
	bool write_operator(rows::Node kind, Oid op, Oid collation, const List *arguments, int depth);
	bool write_subscripts(const SubscriptingRef *reference, int depth);
	bool write_function(const FuncExpr *call, int depth);

	PlannerInfo *root_;
	const RelOptInfo *rel_;
	Message out_;
	List *values_ = NIL, *forms_ = NIL;
	List *guards_ = NIL; /* values that are all true where the current part is reached */
	TreeNeeds needs_{};
	TreeUse use_ = TreeUse::kCondition;
	int nodes_ = 0;
	bool may_fail_ = true, is_in_branch_ = false;
};

/* A user's function or operator may have a listed name too. */
bool is_builtin_or_own(Oid function);

} /* namespace vecext::foreign */
