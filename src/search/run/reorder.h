/*
 * reorder.h: the plan node Vector Reorder, which puts late rows in their places (search/plan/late_rows.h).
 *
 * Its input is nearly sorted by a distance. It reads as many rows as the LIMIT above needs, and sorts
 * them. Further rows pass as they come, unless they are too late for the order.
 *
 * Vector Cutoff (search/plan/cutoff.h) counts the same rows, but leaves the sorting to the nodes above. It ends
 * after those that tie with the last one.
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "nodes/extensible.h"
}

namespace vecext::search {

struct ReorderKey {
	AttrNumber key; /* a float8; for a cutoff any type, or 0 if ties are not needed */
	Oid sort_operator;
	bool nulls_first;
	/* Rows that are too late come last instead of never. For row locks, which reject an unknown number of
	 * rows, and under which PostgreSQL itself may return rows out of order. A cutoff then cuts nothing off. */
	bool keeps_all;
	AttrNumber distance; /* only for a cutoff */
};

/* The plan's input is its outer plan, which has the same columns. The sum of its custom_exprs is the number
 * of rows that are needed; NULL means all. Its custom_private is an encoded ReorderPlan. */
struct ReorderPlan : ReorderKey {
	/* Unless empty, rows that are equal in these columns count once. */
	List *group_columns, *hash_functions;
};

/* Of the ExprStates of such custom_exprs. It is infinite for all rows. */
double sum_of_counts(const List *counts, ExprContext *context);

List *encode_reorder(const ReorderPlan &plan);

extern const CustomScanMethods reorder_methods, cutoff_methods;

} /* namespace vecext::search */
