/*
 * exact_search.h: the strategies that measure every row that passes the filter: those of
 * a bitmap (kExact) or of the table (kTable). They alone find rows that the index leaves
 * out, and those without a distance, which get a rank instead.
 *
 * The nearest rows are left in search->rows, in no order, and `complete` says whether they
 * are all. They are as many as are sought, which is raised to what work_mem has room for:
 * the next batch reads everything anew.
 *
 * Called with the index search's context current, after prepare_distances(). An error may
 * jump over a search: scans hold nothing but what belongs to the resource owner.
 */
#pragma once

#include "search/run/filtered_search.h"

namespace vecext::pg {

/* Whether rows can be read that a bitmap knows only the page of. Table access methods
 * need not have such scans. */
bool can_read_members(const FilteredSearch *search);

/* The rows of search->members, if can_read_members(). */
void search_members(FilteredSearch *search);

/* The rows of the table. */
void search_table(FilteredSearch *search);

} /* namespace vecext::pg */
