/*
 * plan_rows.h: runs a bitmap plan below a Vector Search within a budget, and collects its rows.
 *
 * A B-tree pauses when its budget is spent, and a greater budget goes on from there. Other indexes cannot stop, so their
 * conditions are first tried on random rows. An intersection leaves out the parts that are too large, and the rows are
 * rechecked instead.
 *
 * A TIDBitmap hashes, sorts and decodes an entry for each page. Where few rows match, that is an entry for each row,
 * and takes longer than the search. So B-trees give sorted lists instead.
 */
#pragma once

#include "search/run/search_state.h"

namespace vecext::search {

/* Sets search.bitmap from the first of its plans that needs no more than `budget` nanoseconds, which may be infinite.
 * False if there is none. `table` has the rows and pages of today. Earlier members stay valid for a running source. */
bool make_bitmap(FilteredSearch &search, const FilterEstimates &table, double budget);

} /* namespace vecext::search */
