/*
 * index_scan.h: rows from an index scan (IndexSearch), nearest first, with the filter
 * evaluated on each until enough have passed. It looks at nodes in better order than a
 * walk that knows of the filter, and is right where enough of the nearest rows pass.
 *
 * Without a filter a scan can go on as the executor reads (Batch::streams);
 * then the caller takes its rows by next_found(). Called with the index search's
 * context current.
 */
#pragma once

#include "search/run/search_state.h"

namespace vecext::search {

/* Whether to begin with an index scan: where what it finds will do. */
bool begins_with_scan(const Choice &choice, const Batch &batch);

/* What became of a scan. */
enum class ScanEnd {
	kEnough,     /* as many rows passed as are sought, the nearest */
	kAllInRange, /* fewer passed, and the other rows lie beyond the range */
	kTooFew,     /* there may be more, or nearer ones */
	kElsewhere,  /* so few passed that the matches must lie elsewhere */
};

/* Leaves the rows that pass in batch.rows. *met counts the rows that it looked at. */
ScanEnd scan_index(const SearchPlan &plan, const ScanQuery &query, const hnsw::MetaPage &meta, const Choice &choice,
				   Batch &batch, FilteredCounters &counters, uint64 *met);

/* Begins a scan that goes on as hnsw.iterative_scan says. It finds the first rows, which the caller is to take and to fetch. */
void start_index_scan(const SearchPlan &plan, const ScanQuery &query, const hnsw::MetaPage &meta, const Choice &choice,
					  Batch &batch, FilteredCounters &counters);

/* Puts a row that an index scan found into `slot`; false if it is not visible, or has no distance. */
bool fetch_found(const SearchPlan &plan, const hnsw::FoundRow &found, TupleTableSlot *slot);

/* Tells of the rows that come next; how many. */
uint32 announce_found(const SearchPlan &plan);

/* Moves what the scan has counted to the counters of the search. */
void count_scan(const SearchPlan &plan, FilteredCounters &counters);

} /* namespace vecext::search */
