/*
 * scan.h: the index scan for ORDER BY column <op> query.
 *
 * It returns every row of the index, in the order of a sort.
 */
#pragma once

#include "pages/index_method.h"

namespace vecext::inverted {

/* Sets the functions for scans and their cost. */
void set_scan_callbacks(IndexAmRoutine *routine);

} /* namespace vecext::inverted */
