/*
 * compiled_filter.h: filters from jsonb, compiled into a memory context.
 *
 * Filters and field schemas go through their text form, which is read once per
 * query. Strings of the result are views into that text, in the same context.
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "utils/jsonb.h"
}

#include "vecext/filter/leaf.h"

namespace vecext::payload {

/* Raises an error unless the database is in UTF-8. */
void require_utf8();

/* The tree of a jsonb, in `context`. */
const filter::JsonValue *json_of(const Jsonb *jsonb, MemoryContext context);

/* Both raise an error that names the bad value. */
filter::PayloadPath read_path(const text *path, MemoryContext context);
filter::FieldType read_field_type(const text *name);

/* `schema` may be null. Raises what compile_filter() and read_field_schema()
 * report. */
const filter::Condition *compile_filter(const Jsonb *filter, const Jsonb *schema, MemoryContext context);

/* The right operand of `payload ~@ query`: a filter; a list of a filter and a field
 * schema; a list of what a PayloadTest has; or what query_of_part() gives. */
const filter::Condition *compile_query(const Jsonb *query, MemoryContext context);

/* One condition (vecext/filter/leaf.h); `schema` may be null. */
struct PayloadTest {
	std::string_view path;
	std::string_view test;
	const Jsonb *value;
	const Jsonb *schema;
};

/* Raises what compile_leaf() and read_field_schema() report. */
const filter::Condition *compile_test(const PayloadTest &test, MemoryContext context);

/* The test as a query, a list of its four parts. Whether they make a condition
 * compile_query() finds out, so that they are compiled once. */
Jsonb *query_of_test(const PayloadTest &test);

/* The query for filter::part_of_nested(): a list of the three. A negative slot stands for all. */
Jsonb *query_of_part(const Jsonb *query, std::string_view field, int32 slot);

inline std::string_view view_of(const text *value)
{
	return {VARDATA_ANY(value), VARSIZE_ANY_EXHDR(value)};
}

} /* namespace vecext::payload */
