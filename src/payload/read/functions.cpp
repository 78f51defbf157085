/*
 * functions.cpp: the SQL functions over reads.h. Their first argument is the table, and their last is its column.
 */
#include <cmath>

#include "payload/read/reads.h"

extern "C" {
#include "executor/spi.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
}

#include "payload/payload_facet.h"
#include "pg/direct_read.h"
#include "pg/error.h"

namespace vecext::payload {

namespace {

PayloadTable open_reported(Oid oid, const char *column)
{
	PayloadTable table(oid, column);
	pg::report_direct_read(table.relation(), bms_make_singleton(table.column() - FirstLowInvalidHeapAttributeNumber));
	return table;
}

PayloadTable table_argument(FunctionCallInfo fcinfo)
{
	return open_reported(PG_GETARG_OID(0), NameStr(*PG_GETARG_NAME(PG_NARGS() - 1)));
}

const filter::Condition &filter_argument(FunctionCallInfo fcinfo)
{
	return *compile_query(PG_GETARG_JSONB_P(1), CurrentMemoryContext);
}

/* A path and a type. */
Field field_arguments(FunctionCallInfo fcinfo, int first)
{
	return {read_path(PG_GETARG_TEXT_PP(first), CurrentMemoryContext), read_field_type(PG_GETARG_TEXT_PP(first + 1))};
}

uint64 max_rows_argument(FunctionCallInfo fcinfo)
{
	const int64 rows = PG_GETARG_INT64(2);
	if (rows < 0)
		ereport(ERROR, errcode(ERRCODE_INVALID_PARAMETER_VALUE),
				errmsg("the number of rows must not be negative, but is " INT64_FORMAT, rows));
	return rows;
}

bool has_null_except(FunctionCallInfo fcinfo, int optional)
{
	for (int i = 0; i < PG_NARGS(); i++)
		if (i != optional && PG_ARGISNULL(i))
			return true;
	return false;
}

Datum closing(PayloadTable &table, Datum result)
{
	table.close();
	return result;
}

void check_key_type(const PayloadTable &table, Oid type)
{
	if (table.primary_key() == nullptr)
		return;
	const Oid key = get_atttype(RelationGetRelid(table.relation()), table.primary_key()->rd_index->indkey.values[0]);
	if (getBaseType(type) != getBaseType(key))
		ereport(ERROR, errcode(ERRCODE_DATATYPE_MISMATCH),
				errmsg("the start has type %s, but the primary key of \"%s\" has type %s", format_type_be(type),
					   RelationGetRelationName(table.relation()), format_type_be(key)));
}

/* The executor applies privileges and row-level security. The aggregate is in the schema of `function`.
 * Its arguments have the exact types, so that no overload fits better. */
Datum facet_by_aggregate(const PayloadIndex &index, uint32 limit, Oid function)
{
	const Oid table = index.relation->rd_index->indrelid;
	const char *query =
		psprintf("SELECT %s.payload_facet(%s::pg_catalog.jsonb, %s::pg_catalog.text, '%s'::pg_catalog.text, %u) "
				 "FROM ONLY %s",
				 quote_identifier(get_namespace_name(get_func_namespace(function))),
				 quote_identifier(get_attname(table, index.column(), false)), quote_literal_cstr(index.path),
				 filter::name_of(index.field.type), limit,
				 quote_qualified_identifier(get_namespace_name(get_rel_namespace(table)), get_rel_name(table)));
	SPI_connect();
	if (SPI_execute(query, true, 1) != SPI_OK_SELECT || SPI_processed != 1)
		elog(ERROR, "payload_facet did not count the table");
	bool is_null;
	const Datum result =
		SPI_datumTransfer(SPI_getbinval(SPI_tuptable->vals[0], SPI_tuptable->tupdesc, 1, &is_null), false, -1);
	SPI_finish();
	return result;
}

Datum facet_by_index(const PayloadIndex &index, uint32 limit)
{
	const Oid oid = index.relation->rd_index->indrelid;
	PayloadTable table = open_reported(oid, get_attname(oid, index.column(), false));
	filter::Condition always = {};
	always.kind = filter::ConditionKind::kAll;
	return closing(table,
				   facet_jsonb(count_values(table, always, {index.field.path, index.field.type}, {{}, limit}), limit));
}

} /* namespace */

/* payload_count(table, filter, exact, column) */
VECEXT_FUNCTION(vecext_payload_count)
{
	const filter::Condition &condition = filter_argument(fcinfo);
	PayloadTable table = table_argument(fcinfo);
	const uint64 count =
		PG_GETARG_BOOL(2) ? Matches(table, condition, Matches::kAll).all().count() : estimate_count(table, condition);
	return closing(table, UInt64GetDatum(count));
}

/* payload_count_missing(table, path, type, exact, column) */
VECEXT_FUNCTION(vecext_payload_count_missing)
{
	const Field field = field_arguments(fcinfo, 1);
	PayloadTable table = table_argument(fcinfo);
	return closing(table, UInt64GetDatum(count_missing(table, field, PG_GETARG_BOOL(3))));
}

/* payload_count_values(table, filter, max_values, path, type, total, exact, column) */
VECEXT_FUNCTION(vecext_payload_count_values)
{
	const uint32 limit = read_facet_limit(fcinfo, 2);
	const Field field = {read_path(PG_GETARG_TEXT_PP(3), CurrentMemoryContext), read_facet_type(PG_GETARG_TEXT_PP(4))};
	PayloadTable table = table_argument(fcinfo);
	const auto total = PG_GETARG_INT64(5) < 0 ? std::nullopt : std::optional<uint64>(PG_GETARG_INT64(5));
	const FacetWants wants = {total, limit, PG_GETARG_BOOL(6)};
	return closing(table, facet_jsonb(count_values(table, filter_argument(fcinfo), field, wants), limit));
}

/* payload_facet(index, max_values) */
VECEXT_FUNCTION(vecext_payload_facet_index)
{
	const uint32 limit = read_facet_limit(fcinfo, 1);
	const PayloadIndex index = open_payload_index(PG_GETARG_OID(0));
	if (index.path == nullptr || !filter::has_facets(index.field.type))
		ereport(ERROR, errcode(ERRCODE_WRONG_OBJECT_TYPE),
				errmsg("\"%s\" is not an index of a field whose values can be counted",
					   RelationGetRelationName(index.relation)),
				errhint("Use a GIN index with payload_keyword_ops, payload_integer_ops, payload_bool_ops or "
						"payload_uuid_ops."));
	require_all_rows(index.relation);
	const Datum result = can_read_directly(index.relation->rd_index->indrelid)
							 ? facet_by_index(index, limit)
							 : facet_by_aggregate(index, limit, fcinfo->flinfo->fn_oid);
	index_close(index.relation, NoLock);
	return result;
}

/* payload_sample(table, filter, max_rows, column) */
VECEXT_FUNCTION(vecext_payload_sample)
{
	PayloadTable table = table_argument(fcinfo);
	return closing(table, table.tids_of(sample_rows(table, filter_argument(fcinfo), max_rows_argument(fcinfo))));
}

/* payload_first_by_key(table, filter, wanted, start, column) */
VECEXT_FUNCTION(vecext_payload_first_by_key)
{
	constexpr int kStart = 3;
	if (has_null_except(fcinfo, kStart))
		PG_RETURN_NULL();
	PayloadTable table = table_argument(fcinfo);
	if (!PG_ARGISNULL(kStart))
		check_key_type(table, get_fn_expr_argtype(fcinfo->flinfo, kStart));
	const RowSet rows = first_by_key(table, filter_argument(fcinfo), max_rows_argument(fcinfo), fcinfo->args[kStart]);
	return closing(table, table.tids_of(rows));
}

/* payload_first_by_value(table, filter, wanted, path, type, descending, start, column) */
VECEXT_FUNCTION(vecext_payload_first_by_value)
{
	using enum filter::FieldType;
	constexpr int kStart = 6;
	if (has_null_except(fcinfo, kStart))
		PG_RETURN_NULL();
	const bool descending = PG_GETARG_BOOL(5);
	const double first = descending ? HUGE_VAL : -HUGE_VAL;
	const ValueOrder order = {field_arguments(fcinfo, 3), PG_ARGISNULL(kStart) ? first : PG_GETARG_FLOAT8(kStart),
							  descending};
	if (const auto type = order.field.type; type != kInteger && type != kFloat && type != kDatetime)
		ereport(ERROR, errcode(ERRCODE_INVALID_PARAMETER_VALUE),
				errmsg("cannot order by a field of type \"%s\"", filter::name_of(type)),
				errdetail("Fields of type integer, float and datetime have an order."));
	if (std::isnan(order.start))
		ereport(ERROR, errcode(ERRCODE_INVALID_PARAMETER_VALUE), errmsg("the start must not be NaN"));
	PayloadTable table = table_argument(fcinfo);
	return closing(table,
				   table.tids_of(first_by_value(table, filter_argument(fcinfo), max_rows_argument(fcinfo), order)));
}

} /* namespace vecext::payload */
