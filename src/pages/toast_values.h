/*
 * toast_values.h: values that lie out of line, in a table's TOAST relation, read one
 * after the other.
 *
 * PostgreSQL opens the TOAST relation and its index and begins a scan for each value.
 * A search that measures dozens of rows of the table spends most of its time there;
 * here relation, index and scan stay open, and each value is one descent of the index.
 * Only for values stored as they are (STORAGE EXTERNAL, the default of vectors). All
 * else, and whatever looks wrong, is left to PostgreSQL, whose errors are the better ones.
 *
 * Belongs to the resource owner that is current at the first read, like a node of a
 * plan: an error may jump over it. No pin is kept between calls.
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "executor/tuptable.h"
#include "utils/snapshot.h"
}

namespace vecext::pages {

struct ToastValues {
	MemoryContext context; /* of the scan */
	Relation toast;        /* null until a value was read */
	Relation *indexes;
	int index_count;
	IndexScanDesc scan;
	TupleTableSlot *slot;
	SnapshotData snapshot;
};

/* In the current memory context, which must last until close_toast_values(). */
ToastValues *open_toast_values();
void close_toast_values(ToastValues *values);

/* `datum` itself if it is neither compressed nor out of line, else its value in the
 * current memory context. */
Datum detoasted(ToastValues *values, Datum datum);

} /* namespace vecext::pages */
