/*
 * plan_rows.h: runs the bitmap plan below a Vector Search, and collects its rows.
 *
 * A TIDBitmap hashes, sorts and decodes an entry for each page. Where few rows match, that is an entry
 * for each row, and takes longer than the search. So a small scan of one B-tree does without it.
 */
#pragma once

#include "search/run/search_state.h"

namespace vecext::search {

/* Fills an empty `result` as MultiExecProcNode() fills a bitmap, with the same figures for EXPLAIN.
 * False if a B-tree has far more rows than expected, and too many for `budget` nanoseconds. It can then run again. */
bool read_plan_rows(const PlanBitmap &plan, double budget, pg::FilterRows &result);

/* The number of rows at which that gives up. */
double too_many_rows(const PlanBitmap &plan, double budget);

} /* namespace vecext::search */
