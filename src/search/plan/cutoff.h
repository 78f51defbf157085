/*
 * cutoff.h: queries that group, number or sort all their rows, although only the nearest can reach the result.
 *
 * Such are the best row of each group under a LIMIT, ranks up to a bound, and a LIMIT on a score that follows a
 * distance. Their rows are read in the order of that distance, and Vector Cutoff (search/run/reorder.h) ends them
 * when there are enough. PostgreSQL's own nodes do the rest, so ties and further keys need no rules here.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

struct Cutoff {
	UpperRelationKind stage; /* whose input is cut off */
	List *counts;            /* their sum is the number of rows or groups that are needed */
	List *groups;            /* of SortGroupClause; empty if rows are counted */
	Expr *key;               /* what the result is ordered by, for one row; null if its ties are not needed */
	Oid sort_operator;       /* of `key` */
	Expr *distance;          /* what the rows are read by: negated and descending if NaN must come first */
	bool nulls_first, nan_first;
	bool exact;
};

/* Defines vecext.approximate_groups. Once, from _PG_init. */
void define_cutoff();

/* If the query is of that kind and an index of `rel` has the distance, makes it the order that the planner seeks.
 * Call it before the table has its search paths, or before a partition has its size. */
void seek_cutoff(PlannerInfo *root, RelOptInfo *rel);

/* What seek_cutoff() has found for this level, or null. */
const Cutoff *cutoff_of(const PlannerInfo *root);

/* Replaces the paths of an upper relation, if this is the stage and its input can be had in order. */
void use_cutoff(PlannerInfo *root, UpperRelationKind stage, RelOptInfo *input, RelOptInfo *output);

} /* namespace vecext::search */
