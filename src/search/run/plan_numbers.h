/*
 * plan_numbers.h: numbers in the lists of a plan node.
 *
 * A constant keeps all bits on the way to a parallel worker, and costs nothing to read when a plan is run.
 */
#pragma once

#include <cstring>
#include <type_traits>

#include "pg/compat.h"

extern "C" {
#include "catalog/pg_type_d.h"
#include "nodes/makefuncs.h"
}

namespace vecext::search {

inline Const *make_number(double number)
{
	return makeConst(FLOAT8OID, -1, InvalidOid, sizeof(float8), Float8GetDatum(number), false, FLOAT8PASSBYVAL);
}

inline double number_at(const List *list, int i)
{
	return DatumGetFloat8(static_cast<const Const *>(list_nth(list, i))->constvalue);
}

/* The same for a structure without pointers. */
template <class Plain> Const *make_bytes(const Plain &value)
{
	static_assert(std::is_trivially_copyable_v<Plain>);
	auto *bytes = static_cast<bytea *>(palloc(VARHDRSZ + sizeof(Plain)));
	SET_VARSIZE(bytes, VARHDRSZ + sizeof(Plain));
	std::memcpy(VARDATA(bytes), &value, sizeof(Plain));
	return makeConst(BYTEAOID, -1, InvalidOid, -1, PointerGetDatum(bytes), false, false);
}

template <class Plain> Plain bytes_at(const List *list, int i)
{
	Plain value;
	std::memcpy(&value, VARDATA(DatumGetPointer(list_nth_node(Const, list, i)->constvalue)), sizeof(Plain));
	return value;
}

} /* namespace vecext::search */
