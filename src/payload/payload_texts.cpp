/*
 * payload_texts.cpp: SQL functions that give the strings of a payload as texts, for BM25.
 *
 * The strings of one document are joined by line breaks, at which every tokenizer splits.
 */
#include "pg/compat.h"

extern "C" {
#include "catalog/pg_type.h"
#include "lib/stringinfo.h"
#include "miscadmin.h"
#include "utils/array.h"
#include "utils/builtins.h"
}

#include "payload/compiled_filter.h"
#include "payload/jsonb_view.h"
#include "pg/arena.h"
#include "pg/error.h"

namespace vecext::payload {

namespace {

class JoinedStrings {
public:
	void add(std::string_view string)
	{
		CHECK_FOR_INTERRUPTS();
		if (joined_.data == nullptr)
			initStringInfo(&joined_);
		else
			appendStringInfoChar(&joined_, '\n');
		appendBinaryStringInfo(&joined_, string.data(), static_cast<int>(string.size()));
	}

	/* NULL without any string. */
	NullableDatum finish() const
	{
		if (joined_.data == nullptr)
			return {0, true};
		text *result = cstring_to_text_with_len(joined_.data, joined_.len);
		pfree(joined_.data);
		return {PointerGetDatum(result), false};
	}

private:
	StringInfoData joined_ = {};
};

template <class Add> void for_each_string(const filter::PayloadPath &path, const JsonbView &value, Add add)
{
	filter::any_item(path, value, [&](const JsonbView &item) {
		if (item.kind() == filter::JsonKind::kString)
			add(item.text());
		return false;
	});
}

NullableDatum text_at(const filter::PayloadPath &path, const JsonbView &value)
{
	JoinedStrings strings;
	for_each_string(path, value, [&](std::string_view string) { strings.add(string); });
	return strings.finish();
}

filter::PayloadPath text_path_argument(FunctionCallInfo fcinfo, int argument)
{
	const text *path = PG_GETARG_TEXT_PP(argument);
	const auto parsed = filter::parse_path(view_of(path), pg::context_arena(CurrentMemoryContext));
	if (!parsed.is_ok())
		ereport(ERROR, errcode(ERRCODE_INVALID_PARAMETER_VALUE),
				errmsg("invalid payload path \"%s\"", text_to_cstring(path)),
				errdetail("%s", parsed.status().message()));
	return parsed.value();
}

/* For the arguments (payload, path, nested): calls visit(the rest of the path, object) for each object of the array. */
template <class Visit> void for_each_object(FunctionCallInfo fcinfo, Visit visit)
{
	const filter::PayloadPath path = text_path_argument(fcinfo, 1);
	filter::PayloadPath array = text_path_argument(fcinfo, 2);
	if (array.end()[-1].kind != filter::PathStep::kEach)
		array = filter::each_element(array, pg::context_arena(CurrentMemoryContext));
	if (path.size <= array.size || !(filter::PayloadPath{path.steps, array.size} == array))
		ereport(ERROR, errcode(ERRCODE_INVALID_PARAMETER_VALUE),
				errmsg("payload path \"%s\" is not inside the elements of \"%s\"",
					   text_to_cstring(PG_GETARG_TEXT_PP(1)), text_to_cstring(PG_GETARG_TEXT_PP(2))));
	const filter::PayloadPath inside = {path.steps + array.size, path.size - array.size};
	filter::any_value(array.begin(), array.end(), JsonbView(PG_GETARG_JSONB_P(0)), [&](const JsonbView &element) {
		if (element.kind() == filter::JsonKind::kObject)
			visit(inside, element);
		return false;
	});
}

Datum result_of(FunctionCallInfo fcinfo, NullableDatum result)
{
	fcinfo->isnull = result.isnull;
	return result.value;
}

} /* namespace */

/* payload_text(payload): the strings at any depth, without the keys. */
VECEXT_FUNCTION(vecext_payload_whole_text)
{
	JoinedStrings strings;
	JsonbIterator *iterator = JsonbIteratorInit(&PG_GETARG_JSONB_P(0)->root);
	JsonbValue value;
	for (JsonbIteratorToken token; (token = JsonbIteratorNext(&iterator, &value, false)) != WJB_DONE;)
		if ((token == WJB_VALUE || token == WJB_ELEM) && value.type == jbvString)
			strings.add({value.val.string.val, static_cast<size_t>(value.val.string.len)});
	return result_of(fcinfo, strings.finish());
}

/* payload_text(payload, path) */
VECEXT_FUNCTION(vecext_payload_text)
{
	return result_of(fcinfo, text_at(text_path_argument(fcinfo, 1), JsonbView(PG_GETARG_JSONB_P(0))));
}

/* payload_texts(payload, path, nested): one text for each object of the array that has a string at the path. */
VECEXT_FUNCTION(vecext_payload_texts)
{
	ArrayBuildState *texts = initArrayResult(TEXTOID, CurrentMemoryContext, false);
	for_each_object(fcinfo, [&](const filter::PayloadPath &inside, const JsonbView &object) {
		if (const NullableDatum joined = text_at(inside, object); !joined.isnull)
			accumArrayResult(texts, joined.value, false, TEXTOID, CurrentMemoryContext);
	});
	return makeArrayResult(texts, CurrentMemoryContext);
}

/* payload_strings(payload, path [, nested]): with `nested`, a NULL follows the strings of each object. */
VECEXT_FUNCTION(vecext_payload_strings)
{
	ArrayBuildState *strings = initArrayResult(TEXTOID, CurrentMemoryContext, false);
	const auto add = [strings](std::string_view string) {
		CHECK_FOR_INTERRUPTS();
		const text *copy = cstring_to_text_with_len(string.data(), static_cast<int>(string.size()));
		accumArrayResult(strings, PointerGetDatum(copy), false, TEXTOID, CurrentMemoryContext);
	};
	if (PG_NARGS() == 2)
		for_each_string(text_path_argument(fcinfo, 1), JsonbView(PG_GETARG_JSONB_P(0)), add);
	else
		for_each_object(fcinfo, [&](const filter::PayloadPath &inside, const JsonbView &object) {
			const int before = strings->nelems;
			for_each_string(inside, object, add);
			if (strings->nelems > before)
				accumArrayResult(strings, 0, true, TEXTOID, CurrentMemoryContext);
		});
	return makeArrayResult(strings, CurrentMemoryContext);
}

} /* namespace vecext::payload */
