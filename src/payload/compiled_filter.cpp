/*
 * compiled_filter.cpp: see compiled_filter.h. The database's encoding must be
 * UTF-8, which is what the core's strings are.
 */
#include "payload/compiled_filter.h"

extern "C" {
#include "mb/pg_wchar.h"
#include "utils/builtins.h"
#include "utils/memutils.h"
}

#include "pg/error.h"

namespace vecext::payload {

namespace {

/* The text of a jsonb in `context`. */
std::string_view text_of(const Jsonb *jsonb, MemoryContext context)
{
	const MemoryContext before = MemoryContextSwitchTo(context);
	StringInfoData text;
	initStringInfo(&text);
	JsonbToCString(&text, const_cast<JsonbContainer *>(&jsonb->root), static_cast<int>(VARSIZE(jsonb)));
	MemoryContextSwitchTo(before);
	return {text.data, static_cast<size_t>(text.len)};
}

} /* namespace */

void require_utf8()
{
	if (GetDatabaseEncoding() != PG_UTF8)
		ereport(ERROR, errcode(ERRCODE_FEATURE_NOT_SUPPORTED), errmsg("payload filters need a database in UTF8"));
}

const filter::JsonValue *json_of(const Jsonb *jsonb, MemoryContext context)
{
	const std::string_view text = text_of(jsonb, context);
	const filter::JsonValue *value = nullptr;
	pg::raise_if_error(pg::guarded([&] {
		const auto parsed = filter::parse_json(text, pg::throwing_arena(context));
		value = parsed.is_ok() ? parsed.value() : nullptr;
		return parsed.is_ok() ? Status::ok() : parsed.status();
	}));
	return value;
}

static Status compile_trees(const filter::JsonValue &filter, const filter::JsonValue *schema, Arena arena,
							const filter::Condition **condition)
{
	const auto fields = filter::read_field_schema(schema, arena);
	if (!fields.is_ok())
		return fields.status();
	const auto compiled = filter::compile_filter(filter, fields.value(), arena);
	*condition = compiled.is_ok() ? compiled.value() : nullptr;
	return compiled.is_ok() ? Status::ok() : compiled.status();
}

static const filter::Condition *compile_or_raise(const filter::JsonValue &filter, const filter::JsonValue *schema,
												 MemoryContext context)
{
	const filter::Condition *condition = nullptr;
	pg::raise_if_error(
		pg::guarded([&] { return compile_trees(filter, schema, pg::throwing_arena(context), &condition); }));
	return condition;
}

filter::PayloadPath read_path(const text *path, MemoryContext context)
{
	const MemoryContext before = MemoryContextSwitchTo(context);
	const char *copy = text_to_cstring(path);
	MemoryContextSwitchTo(before);
	filter::PayloadPath steps;
	pg::raise_if_error(pg::guarded([&]() -> Status {
		const auto read = filter::parse_path(copy, pg::throwing_arena(context));
		if (!read.is_ok())
			return Status::error(ErrorKind::kInvalidParameter, "invalid payload path \"%s\"", copy)
				.detail("%s", read.status().message());
		steps = read.value();
		return Status::ok();
	}));
	return steps;
}

filter::FieldType read_field_type(const text *name)
{
	if (const auto type = filter::field_type_named(view_of(name)))
		return *type;
	ereport(ERROR, errcode(ERRCODE_INVALID_PARAMETER_VALUE),
			errmsg("invalid type of a payload field: \"%s\"", text_to_cstring(name)),
			errdetail("A field's type is keyword, integer, float, bool, datetime, uuid, geo or text."));
	pg_unreachable();
}

const filter::Condition *compile_filter(const Jsonb *filter, const Jsonb *schema, MemoryContext context)
{
	require_utf8();
	const filter::JsonValue *tree = json_of(filter, context);
	return compile_or_raise(*tree, schema ? json_of(schema, context) : nullptr, context);
}

/* Parts of a query that is a test. */
constexpr uint32 kTestParts = 4;

static JsonbValue part_of(const Jsonb *query, uint32 i)
{
	return *getIthJsonbValueFromContainer(const_cast<JsonbContainer *>(&query->root), i);
}

static std::string_view view_of(const JsonbValue &string)
{
	return {string.val.string.val, static_cast<size_t>(string.val.string.len)};
}

static bool is_test(const Jsonb *query)
{
	return JB_ROOT_IS_ARRAY(query) && !JB_ROOT_IS_SCALAR(query) && JB_ROOT_COUNT(query) == kTestParts &&
		   part_of(query, 0).type == jbvString && part_of(query, 1).type == jbvString;
}

/* The reverse of query_of_test(). */
static PayloadTest test_in(const Jsonb *query)
{
	JsonbValue value = part_of(query, 2), schema = part_of(query, 3);
	return {view_of(part_of(query, 0)), view_of(part_of(query, 1)), JsonbValueToJsonb(&value),
			schema.type == jbvNull ? nullptr : JsonbValueToJsonb(&schema)};
}

static bool is_part(const Jsonb *query)
{
	return JB_ROOT_IS_ARRAY(query) && !JB_ROOT_IS_SCALAR(query) && JB_ROOT_COUNT(query) == 3 &&
		   part_of(query, 1).type == jbvString && part_of(query, 2).type == jbvNumeric;
}

static const filter::Condition *never_holding(MemoryContext context)
{
	auto *none = new (MemoryContextAlloc(context, sizeof(filter::Condition))) filter::Condition();
	none->kind = filter::ConditionKind::kAny;
	return none;
}

/* Of what query_of_part() gives. */
static const filter::Condition *compile_part(const Jsonb *query, MemoryContext context)
{
	check_stack_depth();
	JsonbValue whole = part_of(query, 0);
	if (whole.type == jbvNull) /* a parameter was NULL */
		return never_holding(context);
	const filter::Condition *condition = compile_query(JsonbValueToJsonb(&whole), context);
	const std::string_view field = view_of(part_of(query, 1));
	const int32 slot = DatumGetInt32(DirectFunctionCall1(numeric_int4, NumericGetDatum(part_of(query, 2).val.numeric)));
	std::optional<uint32_t> only;
	if (slot >= 0)
		only = static_cast<uint32_t>(slot) % filter::kElementSlots;
	pg::raise_if_error(pg::guarded([&] {
		const Arena arena = pg::throwing_arena(context);
		const auto path = filter::parse_path(field, arena);
		if (path.is_ok())
			condition = filter::part_of_nested(*condition, path.value(), only, arena);
		return path.is_ok() ? Status::ok() : path.status();
	}));
	return condition;
}

const filter::Condition *compile_query(const Jsonb *query, MemoryContext context)
{
	require_utf8();
	if (is_part(query))
		return compile_part(query, context);
	if (is_test(query))
		return compile_test(test_in(query), context);
	const filter::JsonValue *tree = json_of(query, context);
	if (tree->kind() == filter::JsonKind::kArray && tree->size() == 2)
		return compile_or_raise(tree->item(0), &tree->item(1), context);
	return compile_or_raise(*tree, nullptr, context);
}

static filter::Leaf leaf_of(const PayloadTest &test, MemoryContext context)
{
	return {test.path, test.test, text_of(test.value, context)};
}

const filter::Condition *compile_test(const PayloadTest &test, MemoryContext context)
{
	require_utf8();
	const filter::Leaf leaf = leaf_of(test, context);
	const filter::JsonValue *schema = test.schema ? json_of(test.schema, context) : nullptr;
	const filter::Condition *condition = nullptr;
	pg::raise_if_error(pg::guarded([&] {
		const Arena arena = pg::throwing_arena(context);
		const auto fields = filter::read_field_schema(schema, arena);
		if (!fields.is_ok())
			return fields.status();
		const auto compiled = filter::compile_leaf(leaf, fields.value(), arena);
		condition = compiled.is_ok() ? compiled.value() : nullptr;
		return compiled.is_ok() ? Status::ok() : compiled.status();
	}));
	return condition;
}

static void push_string(JsonbParseState **state, std::string_view text)
{
	JsonbValue string = {};
	string.type = jbvString;
	string.val.string.val = const_cast<char *>(text.data());
	string.val.string.len = static_cast<int>(text.size());
	pushJsonbValue(state, WJB_ELEM, &string);
}

/* A null where there is none. */
static void push_jsonb(JsonbParseState **state, const Jsonb *jsonb)
{
	JsonbValue value = {};
	value.type = jbvNull;
	if (jsonb != nullptr && !JsonbExtractScalar(const_cast<JsonbContainer *>(&jsonb->root), &value)) {
		value.type = jbvBinary;
		value.val.binary.data = const_cast<JsonbContainer *>(&jsonb->root);
		value.val.binary.len = static_cast<int>(VARSIZE(jsonb) - VARHDRSZ);
	}
	pushJsonbValue(state, WJB_ELEM, &value);
}

Jsonb *query_of_test(const PayloadTest &test)
{
	JsonbParseState *state = nullptr;
	pushJsonbValue(&state, WJB_BEGIN_ARRAY, nullptr);
	push_string(&state, test.path);
	push_string(&state, test.test);
	push_jsonb(&state, test.value);
	push_jsonb(&state, test.schema);
	return JsonbValueToJsonb(pushJsonbValue(&state, WJB_END_ARRAY, nullptr));
}

Jsonb *query_of_part(const Jsonb *query, std::string_view field, int32 slot)
{
	JsonbValue number = {};
	number.type = jbvNumeric;
	number.val.numeric = int64_to_numeric(slot);
	JsonbParseState *state = nullptr;
	pushJsonbValue(&state, WJB_BEGIN_ARRAY, nullptr);
	push_jsonb(&state, query);
	push_string(&state, field);
	pushJsonbValue(&state, WJB_ELEM, &number);
	return JsonbValueToJsonb(pushJsonbValue(&state, WJB_END_ARRAY, nullptr));
}

} /* namespace vecext::payload */
