/*
 * key_list.h: runs `operand = ANY (list)`, where the list is an array or a subquery that is the same for all rows.
 *
 * The keys are fetched once and hashed. A subquery runs as the statement's own subplan, so it keeps its privileges,
 * its policies and its snapshot.
 *
 * A search tests few rows if most rows pass, so a long list can cost more than the search. EXISTS has a second plan
 * that looks up one row's key. With such a lookup, only the start of the list is fetched at first. More is fetched
 * whenever the lookups have cost as much.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

/* It lives in the executor's memory. */
class KeyList {
public:
	/* The operator must be strict and hashable. A subquery is an ARRAY subplan. `lookup` may be null. */
	KeyList(const ScalarArrayOpExpr *condition, Expr *lookup, PlanState *parent);

	/* Whether the condition is true of the context's scan tuple. */
	bool matches(ExprContext *context);
	/* Estimates the share of the rows that match, from that of one key. */
	double share(double key_share);
	/* The distinct keys other than NULL. The array is valid until they are forgotten. */
	Datum array();

	bool comes_from(Expr *list) const;
	void forget_if_changed(const Bitmapset *changed_parameters);

private:
	struct Slot {
		uint32 hash;
		uint32 key; /* its position in keys_ plus 1; 0: the slot is free */
	};

	void fetch(double most);
	bool read_subquery(double most);
	void read_array();
	void hash_keys();
	template <class Equals> Slot &find_slot(uint32 hash, Equals equals);

	Expr *list_;
	ExprState *operand_, *lookup_, *array_expression_ = nullptr;
	PlanState *parent_, *subquery_ = nullptr;
	Bitmapset *parameters_;
	Oid type_, collation_;
	int16 type_length_;
	bool type_by_value_;
	char type_alignment_;
	FmgrInfo equality_, hash_operand_, hash_key_;
	MemoryContext memory_;

	/* Until a parameter changes. */
	double fetch_limit_ = 0; /* of the last fetch */
	double lookups_ = 0;
	Datum *keys_ = nullptr;
	int count_ = 0;
	Slot *slots_ = nullptr; /* null until all keys are fetched */
	uint32 mask_ = 0;
	Datum array_ = 0;
};

/* Without casts that change no bits. */
Expr *without_relabeling(void *expression);

} /* namespace vecext::search */
