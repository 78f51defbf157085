/*
 * search_goal.h: what a query can ask of a vector index: rows in an order, rows within a
 * range, or both. Whether a statement may be answered that way is decided in vector_path.cpp.
 */
#pragma once

#include "search/plan/distance_forms.h"

namespace vecext::search {

struct SearchGoal {
	bool ordered, ranged;
	DistanceForm form; /* of the order, else of the range */
	bool nulls_first, nan_first;

	DistanceRange range;
	RestrictInfo *condition; /* that the range comes from */
	bool two_queries;        /* only the executor can tell whether range and order have the same query */
	double reach;            /* share of the index's rows that a walk may come to */

	bool all_rows; /* no LIMIT ends the reading */
	bool exact;    /* only the first rows are read, but they must be those of a sort */
	bool may_miss; /* the statement can bear a row that the range misses */
	Relids outer;  /* relations whose current row the search needs */

	bool has_no_rival; /* see no_sort.h */

	/* Of an inverted index: the condition column && operand, or null. */
	RestrictInfo *overlap;
	Expr *overlap_operand;
};

/* Whether no sample has shown a row within its bound. Its `reach` is then only a guess. */
bool has_tight_bound(const SearchGoal &goal);

bool is_hnsw(const IndexOptInfo *index);
bool is_searchable_method(Oid access_method);
/* False for an index that does not exist, like those that some extensions only imagine. */
bool is_hnsw_index(Oid index);
/* The same for an hnsw index or an inverted index. */
bool is_searchable(Oid index);
/* The kinds of inverted indexes. */
bool is_exact_inverted(const IndexOptInfo *index);
bool is_max_sim(const IndexOptInfo *index);
bool is_dense_lists(const IndexOptInfo *index);
bool is_approximate_inverted(const IndexOptInfo *index); /* either of the last two */
inline bool is_graph_or_lists(const IndexOptInfo *index)
{
	return is_hnsw(index) || is_dense_lists(index);
}
/* Whether a search may miss rows. */
inline bool is_approximate(const IndexOptInfo *index)
{
	return is_hnsw(index) || is_approximate_inverted(index);
}
inline bool is_searchable(const IndexOptInfo *index)
{
	return is_approximate(index) || is_exact_inverted(index);
}

/* For such a graph or lists: what the distance of a row of the table costs beyond what PostgreSQL counts. */
Cost uncounted_distance_cost(PlannerInfo *root, const IndexOptInfo *index);

/* The indexes of one kind that can serve a scan of `rel`, as IndexOptInfo. */
List *usable_indexes(const RelOptInfo *rel, bool (*is_of_kind)(const IndexOptInfo *));

/* ORDER BY a form of a distance that this index orders by, in the direction that makes
 * distances ascend. With it the bound on that distance, if the relation has one. Fills the
 * first two groups of members, but for `reach`. The query may come from the other side of a `join`. */
bool match_order(PlannerInfo *root, IndexOptInfo *index, SearchGoal *goal, const RelOptInfo *join = nullptr);

/* Takes that bound from `conditions`, if they have one. */
void add_range_of_order(PlannerInfo *root, SearchGoal *goal, const List *conditions);

/* As match_order(), for a condition that bounds a distance of this index, without an order. */
bool match_range(PlannerInfo *root, IndexOptInfo *index, RestrictInfo *condition, SearchGoal *goal);

/* Sets `overlap` and its operand, if such a condition is the relation's own or among `joined`. */
void add_overlap(PlannerInfo *root, SearchGoal *goal, const List *joined = NIL);

/* Rows that the search will be asked for, 0 when unknown. */
double rows_of_goal(const PlannerInfo *root, const SearchGoal &goal);

/* LIMIT and OFFSET, where only the executor can tell these rows. */
List *limit_of_goal(PlannerInfo *root, const SearchGoal &goal);

} /* namespace vecext::search */
