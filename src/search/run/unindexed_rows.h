/*
 * unindexed_rows.h: rows that the index leaves out (kUnindexed bits of its metapage): those
 * without a distance, and those so long that theirs may overflow. Whether they can be
 * among the rows wanted, so that only an exact strategy is right.
 */
#pragma once

#include "search/run/filtered_search.h"

namespace vecext::pg {

/* Sets inexact where a walk cannot give the right rows in the right order, and what that
 * comes from: odd_query, huge_rows and nan_rows. */
void look_for_unindexed(FilteredSearch *search, const MetaPage &meta);

/* Graph distance, Euclidean or taxicab, from a query that is not long itself, below which
 * there are no rows too long for the index: three quarters of the least norm of theirs, or
 * a little less. */
float no_huge_rows_below(Metric metric);

/* With rows that are too long for the index, which then are the farthest: whether
 * one of them could be among the first. */
bool huge_rows_matter(const FilteredSearch *search);

} /* namespace vecext::pg */
