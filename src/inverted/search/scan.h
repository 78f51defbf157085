/*
 * scan.h: the index scans for ORDER BY column <op> query, and for the conditions @@ and &&.
 *
 * Of sparse vectors and texts it returns every row, in the order of a sort. Of other values it may miss some.
 */
#pragma once

#include <span>

#include "pages/index_method.h"

namespace vecext::inverted {

/* Sets the functions for scans and their cost. */
void set_scan_callbacks(IndexAmRoutine *routine);

/* Tells a scan that has not begun how many rows will be read, and which rows it must pass over. */
void expect_rows(IndexScanDesc scan, uint32 rows, std::span<const ItemPointerData> left_out);

} /* namespace vecext::inverted */
