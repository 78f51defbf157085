/*
 * strategy_choice.h: how a batch goes about it: how many rows it looks for, by which
 * strategy, how much that may cost, and what comes instead if it fails. regime.h has the
 * model of costs; here it meets the estimates of the plan, which are corrected by what a
 * batch learns: the bitmap's true count, a sample of nodes.
 *
 * A choice may make the bitmap (search->members), which runs the plan below the node. It
 * is made with the index search's context current, after hold_handle().
 */
#pragma once

#include "search/run/filtered_search.h"

namespace vecext::pg {

/* Rows that a batch seeks at most. */
constexpr uint32 kMaxSought = 1u << 28;

/* Sets the rows sought, and by them the rows wanted and ef. */
void set_effort(FilteredSearch *search, uint32 sought);

/* Whether reading is likely to end before all rows wanted are read. */
bool reads_on_demand(const FilteredSearch *search);

/* Whether a row is left out that is found after a farther one was returned. */
bool keeps_strict_order(const FilteredSearch *search);

/* What is known by now, with the share of matches that search->strategy will meet. */
Outlook outlook_of_walk(const FilteredSearch *search);

/* Whether vecext.filter_strategy says which strategy a search with a filter takes. */
bool is_forced(const FilteredSearch *search);

/* The strategy that a batch begins with. */
Strategy choose_strategy(FilteredSearch *search);

/* What a walk may cost, in the unit of SearchCosts; infinite: anything. */
double effort_limit(const FilteredSearch *search);

/* What to do instead of a walk that did not come to its end, or found too little: the
 * cheapest of walking again with what it learned, walking among the matches, and reading all. */
Strategy next_strategy(FilteredSearch *search);

} /* namespace vecext::pg */
