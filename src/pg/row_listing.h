/*
 * row_listing.h: lets a search ask payload indexes for the rows of its filter, though neither knows the other.
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "nodes/execnodes.h"
}

namespace vecext::pg {

struct RowListing {
	ScanState *scan;   /* the quals of its plan are the filter */
	PlanState *bitmap; /* the plan that the listing replaces */
	double budget;     /* in nanoseconds; may be infinite */

	/* Gets the rows in the order of the table. Unless `recheck`, a row passes all conditions of the bitmap. */
	void (*add)(void *state, BlockNumber block, OffsetNumber offset, bool recheck);
	void *state;
};

enum class Listed {
	kUnable,    /* nothing was added, and the bitmap's plan must run */
	kTooCostly, /* nothing was added */
	kByPart,
	kByWholeFilter,
};

/* Set when the library is loaded. */
inline Listed (*list_rows)(const RowListing &listing) = nullptr;

} /* namespace vecext::pg */
