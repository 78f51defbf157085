/*
 * toast.h: reads values from TOAST without an index scan.
 *
 * PostgreSQL sets up a scan for each value, which costs more than reading two chunks. This reads the pages directly
 * (toast_pages.h). Whatever is unexpected is left to PostgreSQL, which also reports all damage.
 */
#pragma once

#include <span>

#include "pg/compat.h"

namespace vecext::pg {

varlena *detoast_extended(Datum datum);

/* Gives what PG_DETOAST_DATUM() gives. */
inline varlena *detoast(Datum datum)
{
	auto *value = reinterpret_cast<varlena *>(DatumGetPointer(datum));
	return VARATT_IS_EXTENDED(value) ? detoast_extended(datum) : value;
}

/* Keeps one table's TOAST relation open for many values. If that is larger than shared buffers, it is read through
 * a ring. It belongs to the resource owner of the first read, so an error may jump over it. It keeps no pin. */
struct ToastValues;

/* A pass over a table reads each value once, so it takes the ring for smaller relations too. */
enum class ToastUse { kSearches, kOnePass };

/* In the current memory context, which must last until close_toast_values(). */
ToastValues *open_toast_values(ToastUse use = ToastUse::kSearches);
void close_toast_values(ToastValues *values);

/* Like detoast(). */
Datum detoasted(ToastValues *values, Datum datum);

/* Sets *pointer if the value lies in a TOAST relation. */
bool is_in_toast(Datum datum, varatt_external *pointer);

/* Reads the pages of such values together, up to the limit of pg/read_ahead.h. */
void read_values_ahead(ToastValues *values, std::span<const varatt_external> pointers);

/* The valid index of a TOAST relation. The relation and all its indexes stay locked until the transaction ends. */
Oid lock_toast_index(Oid toast);

} /* namespace vecext::pg */
