/*
 * filtered_search.h: a vector scan's search of an hnsw index: the nearest
 * rows that pass a filter, in order, however few they are.
 *
 * A search finds a batch of `wanted` matching rows and sorts them by their exact
 * distances. When the executor wants more, the next batch searches from the
 * beginning for four times as many and leaves out what was returned: a search
 * keeps nothing but its results between batches, and the sum of all is at most a
 * third more than the last one. No row of a batch is returned before all of it were
 * found, and found to be visible: one that came later could only be left out.
 *
 * Without a filter, and where the plan tells that fewer rows may be read than LIMIT
 * has (there is a condition and a lesser LIMIT above), hnsw.iterative_scan makes the
 * search one that goes on as rows are read, each batch beginning where the last one
 * stopped. Should it come to its end, batches as above
 * follow. With a filter only the first batch is made smaller.
 *
 * Where enough of the nearest rows are expected to pass, an index scan finds them,
 * with a beam (IndexSearch) and batches of its own; a walk that knows of the filter
 * (hnsw/filtered_search.h) takes over where they did not.
 *
 * Rows without a distance (NULL, zero norm under cosine) are not in the index. When
 * a walk runs out of rows an exact strategy takes over, which finds them. Where
 * they are to come first, or where the filter lets some of them pass that the index
 * knows nothing of, an exact strategy is taken from the start if the index says
 * that the table has such rows (IndexState::unindexed). So it is where the table
 * has rows so long that their distances may overflow, or the query is; but by
 * Euclidean and taxicab distance such rows are the farthest, and a walk that came
 * to enough nearer ones is right.
 *
 * A range is a bound on the distance that the filter has, too: a walk need not go
 * beyond it, and finds all rows there are when it comes to its end.
 *
 * Where all rows are asked for, an exact strategy finds them and the SQL operator measures
 * them, so that rows and order are those of a sort.
 *
 * search_state.h has the parts of a search, ../README.md the files that work on them.
 */
#pragma once

#include "search/run/search_method.h"

namespace vecext::search {

/* Forgets what the index search knows of the query. */
void restart_search(FilteredSearch *search);

/* Puts the next row into `slot`; false at the end. */
bool next_filtered_row(FilteredSearch *search, TupleTableSlot *slot);

/* Adds to the counters what a search that goes on has done by now. */
void count_stream(FilteredSearch *search);

/* Releases the scan that a batch without an order may still have open. */
void end_table_scan(FilteredSearch *search);

/* The distance of the row that was returned last, as the operator has it to the last
 * bit; false where only the operator can tell. */
bool distance_of_returned(const SearchPlan &plan, const ScanQuery &query, const ReturnedRows &returned,
						  double *distance);

/* Name of a strategy in EXPLAIN. */
const char *strategy_name(Strategy strategy);

} /* namespace vecext::search */
