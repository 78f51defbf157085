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
 * A TOAST relation that is larger than shared buffers is read through a ring (pg/heap_reader.h).
 *
 * Belongs to the resource owner that is current at the first read, like a node of a
 * plan: an error may jump over it. No pin is kept between calls.
 */
#pragma once

#include <span>

#include "pg/heap_reader.h"

extern "C" {
#include "utils/snapshot.h"
}

namespace vecext::pages {

/* A pass over a table reads each value once, so it takes the ring for smaller relations too. */
enum class ToastUse { kSearches, kOnePass };

struct ToastValues {
	ToastUse use;
	MemoryContext context; /* of the scan */
	Relation toast;        /* null until a value was read */
	Relation *indexes;
	int index_count;
	IndexScanDesc scan;
	pg::HeapReader chunks;
	TupleTableSlot *slot;
	SnapshotData snapshot;
};

/* In the current memory context, which must last until close_toast_values(). */
ToastValues *open_toast_values(ToastUse use = ToastUse::kSearches);
void close_toast_values(ToastValues *values);

/* `datum` itself if it is neither compressed nor out of line, else its value in the
 * current memory context. */
Datum detoasted(ToastValues *values, Datum datum);

/* Sets *pointer if `datum` is a value that this file reads itself. */
bool is_plain_in_toast(Datum datum, varatt_external *pointer);

/* Reads the pages of such values together (pg/read_ahead.h). Of long values it takes only the first ones. */
void read_values_ahead(ToastValues *values, std::span<const varatt_external> pointers);

} /* namespace vecext::pages */
