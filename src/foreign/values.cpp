/*
 * values.cpp: see values.h.
 */
#include "foreign/values.h"

extern "C" {
#include "access/transam.h"
#include "catalog/heap.h"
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

bool is_id_column(const FormData_pg_attribute *column)
{
	const Oid type = column->atttypid;
	return strcmp(NameStr(column->attname), "id") == 0 &&
		   (type == INT8OID || type == UUIDOID || strcmp(plain_type_name(type, -1), "point_id") == 0);
}

void put_value(const Message &out, Oid type, NullableDatum value, ValueForm form)
{
	if (form == ValueForm::kItself || value.isnull)
		return out.field(encode_value(type, value.value, value.isnull));
	const IdBytes id = id_of_value(type, value.value, form);
	out.field(view_of_id(id));
}

std::string_view encode_elements(ArrayType *array, ValueForm form)
{
	const Message out;
	ArrayIterator elements = array_create_iterator(array, 0, nullptr);
	for (NullableDatum each{}; array_iterate(elements, &each.value, &each.isnull);) {
		CHECK_FOR_INTERRUPTS();
		put_value(out, ARR_ELEMTYPE(array), each, form);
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
	if (type == VARCHAROID)
		return "text";
	const Oid element = get_element_type(type);
	const auto *builtin =
		std::ranges::find(rows::kBuiltinTypes, OidIsValid(element) ? element : type, &rows::BuiltinType::oid);
	const char *name = plain_type_name(type, -1);
	const bool is_listed = builtin != std::end(rows::kBuiltinTypes) || rows::is_among(name, rows::kOwnTypes) ||
						   strcmp(name, "point_id[]") == 0 || name == rows::kTextQueryType;
	return is_listed ? name : nullptr;
}

/* Only a view can have a column with the name of a system column. */
std::string_view column_name(Form_pg_attribute column)
{
	const char *name = NameStr(column->attname);
	return to_utf8(SystemAttributeByName(name) ? psprintf("vector %s", name) : name);
}

const char *column_type(Form_pg_attribute column)
{
	if (is_id_column(column))
		return "point_id";
	return column->atttypid == INT8OID ? "bigint" : plain_type_name(column->atttypid, column->atttypmod);
}

void put_column(const Message &out, Form_pg_attribute column)
{
	out.field(column_name(column));
	out.field(column_type(column));
}

rows::Field encode_value(Oid type, Datum value, bool is_null)
{
	if (is_null)
		return std::nullopt;
	if (type == TEXTOID || type == VARCHAROID)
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
	if (type == JSONPATHOID || (type >= FirstNormalObjectId && plain_type_name(type, -1) == rows::kTextQueryType)) {
		getTypeOutputInfo(type, &function, &is_varlena);
		return to_utf8(psprintf("%s%s", type == JSONPATHOID ? "\1" : "",
								OidOutputFunctionCall(function, value))); /* its version */
	}
	getTypeBinaryOutputInfo(type, &function, &is_varlena);
	return bytes_of(PointerGetDatum(OidSendFunctionCall(function, value)));
}

void put_listed_value(const Message &out, Oid type, NullableDatum value, ValueForm form)
{
	const bool is_array = type_is_array(type);
	out.field(form == ValueForm::kItself ? listed_type(type) : is_array ? "point_id[]" : "point_id");
	if (is_array && !value.isnull)
		out.field(encode_elements(DatumGetArrayTypeP(value.value), form));
	else
		put_value(out, type, value, form);
}

ValueDecoder::ValueDecoder(Form_pg_attribute column) : ValueDecoder(column->atttypid, is_id_column(column))
{
	attribute = column->attnum;
	modifier = column->atttypmod;
}

ValueDecoder::ValueDecoder(Oid value_type, bool holds_id) : type(value_type), is_id(holds_id)
{
	Oid function;
	getTypeBinaryInputInfo(type, &function, &parameter);
	fmgr_info(function, &receive);
}

/* Functions that receive a value may write behind it, so it is copied. */
Datum ValueDecoder::decode(std::string_view bytes)
{
	if (is_id)
		return value_of_id(bytes, type);
	if (type == TEXTOID || type == VARCHAROID)
		return CStringGetTextDatum(from_utf8(bytes));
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
		if (is_id_column(column))
			id = column->attnum;
		else if (name == "version" && column->atttypid == INT8OID)
			version = column->attnum;
		else if (name.starts_with("shard_key") && column->atttypid == JSONBOID)
			key = column->attnum;
	}
}

} /* namespace vecext::foreign */
