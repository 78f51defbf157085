/*
 * index_scan.h: rows from an index scan (IndexSearch), nearest first, with the filter
 * evaluated on each until enough have passed. It looks at nodes in better order than a
 * walk that knows of the filter, and is right where enough of the nearest rows pass.
 *
 * Without a filter a scan can go on as the executor reads (FilteredSearch::streams);
 * then the caller takes its rows by next_found(). Called with the index search's
 * context current.
 */
#pragma once

#include "search/run/filtered_search.h"

namespace vecext::pg {

/* Whether to begin with an index scan: where what it finds will do. */
bool begins_with_scan(const FilteredSearch *search);

/* What became of a scan. */
enum class ScanEnd {
	kEnough,    /* as many rows passed as are sought, the nearest */
	kTooFew,    /* there may be more, or nearer ones */
	kElsewhere, /* so few passed that the matches must lie elsewhere */
};

/* Leaves the rows that pass in search->rows. */
ScanEnd scan_index(FilteredSearch *search);

/* Sets the query and finds the first rows, which the caller is to take and to fetch. */
void begin_scan(FilteredSearch *search, IterativeScan iteration);

/* Puts a row that an index scan found into `slot`; false if it is not visible. */
bool fetch_found(FilteredSearch *search, const FoundRow &found, TupleTableSlot *slot);

/* Tells of the rows that come next; how many. */
uint32 announce_found(FilteredSearch *search);

/* Moves what the scan has counted to the counters of the search. */
void count_scan(FilteredSearch *search);

} /* namespace vecext::pg */
