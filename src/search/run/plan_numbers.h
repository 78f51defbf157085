/*
 * plan_numbers.h: numbers in the lists of a plan node.
 *
 * A constant keeps all bits on the way to a parallel worker, and costs nothing to read when a plan is run.
 */
#pragma once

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

} /* namespace vecext::search */
