/*
 * exact_search.h: the strategies that measure every row that passes the filter: those of
 * a bitmap (kExact) or of the table (kTable). They alone find rows that the index leaves
 * out, and those without a distance, which get a rank instead.
 *
 * An error may jump over a search: scans hold nothing but what belongs to the resource owner.
 */
#pragma once

#include "hnsw/search/sources.h"
#include "search/run/search_state.h"

namespace vecext::search {

/* Whether rows can be read that a bitmap knows only the page of. Table access methods
 * need not have such scans. */
bool can_read_members(const FilteredSearch &search);

/* Sets ScanQuery::by_operator. */
void measure_by_operator(FilteredSearch &search);
/* After that: replaces the distances of the batch by the operator's. */
void measure_batch_again(FilteredSearch &search);

/* After begin_strategy(): fills the batch with the `sought` nearest rows, or with as many as work_mem has room for,
 * because the next batch reads everything anew. Returns that number. Without ScanQuery::by_operator, `graph`
 * measures them. A scan of the table without an order is only begun, in Batch::table_scan. */
uint32 search_exactly(FilteredSearch &search, uint32 sought, const hnsw::IndexSearch *graph);

/* The same over an inverted index. Each call finds several times the rows that were returned. */
void search_by_operator(FilteredSearch &search);

} /* namespace vecext::search */
