/*
 * key_list.h: runs `operand = ANY (list)`, where the list is an array or a subquery that is the same for all rows.
 *
 * The keys are fetched once and hashed. A subquery runs as the statement's own subplan, so it keeps its privileges,
 * its policies and its snapshot.
 *
 * Equal lists of one execution share their keys, as those of a table's partitions do. A scan is told of a changed
 * parameter before it next runs, and has keys of its own from then on. So shared keys never become outdated.
 *
 * A search tests few rows if most rows pass, so a long list can cost more than the search. EXISTS has a second plan
 * that looks up one row's key. With such a lookup, the list is fetched as far as the expected lookups repay. More is
 * fetched whenever the lookups have cost as much, and sooner while few of them find their key. Without a lookup,
 * it is fetched once any row is expected or tested. A generic plan only guesses the list's length, so it first tries a
 * few lookups, and goes on with them while they often succeed.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

struct FetchedKeys;

/* By a search. */
struct ExpectedRows {
	double returned = 0;        /* 0 when unknown */
	double wanted = 0;          /* to pass, before it returns those */
	double tested = 0;          /* at most */
	bool tries_lookups = false; /* before it trusts the expected length of the list */
};

/* It lives in the executor's memory. */
class KeyList {
public:
	/* It requires can_hash(). A subquery is an ARRAY subplan. `lookup` may be null. */
	KeyList(const ScalarArrayOpExpr *condition, Expr *lookup, PlanState *parent);

	/* Whether the condition is true of the context's scan tuple. */
	bool matches(ExprContext *context);
	/* Estimates the share of the rows that match, from that of one key. */
	double share(double key_share, const ExpectedRows &rows);
	/* After share(): the number of keys, or an estimate if only some are fetched. */
	double length() const;
	/* Of fetching up to `most` keys, in lookups. It is 0 if all are fetched, or if they need no plan. */
	double fetch_cost(double most) const;
	/* Whether it is not fetched yet, and has no lookup that tells the truth about a row. */
	bool is_unknown() const { return (lets_all_pass_ || lookup_ == nullptr) && fetch_cost(1) > 0; }
	/* The distinct keys other than NULL. The array is valid until they are forgotten. */
	Datum array();

	bool comes_from(Expr *list) const;
	void forget_if_changed(const Bitmapset *changed_parameters, bool is_unstable);

private:
	FetchedKeys *shared_keys() const;
	bool has_keys_of(const KeyList &other) const;
	const Plan *pending_plan() const;
	double surplus_of_hits() const;
	double work_so_far() const;
	bool look_up(ExprContext *context);
	void fetch_within(double lookups);
	void fetch(double most);
	bool read_subquery(double most);
	void read_array();
	void hash_keys();

	Expr *list_;
	ExprState *operand_, *lookup_, *array_expression_ = nullptr;
	PlanState *parent_, *subquery_ = nullptr;
	Bitmapset *parameters_;
	List *lookup_counts_ = NIL; /* the Instrumentation of each node in the lookup's plan */
	double returned_ = 0;       /* see ExpectedRows */
	double expected_ = 0;       /* lookups that the list may cost after a failed trial */
	double key_share_ = 0;      /* as share() got it */
	Cost uncounted_cost_ = 0;   /* of the subquery */
	Oid type_, collation_;
	bool lets_all_pass_; /* until it is fetched */
	int16 type_length_;
	bool type_by_value_;
	char type_alignment_;
	FmgrInfo equality_, hash_operand_, hash_key_;
	FetchedKeys *fetched_;
};

/* Whether a KeyList can compare this operand with its keys. */
bool can_hash(Oid op, Oid collation, Node *operand);
/* Whether it can run this term, and the planner does not know the length of the array. */
bool has_open_array(const ScalarArrayOpExpr *term);

/* Without casts that change no bits. */
Expr *without_relabeling(void *expression);

} /* namespace vecext::search */
