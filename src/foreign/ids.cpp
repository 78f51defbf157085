/*
 * ids.cpp: see ids.h.
 */
#include "foreign/ids.h"

extern "C" {
#include "access/transam.h"
#include "catalog/pg_type.h"
#include "utils/array.h"
#include "utils/lsyscache.h"

PGDLLEXPORT Datum vecext_int8_to_point_id(PG_FUNCTION_ARGS);
PGDLLEXPORT Datum vecext_point_id_bound(PG_FUNCTION_ARGS);
PGDLLEXPORT Datum vecext_point_id_key_int8(PG_FUNCTION_ARGS);
PGDLLEXPORT Datum vecext_point_id_out(PG_FUNCTION_ARGS);
PGDLLEXPORT Datum vecext_point_id_to_int8(PG_FUNCTION_ARGS);
PGDLLEXPORT Datum vecext_point_id_to_uuid(PG_FUNCTION_ARGS);
PGDLLEXPORT Datum vecext_uuid_to_point_id(PG_FUNCTION_ARGS);
}

#include "pg/arena.h"

namespace vecext::foreign {

namespace {

Datum id_of_integer(int64 number, ValueForm form)
{
	if (form == ValueForm::kIdFrom || form == ValueForm::kIdAfter)
		return DirectFunctionCall2(vecext_point_id_bound, Int64GetDatum(number),
								   BoolGetDatum(form == ValueForm::kIdAfter));
	return DirectFunctionCall1(form == ValueForm::kId ? vecext_int8_to_point_id : vecext_point_id_key_int8,
							   Int64GetDatum(number));
}

bool is_key_of_negative(const IdBytes &id)
{
	return id[0] == 0 && id[1] != 0;
}

} /* namespace */

IdBytes id_of_bytes(std::string_view bytes)
{
	IdBytes id{};
	bytes.copy(reinterpret_cast<char *>(id.data()), id.size());
	return id;
}

char *text_of_id(const IdBytes &id)
{
	return DatumGetCString(DirectFunctionCall1(vecext_point_id_out, PointerGetDatum(id.data())));
}

std::span<IdBytes> sorted_once(std::span<IdBytes> ids)
{
	std::ranges::sort(ids);
	return {ids.begin(), std::unique(ids.begin(), ids.end())};
}

IdBytes id_of_value(Oid type, Datum value, ValueForm form)
{
	if (type != INT2OID && type != INT4OID && type != INT8OID && type != UUIDOID)
		return id_of_bytes({DatumGetPointer(value), rows::kIdBytes});
	const Datum made = type == UUIDOID ? DirectFunctionCall1(vecext_uuid_to_point_id, value)
					   : type == INT8OID
						   ? id_of_integer(DatumGetInt64(value), form)
						   : id_of_integer(type == INT4OID ? DatumGetInt32(value) : DatumGetInt16(value), form);
	const IdBytes id = id_of_bytes({DatumGetPointer(made), rows::kIdBytes});
	pfree(DatumGetPointer(made));
	return id;
}

Datum value_of_id(std::string_view bytes, Oid type)
{
	auto *id = static_cast<IdBytes *>(palloc(sizeof(IdBytes)));
	*id = id_of_bytes(bytes);
	if (type != INT8OID && type != UUIDOID)
		return PointerGetDatum(id);
	return DirectFunctionCall1(type == INT8OID ? vecext_point_id_to_int8 : vecext_point_id_to_uuid,
							   PointerGetDatum(id));
}

std::span<IdBytes> named_ids(Oid type, NullableDatum value)
{
	ArenaVector<IdBytes> ids;
	ids.init(pg::context_arena(CurrentMemoryContext), 1);
	const auto add = [&ids](Oid own_type, NullableDatum each) {
		CHECK_FOR_INTERRUPTS();
		if (each.isnull)
			return;
		if (const IdBytes id = id_of_value(own_type, each.value, ValueForm::kIdKey); !is_key_of_negative(id))
			ids.push_back(id);
	};
	if (value.isnull || !type_is_array(type)) {
		add(type, value);
		return {ids.begin(), ids.end()};
	}
	ArrayType *array = DatumGetArrayTypeP(value.value);
	ArrayIterator elements = array_create_iterator(array, 0, nullptr);
	for (NullableDatum each{}; array_iterate(elements, &each.value, &each.isnull);)
		add(ARR_ELEMTYPE(array), each);
	return sorted_once(ids);
}

Var *id_column_in(const void *expression, AttrNumber id)
{
	const auto *cast = static_cast<const FuncExpr *>(expression);
	if (IsA(cast, FuncExpr) && cast->funcid >= FirstNormalObjectId && list_length(cast->args) == 1) {
		Var *column = id_column_in(linitial(cast->args), id);
		FmgrInfo function{};
		if (column)
			fmgr_info(cast->funcid, &function);
		return function.fn_addr == vecext_point_id_to_int8 || function.fn_addr == vecext_point_id_to_uuid ? column
																										  : nullptr;
	}
	auto *column = static_cast<Var *>(const_cast<void *>(expression));
	return IsA(column, Var) && id > 0 && column->varattno == id ? column : nullptr;
}

} /* namespace vecext::foreign */
