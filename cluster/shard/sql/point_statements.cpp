/*
 * point_statements.cpp: the statements of reads by id, of searches, and of reads from SQL.
 */
#include <algorithm>

#include "model/rows.h"
#include "postgres/nul_escape.h"
#include "postgres/own_names.h"
#include "shard/attached/table.h"
#include "shard/sql/read_statements.h"
#include "shard/sql/search_settings.h"
#include "shard/sql/sparse_sql.h"
#include "shard/sql/text_sql.h"
#include "shard/sql/vector_sql.h"

namespace vecext::shard {

using postgres::Parameters;

namespace {

/* An exact search has a fixed order of equal scores. Unless the index is exact too, the order must not match it. */
SearchSql dense_search_sql(const VectorColumn &vector, const VectorSearch &search, const postgres::Extension &extension,
						   Parameters *parameters)
{
	const std::string column = "t." + vector.column;
	const auto evaluated = search.exact ? Evaluated::kOnce : Evaluated::kInPlace;
	const std::string distance = distance_sql(vector.params, column, search.scorer, evaluated, parameters);
	if (!search.exact)
		return {distance, "", " ORDER BY " + distance};
	const std::string order =
		is_exact_in_index(vector, search, extension) ? distance : "coalesce(nullif(" + distance + ", 'NaN'), 1) + 0";
	return {distance, " AND " + column + " IS NOT NULL",
			" ORDER BY " + order + (is_descending(vector.params, search.scorer) ? ", t.id DESC" : ", t.id")};
}

/* What an approximate search measures where an attached table has its index on a cast. */
VectorColumn as_indexed(VectorColumn vector, const AttachedColumn &column)
{
	vector.column += kIndexedCast;
	vector.params.datatype = column.indexed_as == "halfvec" ? model::Datatype::kFloat16 : model::Datatype::kFloat32;
	return vector;
}

SearchSql search_parts(const ReadTarget &target, const VectorSearch &search, Parameters *parameters)
{
	const VectorColumn &vector = target.schema.vector(search.vector);
	if (const auto &table = target.schema.shape.attached;
		table && !search.exact && !table->vector(vector.column).indexed_as.empty())
		return dense_search_sql(as_indexed(vector, table->vector(vector.column)), search, target.extension, parameters);
	return vector.sparse ? sparse_search_sql(target.schema, target.table, search, parameters)
						 : dense_search_sql(vector, search, target.extension, parameters);
}

SearchSql search_parts(const ReadTarget &target, const TextSearch &search, Parameters *parameters)
{
	return text_search_sql(target.schema, target.table, search, parameters);
}

std::string sieve_sql(const ReadTarget &target, const Sieve &sieve, Parameters *parameters)
{
	if (std::holds_alternative<std::monostate>(sieve))
		return "";
	if (const auto *filter = std::get_if<model::Filter>(&sieve))
		return where_sql(target, filter, parameters);
	const auto &fill = std::get<GroupFill>(sieve);
	const auto number = [](uint64_t n) { return std::to_string(std::min<uint64_t>(n, INT32_MAX)); };
	return " WHERE " +
		   postgres::own_call("payload_fills_group(jsonb, text, integer, integer)",
							  {target.schema.shape.payload_for(fill.path), postgres::path_literal(fill.path),
							   number(fill.groups), number(fill.size)}) +
		   limit_sql(fill.points);
}

/* When an outer query computes the output. Below a sort, every row's payload would be turned into text. */
enum class OuterQuery : uint8_t { kForSieve, kForSieveOrColumns, kAlways };

template <class Search>
PointStatement ranking_statement(const ReadTarget &target, const Search &search, OuterQuery outer)
{
	Parameters parameters(target.extension.types);
	const SearchSql parts = search_parts(target, search, &parameters);
	PointStatement statement(target, search.selection, std::move(parameters));
	const std::string &columns = statement.columns.sql();
	std::string nearest = from_matches(target, search.filter.get(), &statement.parameters);
	nearest += parts.condition + parts.order + limit_sql(search.limit, search.offset);
	const std::string sieve = sieve_sql(target, search.sieve, &statement.parameters);
	const bool defers_output =
		outer == OuterQuery::kAlways || (outer == OuterQuery::kForSieveOrColumns && !columns.empty());
	if (sieve.empty() && !defers_output)
		statement.sql = "SELECT t.id, t.version, " + parts.distance + columns + nearest;
	else /* a scan of a subquery keeps its order */
		statement.sql = "SELECT " + target.schema.shape.point_id() + ", t.version, t.distance" + columns +
						" FROM (SELECT t.*, " + parts.distance + " AS distance" + nearest + ") AS t" + sieve;
	return statement;
}

} /* namespace */

PointStatement::PointStatement(const ReadTarget &target, const Selection &selection)
	: PointStatement(target, selection, Parameters(target.extension.types))
{
}

PointStatement::PointStatement(const ReadTarget &target, const Selection &selection, Parameters first_parameters)
	: Statement{std::move(first_parameters)},
	  columns(target.schema, selection.payload, selection.vectors, target.extension, &parameters)
{
}

PointStatement retrieval_statement(const ReadTarget &target, const Retrieval &read)
{
	PointStatement statement(target, read.selection);
	statement.sql = "SELECT " + target.schema.shape.point_id() + statement.columns.sql() + target.from + " WHERE " +
					target.schema.shape.has_id(read.ids, &statement.parameters);
	return statement;
}

PointStatement facts_statement(const ReadTarget &target, const FactsRead &read)
{
	const auto kind = read.payload_paths.empty() ? model::PayloadSelection::kNone : model::PayloadSelection::kInclude;
	PointStatement statement(target, {{kind, read.payload_paths}, {}});
	statement.sql = "SELECT " + target.schema.shape.point_id() + statement.columns.sql();
	for (const auto &condition : read.conditions)
		statement.sql += ", " + filter_sql({{*condition}, {}, {}, {}}, target.schema, &statement.parameters);
	statement.sql += target.from + " WHERE " + target.schema.shape.has_id(read.ids, &statement.parameters);
	return statement;
}

PointStatement search_statement(const OwnTarget &target, const VectorSearch &search)
{
	return ranking_statement(target, search, search.exact ? OuterQuery::kForSieveOrColumns : OuterQuery::kForSieve);
}

PointStatement search_statement(const OwnTarget &target, const TextSearch &search)
{
	return ranking_statement(target, search, OuterQuery::kForSieve);
}

PointStatement search_statement(const AttachedTarget &target, const VectorSearch &search)
{
	return ranking_statement(target, search, OuterQuery::kAlways);
}

PointStatement search_statement(const AttachedTarget &target, const TextSearch &search)
{
	return ranking_statement(target, search, OuterQuery::kAlways);
}

} /* namespace vecext::shard */
