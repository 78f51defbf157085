/*
 * bitmap_path.h: where Vector Search gets its bitmap of matching rows from.
 *
 * The bitmap is the planner's own. PostgreSQL is asked once more for the paths over the
 * relation's indexes, without plain index scans, and the cheapest BitmapHeapPath
 * is taken. So any index serves that PostgreSQL can make a bitmap with, and PostgreSQL's
 * rules apply on which quals may be tested before others (leakproof functions, security
 * levels). Such a bitmap may leave conditions out: the node tests these on the rows, and
 * all quals where the bitmap is not sure of them.
 */
#pragma once

#include "search/plan/join_keys.h"

namespace vecext::search {

/* Which bitmap is cheapest depends on the lengths of the lists and on the bypasses, so the node chooses at run time. */
struct FilterPaths {
	List *implied;          /* RestrictInfos that only the search tests */
	bool knows_all_joins;   /* with these; see JoinKeys */
	List *lists;            /* see list_conditions() */
	BitmapHeapPath *bitmap; /* PostgreSQL's own for the relation's quals; null if it is of no use */
	List *list_bitmaps;     /* BitmapHeapPaths that also have index_conditions() */
	List *bypassable;       /* for each of those, null or the RestrictInfo whose fixed branches it takes to be false */
};

/* The bitmaps leave out `served`, which is null or a condition @@ or && that the search answers itself. */
const FilterPaths *filter_paths(PlannerInfo *root, RelOptInfo *rel, const RestrictInfo *served, const JoinKeys &keys);

/* For a search that runs for each row of the `outer` relations: `own` with a bitmap by their join conditions, if that
 * is much smaller. */
const FilterPaths *with_join_bitmap(PlannerInfo *root, RelOptInfo *rel, const RestrictInfo *served, Relids outer,
									const FilterPaths *own);

/* The IndexPaths of an index scan or a bitmap scan, from left to right. */
List *index_scans_of_path(Path *path);

/* Rows that the bitmap is expected to have; -1 for null. */
double bitmap_rows(const RelOptInfo *rel, const BitmapHeapPath *bitmap);

} /* namespace vecext::search */
