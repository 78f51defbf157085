/*
 * detoast.h: reads a short value from TOAST without an index scan.
 *
 * PostgreSQL sets up a scan for each value, which costs more than reading two chunks. Here the pages of the index
 * are read directly. They are only a hint, because each chunk names its value and its place in it. So a concurrent
 * split needs no care: whatever is unexpected is left to PostgreSQL.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pg {

/* The value as it is stored, perhaps compressed, in the current memory context. Null if PostgreSQL must read it. */
varlena *read_short_toasted(const varatt_external &pointer);

varlena *detoast_extended(Datum datum);

/* Gives what PG_DETOAST_DATUM() gives. */
inline varlena *detoast(Datum datum)
{
	auto *value = reinterpret_cast<varlena *>(DatumGetPointer(datum));
	return VARATT_IS_EXTENDED(value) ? detoast_extended(datum) : value;
}

} /* namespace vecext::pg */
