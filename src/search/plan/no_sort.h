/*
 * no_sort.h: keeps PostgreSQL from sorting rows that a search can give in order.
 *
 * A sort is chosen by guesses, and cannot change its mind. Vector Search counts while it runs, and its exact strategies
 * are that sort. So if an index gives the order and a LIMIT or a bound ends it, the search is the only plan.
 *
 * Costs decide only where another plan can find the rows in a way that the search cannot: by a unique key, by their
 * addresses, by a bound on another distance, or through a join that gives no list of keys (join_keys.h). Only nested loops
 * keep the order, so a join is sorted too if those would waste more than the sort costs.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::search {

/* Adds these paths of Vector Search to a table. Without joins, the best of them may replace all its paths. */
void offer_searches(PlannerInfo *root, RelOptInfo *rel, const List *paths);

/* Marks and prices a search of `rel` that is to be taken. offer_searches() does that for its own. */
void leave_no_rival(PlannerInfo *root, RelOptInfo *rel, Path *search);

/* Whether a search, and not a sort, gives this ordered path of a table or a join its order. */
bool has_order_of_search(const Path *path);

/* If `rel` is a parent of partitions or a join, and has all tables: leaves it only the paths in the order of such a
 * search. Removes those in the order of any search whose loops waste too much. */
void keep_order_of_search(PlannerInfo *root, RelOptInfo *rel);

} /* namespace vecext::search */
