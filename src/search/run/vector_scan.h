/*
 * vector_scan.h: the executor node "Vector Search": the rows of a table that pass
 * the plan's quals, in the order of their distances to a query, as many as are
 * asked for; or those of them within a range.
 *
 * The plan node:
 *   plan.qual       the quals; the node evaluates them itself, before it knows
 *                   whether a row is among the nearest
 *   custom_plans    plans that make a bitmap of rows that may pass: PostgreSQL's own if the
 *                   estimates have members, and then those by lists of keys and by ORs
 *   custom_exprs    the query; the distance (for EXPLAIN); the bound of the range, or
 *                   null; the query of the range if it may be another, or null; the
 *                   operand of &&, or null; the terms of the quals (list_filter.h);
 *                   the quals as the statement has them, if a row can be rechecked;
 *                   LIMIT and OFFSET where they are known only when the plan is run
 *   custom_private  see VectorScanPlan
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "nodes/extensible.h"
#include "nodes/plannodes.h"
}

#include "search/run/filtered_search.h"
#include "search/run/lazy_merge.h"
#include "search/run/list_filter.h"

namespace vecext::search {

/* Where a qual is tested: on rows that come from the table, the index or the bitmap; or only
 * once, outside of the search (volatile_quals.h); or on the rows that the index finds in the end. */
constexpr int kTestOnTable = 1, kTestOnIndex = 2, kTestOnBitmap = 4, kTestOnce = 8, kTestOnResult = 16;

/* Positions in custom_exprs. */
constexpr int kTermsExpression = 5, kRecheckExpression = 6, kLimitExpression = 7;

constexpr int kNoQual = -1;

struct ScanFacts {
	Oid index;
	bool inverted;         /* else it is an hnsw index */
	bool examples;         /* the query is a vecquery */
	bool by_cosine;        /* see DistanceForm */
	bool guarded;          /* rows are hidden from the query: nothing may tell where they lie */
	bool reads_settings;   /* its quals have stable functions, and it may be rescanned */
	bool changes_settings; /* its statement may change their results; see may_change_settings() */
	FilterEstimates estimates;
	double matches_without_lists; /* if some quals have lists: the rows that pass the others */
	SearchSpec spec;
};

struct VectorScanPlan : ScanFacts {
	List *tests;      /* kTest bits for each of plan.qual */
	List *bypassable; /* for each of custom_plans: the position of a qual that must not be bypassed, or kNoQual */
	List *key_terms;  /* see ListFilter::supply_keys() */
};

/* To and from custom_private. */
List *encode_plan(const VectorScanPlan &plan);
VectorScanPlan decode_plan(const List *encoded);

extern const CustomScanMethods vector_scan_methods;

/* For each FETCH of a cursor after the first. Settings may have changed meanwhile, so rescans list their rows again. */
void note_resumed_statement();

/* The distance that a plan node of this kind gives its rows in the order of; null where
 * there is none, or the node is another. */
Expr *order_of_vector_scan(const Plan *plan);

/* For lazy_merge.h. Null unless the node is an ordered search of an hnsw index. The next two take only such nodes. */
MergedScan *merged_scan_of(PlanState *node);
/* Before the first row: a value of the sort key in `column` that no row comes before. NULL if that is unknown, or if
 * most of the `merged` scans will be read anyway. */
NullableDatum bound_first_row(PlanState *node, AttrNumber column, int merged);
/* After the first row: whether the order must be strict. */
bool drops_late_rows(PlanState *node);

/* Before the first row. Null unless the node is a search of one of the relations, without an order. It returns all
 * conditions of that search, for any row of its table. */
ExprState *give_rival(PlanState *node, const Bitmapset *relations, RivalPlan *rival);

} /* namespace vecext::search */
