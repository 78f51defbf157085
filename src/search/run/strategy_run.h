/*
 * strategy_run.h: runs the strategy that was chosen for a batch (strategy_choice.h), by an
 * index scan, a walk or an exact search, and says whether what it found will do.
 */
#pragma once

#include "search/run/filtered_search.h"

namespace vecext::pg {

/* Runs search->strategy; kTable instead of kExact where the bitmap's rows cannot be read.
 * Leaves the batch in search->rows, in no order, and sets complete; or makes the search
 * one whose rows come as they are read (streams). False when another strategy must take
 * over. Called with the index search's context current. */
bool run_strategy(FilteredSearch *search, const MetaPage &meta);

} /* namespace vecext::pg */
