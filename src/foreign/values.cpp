/*
 * values.cpp: see values.h.
 */
#include "foreign/values.h"

extern "C" {
#include "catalog/pg_type.h"
#include "mb/pg_wchar.h"
#include "parser/parse_type.h"
#include "utils/array.h"
#include "utils/builtins.h"
#include "utils/jsonb.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"
}

namespace vecext::foreign {

namespace {

/* Without its schema, which the other side does not share. */
char *plain_type_name(Oid type, int32 modifier)
{
	if (const Oid element = get_element_type(type); OidIsValid(element))
		return psprintf("%s[]", plain_type_name(element, modifier));
	HeapTuple tuple = typeidType(type);
	char *name = typeTypeName(tuple);
	const Oid printer = reinterpret_cast<Form_pg_type>(GETSTRUCT(tuple))->typmodout;
	ReleaseSysCache(tuple);
	if (modifier < 0)
		return name;
	if (!OidIsValid(printer))
		return psprintf("%s(%d)", name, modifier);
	return psprintf("%s%s", name, DatumGetCString(OidFunctionCall1(printer, Int32GetDatum(modifier))));
}

std::string_view encode_elements(ArrayType *array)
{
	const Message out;
	ArrayIterator elements = array_create_iterator(array, 0, nullptr);
	Datum value;
	for (bool is_null; array_iterate(elements, &value, &is_null);) {
		CHECK_FOR_INTERRUPTS();
		out.field(encode_value(ARR_ELEMTYPE(array), value, is_null));
	}
	return out.bytes();
}

} /* namespace */

std::string_view to_utf8(std::string_view text)
{
	const char *converted = pg_server_to_any(text.data(), static_cast<int>(text.size()), PG_UTF8);
	return converted == text.data() ? text : converted;
}

char *from_utf8(std::string_view text)
{
	char *converted = pg_any_to_server(text.data(), static_cast<int>(text.size()), PG_UTF8);
	return converted == text.data() ? pnstrdup(converted, text.size()) : converted;
}

Datum parse_json(std::string_view utf8)
{
	return DirectFunctionCall1(jsonb_in, CStringGetDatum(from_utf8(utf8)));
}

Datum bytea_of(std::string_view bytes)
{
	return PointerGetDatum(cstring_to_text_with_len(bytes.data(), static_cast<int>(bytes.size())));
}

std::string_view bytes_of(Datum varlena)
{
	const bytea *value = DatumGetByteaPP(varlena);
	return {VARDATA_ANY(value), VARSIZE_ANY_EXHDR(value)};
}

const char *listed_type(Oid type)
{
	const Oid element = get_element_type(type);
	const auto *builtin =
		std::ranges::find(rows::kBuiltinTypes, OidIsValid(element) ? element : type, &rows::BuiltinType::oid);
	const char *name = plain_type_name(type, -1);
	const bool is_listed = builtin != std::end(rows::kBuiltinTypes) || rows::is_among(name, rows::kOwnTypes) ||
						   strcmp(name, "point_id[]") == 0;
	return is_listed ? name : nullptr;
}

void put_column(const Message &out, Form_pg_attribute column)
{
	out.field(to_utf8(NameStr(column->attname)));
	out.field(column->atttypid == INT8OID ? "bigint" : plain_type_name(column->atttypid, column->atttypmod));
}

rows::Field encode_value(Oid type, Datum value, bool is_null)
{
	if (is_null)
		return std::nullopt;
	if (type == TEXTOID)
		return to_utf8(bytes_of(value));
	if (type == JSONBOID) {
		const Message out;
		Jsonb *json = DatumGetJsonbP(value);
		out.append(&rows::kJsonbVersion, 1);
		JsonbToCString(out.text, &json->root, VARSIZE(json));
		return to_utf8(out.bytes());
	}
	Oid function;
	bool is_varlena;
	getTypeBinaryOutputInfo(type, &function, &is_varlena);
	return bytes_of(PointerGetDatum(OidSendFunctionCall(function, value)));
}

void put_listed_value(const Message &out, Oid type, Datum value, bool is_null)
{
	out.field(plain_type_name(type, -1));
	out.field(!is_null && type_is_array(type) ? encode_elements(DatumGetArrayTypeP(value))
											  : encode_value(type, value, is_null));
}

ValueDecoder::ValueDecoder(Form_pg_attribute column)
	: attribute(column->attnum), type(column->atttypid), modifier(column->atttypmod)
{
	Oid function;
	getTypeBinaryInputInfo(type, &function, &parameter);
	fmgr_info(function, &receive);
}

/* Functions that receive a value may write behind it, so it is copied. */
Datum ValueDecoder::decode(std::string_view bytes)
{
	if (type == JSONBOID && bytes.starts_with(rows::kJsonbVersion))
		return parse_json(bytes.substr(1));
	const int size = static_cast<int>(bytes.size());
	StringInfoData buffer = {static_cast<char *>(palloc(bytes.size() + 1)), size, size + 1, 0};
	buffer.data[bytes.copy(buffer.data, bytes.size())] = '\0';
	return ReceiveFunctionCall(&receive, &buffer, parameter, modifier);
}

/* The shard key's name is longer if a vector has taken it. */
SpecialColumns::SpecialColumns(TupleDesc table)
{
	for (int i = 0; i < table->natts; i++) {
		const FormData_pg_attribute *column = TupleDescAttr(table, i);
		const std::string_view name = NameStr(column->attname);
		if (name == "id" && strcmp(plain_type_name(column->atttypid, -1), "point_id") == 0)
			id = column->attnum;
		else if (name == "version" && column->atttypid == INT8OID)
			version = column->attnum;
		else if (name.starts_with("shard_key") && column->atttypid == JSONBOID)
			key = column->attnum;
	}
}

} /* namespace vecext::foreign */
