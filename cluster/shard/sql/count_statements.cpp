/*
 * count_statements.cpp: the statements of counts and facets.
 */
#include <fmt/format.h>

#include <algorithm>

#include "postgres/sql_text.h"
#include "postgres/nul_escape.h"
#include "postgres/own_names.h"
#include "shard/sql/read_statements.h"
#include "shard/sql/shard_row.h"

namespace vecext::shard {

using postgres::Parameters;

namespace {

constexpr uint64_t kMostFacetHits = INT32_MAX / 2;

/* One row with `points`, which belongs to the same snapshot as the table's rows. */
std::string from_own_counters(const OwnTarget &target)
{
	const std::string own = fmt::format("collection = {} AND shard = {}", target.collection, target.shard);
	return from_lock_on(target.table) +
		   fmt::format(", (SELECT points + (SELECT coalesce(sum(added), 0) FROM {0}.sql_writes WHERE {1})"
					   " AS points FROM {0}.shards WHERE {2} OFFSET 0) AS counters",
					   kStorageSchema, own, in_last_lap(own));
}

std::string from_surplus(const OwnTarget &target, const FilterDifference &filter, Parameters *parameters)
{
	const std::string rows = from_matches(target, &*filter.surplus, parameters);
	return " FROM (SELECT *" + rows + " OFFSET 0) AS t" + where_sql(target, filter.whole.get(), parameters);
}

/* The FROM clause must have `points`. */
std::string value_counts_sql(const OwnTarget &target, const std::string &query, const std::string &most,
							 const IndexedField &field, bool exact = true)
{
	return postgres::own_call("payload_count_values(regclass, jsonb, integer, text, text, bigint, boolean, name)",
							  {postgres::quote_literal(target.table), query, most, postgres::path_literal(field.path),
							   field_type_sql(field.type), "points", fmt::to_string(exact), "'payload'"});
}

std::string facet_sql(const std::string &payload, const FacetCount &facet, uint64_t limit)
{
	return postgres::own_call(
		"payload_facet(jsonb, text, text, integer)",
		{payload, postgres::path_literal(facet.key), field_type_sql(facet.type), std::to_string(limit)});
}

/* No index lists the points that pass must_not, so the others are counted. */
std::string count_sql(const OwnTarget &target, const PointCount &count, Parameters *parameters)
{
	const std::optional<PayloadQuery> query = count.filter ? direct_query(target, count.filter) : std::nullopt;
	if (!is_whole_filter(query))
		return "SELECT count(*)" + from_matches(target, count.filter.get(), parameters);
	const model::Filter &filter = *count.filter;
	if (!count.exact || target.points <= kFewPoints || !filter.must.empty() || !filter.should.empty() ||
		filter.min_should)
		return "SELECT " + index_count_sql(target, parameters->add_jsonb(query->json), count.exact) +
			   from_lock_on(target.table);
	const auto others = std::make_shared<model::Filter>();
	others->should = filter.must_not;
	return fmt::format("SELECT coalesce(max(points), 0) - ({}){}",
					   others->should.empty() ? "0" : count_sql(target, {others, true}, parameters),
					   from_own_counters(target));
}

postgres::Statement facet_by_aggregate(const ReadTarget &target, const FacetCount &facet)
{
	Parameters parameters(target.extension.types);
	std::string sql =
		fmt::format("SELECT {}::text{}",
					facet_sql(target.schema.shape.payload_for(facet.key), facet, std::min(facet.limit, kMostFacetHits)),
					from_matches(target, facet.filter.get(), &parameters));
	return {std::move(parameters), std::move(sql)};
}

} /* namespace */

postgres::Statement count_statement(const OwnTarget &target, const PointCount &count, const FilterDifference &filter)
{
	Parameters parameters(target.extension.types);
	std::string sql = count_sql(target, {filter.whole, count.exact || filter.surplus}, &parameters);
	if (filter.surplus)
		sql = "SELECT (" + sql + ") - count(*)" + from_surplus(target, filter, &parameters);
	return {std::move(parameters), std::move(sql)};
}

postgres::Statement count_statement(const AttachedTarget &target, const PointCount &count)
{
	Parameters parameters(target.extension.types);
	std::string sql = "SELECT count(*)" + from_matches(target, count.filter.get(), &parameters);
	return {std::move(parameters), std::move(sql)};
}

/* Each value of the surplus may drop out of the leading ones, so as many more are counted. */
postgres::Statement facet_statement(const OwnTarget &target, const FacetCount &facet, const FilterDifference &filter)
{
	constexpr uint64_t kMostPointsAlwaysExact = 100000;
	const std::optional<PayloadQuery> query = direct_query(target, filter.whole);
	if (!is_whole_filter(query))
		return facet_by_aggregate(target, facet);
	Parameters parameters(target.extension.types);
	const uint64_t limit = std::min(facet.limit, kMostFacetHits);
	const bool exact = facet.exact || filter.surplus || target.points <= kMostPointsAlwaysExact;
	const std::string surplus =
		filter.surplus ? facet_sql("t.payload", facet, kMostFacetHits) + from_surplus(target, filter, &parameters)
					   : "NULL::jsonb";
	const std::string most = fmt::format("{} + coalesce(jsonb_array_length(hits), 0)", limit);
	std::string sql =
		fmt::format("SELECT {}::text, hits::text{}, (SELECT {}) AS surplus (hits)",
					value_counts_sql(target, parameters.add_jsonb(query->json), most, {facet.key, facet.type}, exact),
					from_own_counters(target), surplus);
	return {std::move(parameters), std::move(sql)};
}

postgres::Statement facet_statement(const AttachedTarget &target, const FacetCount &facet)
{
	return facet_by_aggregate(target, facet);
}

std::string from_counted_values(const OwnTarget &target, const IndexedField &field, const model::Filter &filter,
								Parameters *parameters)
{
	constexpr int kMostValues = 100'000;
	constexpr char kRows[] =
		" FROM (WITH found AS MATERIALIZED (SELECT {hits} AS hits, {total} AS total{counters}),"
		" hit AS MATERIALIZED (SELECT value, count FROM found, jsonb_to_recordset(hits) AS x (value jsonb, count "
		"bigint)),"
		" rest AS MATERIALIZED (SELECT CASE WHEN jsonb_array_length(hits) < {most}"
		" THEN total - (SELECT coalesce(sum(count), 0)::bigint FROM hit) END AS count FROM found),"
		" nulls AS MATERIALIZED (SELECT count AS rest,"
		" CASE WHEN count > 0 THEN {nulls} ELSE 0 END AS count FROM rest)"
		" SELECT {payload} AS payload, weight FROM (TABLE hit UNION ALL SELECT 'null', count FROM nulls) AS v (value, "
		"weight)"
		" WHERE weight > 0 UNION ALL SELECT '{{}}', rest - count FROM nulls WHERE rest IS DISTINCT FROM count) AS t";
	using fmt::arg;
	const auto json_of = [&](const model::Filter &some) {
		return parameters->add_jsonb(payload_query(some, target.schema).value().json);
	};
	model::Filter nulls = filter;
	nulls.must.emplace_back(model::IsNullCondition{field.path});
	std::string payload = "value";
	for (std::string_view rest = field.path; !rest.empty();) {
		const size_t dot = rest.rfind('.');
		payload = fmt::format("jsonb_build_object({}, {})", postgres::quote_literal(rest.substr(dot + 1)), payload);
		rest = rest.substr(0, dot == std::string_view::npos ? 0 : dot);
	}
	const std::string all = json_of(filter), null_filter = json_of(nulls);
	return fmt::format(fmt::runtime(kRows),
					   arg("hits", value_counts_sql(target, all, std::to_string(kMostValues), field)),
					   arg("most", kMostValues), arg("counters", from_own_counters(target)),
					   arg("total", filter.must.empty() ? "points" : index_count_sql(target, all)),
					   arg("nulls", index_count_sql(target, null_filter)), arg("payload", payload));
}

postgres::Statement more_than_statement(const ReadTarget &target, const model::Filter &filter, uint64_t count)
{
	Parameters parameters(target.extension.types);
	std::string sql = "SELECT" + from_matches(target, &filter, &parameters) + limit_sql(1, count);
	return {std::move(parameters), std::move(sql)};
}

postgres::Statement total_points_statement(const OwnTarget &target)
{
	return {.sql = "SELECT coalesce(max(points), 0)" + from_own_counters(target)};
}

postgres::Statement table_bytes_statement(const OwnTarget &target)
{
	return {.sql = "SELECT coalesce(pg_table_size(to_regclass('" + target.table + "')), 0)::bigint"};
}

postgres::Statement field_counts_statement(const OwnTarget &target, const std::vector<IndexedField> &fields)
{
	const bool is_direct = target.extension.reads_indexes;
	std::vector<std::string> counts;
	counts.reserve(fields.size());
	for (const IndexedField &field : fields)
		counts.push_back(is_direct
							 ? "points - " +
								   postgres::own_call("payload_count_missing(regclass, text, text, boolean, name)",
													  {postgres::quote_literal(target.table),
													   postgres::path_literal(field.path), field_type_sql(field.type),
													   fmt::format("points <= {}", kFewPoints), "'payload'"})
							 : "count(*) FILTER (WHERE " + has_value_sql("t.payload", field.path, field.type) + ")");
	return {.sql = fmt::format("SELECT unnest(ARRAY[{}]){}", fmt::join(counts, ", "),
							   is_direct ? from_own_counters(target) : target.from)};
}

} /* namespace vecext::shard */
