/*
 * local_shard_payload.cpp: the reads of a shard that need no vector: pages, samples, counts and facets.
 *
 * Generic plans cannot know how many rows a filter keeps. So the extension's functions read the payload indexes
 * and decide as they go (src/payload/read). Most filters on ids or vectors are left to the planner.
 */
#include <fmt/format.h>
#include <simdjson.h>

#include <algorithm>
#include <bit>
#include <tuple>

#include "postgres/nul_escape.h"
#include "shard/attached/column_filter.h"
#include "shard/local_shard.h"
#include "shard/sql/filter_sql.h"
#include "shard/sql/point_columns.h"
#include "vecext/filter/field_value.h"

namespace vecext::shard {

using model::Deadline;
using postgres::Parameters;
using postgres::Result;

namespace {

struct OrderField {
	std::string values; /* SQL of an array */
	bool is_integer;
};

OrderField order_field(const TableShape &shape, model::PayloadFieldType type, const std::string &path)
{
	const std::string arguments = "(" + shape.payload_for(path) + ", " + postgres::path_literal(path) + ")";
	if (type == model::PayloadFieldType::kFloat)
		return {"payload_distinct_floats" + arguments, false};
	if (type == model::PayloadFieldType::kDatetime)
		return {"payload_distinct_datetimes" + arguments, true};
	return {"payload_distinct_integers" + arguments, true};
}

struct StartSql {
	Parameters *parameters;

	std::string operator()(int64_t value) const { return parameters->add_integer(value); }
	std::string operator()(double value) const { return parameters->add_number(value); }
	std::string operator()(const std::string &datetime) const
	{
		return "(payload_datetimes(jsonb_build_object('at', " + parameters->add_text(datetime) + "), 'at'))[1]";
	}
};

model::OrderValue order_value(const Result &result, int row, int column, bool is_integer)
{
	if (is_integer)
		return result.integer(row, column);
	return postgres::read_float8(result.bytes(row, column));
}

model::FacetHit facet_hit(simdjson::dom::element hit)
{
	model::FacetHit read;
	read.count = hit["count"].get_uint64();
	const simdjson::dom::element value = hit["value"];
	if (value.is_string())
		read.value = std::string(std::string_view(value.get_string()));
	else if (value.is_bool())
		read.value = bool(value.get_bool());
	else
		read.value = int64_t(value.get_int64());
	return read;
}

std::vector<model::FacetHit> facet_hits(const Result &result, int column)
{
	std::vector<model::FacetHit> hits;
	if (result.is_null(0, column))
		return hits;
	simdjson::dom::parser parser;
	const simdjson::dom::array list = parser.parse(postgres::unescape_json(result.text(0, column)));
	for (const simdjson::dom::element hit : list)
		hits.push_back(facet_hit(hit));
	return hits;
}

std::vector<model::FacetHit> subtract_hits(std::vector<model::FacetHit> hits, std::vector<model::FacetHit> surplus,
										   uint64_t limit)
{
	using model::FacetHit;
	if (surplus.empty())
		return hits;
	std::ranges::sort(surplus, {}, &FacetHit::value);
	for (FacetHit &hit : hits)
		for (const FacetHit &same : std::ranges::equal_range(surplus, hit.value, {}, &FacetHit::value))
			hit.count -= same.count;
	std::erase_if(hits, [](const FacetHit &hit) { return hit.count == 0; });
	std::ranges::sort(hits, [](const FacetHit &a, const FacetHit &b) {
		return std::tie(b.count, a.value) < std::tie(a.count, b.value);
	});
	hits.resize(std::min<uint64_t>(hits.size(), limit));
	return hits;
}

bool is_whole_filter(const std::optional<PayloadQuery> &query)
{
	return query && query->excluded.empty();
}

/* The arguments `path` and `type`. */
std::string field_sql(const std::string &path, model::PayloadFieldType type)
{
	return fmt::format("{}, '{}'", postgres::path_literal(path), filter::name_of(field_type(type)));
}

/* So many matches of `rest` are likely to hold `limit` points that pass the wide conditions too. */
uint64_t matches_to_try(const SplitFilter &filter, uint64_t limit)
{
	return filter.wide.must.empty() ? limit : (limit * 3 / 2 + 20) * filter.one_in;
}

/* Of `rows`, which is a FROM clause with an order and the limit `tried`, the first that pass the wide conditions.
 * The row at that limit passes too, and has `is_last_tried`. So a page without it is full or has all matches. */
std::string narrowed_rows(const std::string &rows, uint64_t tried, const SplitFilter &filter, const std::string &limit,
						  const ShardSchema &schema, Parameters *parameters)
{
	if (filter.wide.must.empty())
		return rows;
	return fmt::format(" FROM (SELECT *, row_number() OVER () = {} AS is_last_tried FROM (SELECT *{}) AS t) AS t"
					   " WHERE is_last_tried OR {}{}",
					   tried, rows, filter_sql(filter.wide, schema, parameters), limit);
}

/* A NULL in place of the id marks a page that is too short. The outer query turns only its rows into text. */
std::string page_sql(const std::string &rows, const SplitFilter &filter, const ShardSchema &schema,
					 const std::string &columns)
{
	const std::string id = schema.shape.point_id();
	return fmt::format("SELECT {}{} FROM (SELECT *{}) AS t",
					   filter.wide.must.empty() ? id : "CASE WHEN NOT is_last_tried THEN " + id + " END", columns,
					   rows);
}

std::optional<std::vector<model::Record>> complete_page(const Result &result, const PointColumns &columns)
{
	if (result.rows() > 0 && result.is_null(result.rows() - 1, 0))
		return std::nullopt;
	return columns.records(result);
}

/* One row, for a statement that names the table only in an argument. It locks the table, so PostgreSQL looks the
 * name up again if a recovery has replaced it. */
std::string from_lock_on(const std::string &table)
{
	return " FROM (SELECT count(*) FROM " + table + " WHERE false) AS locked";
}

} /* namespace */

std::optional<PayloadQuery> LocalShard::direct_query(const SharedFilter &filter, const ShardSchema &schema) const
{
	static const model::Filter everything;
	return !schema.shape.attached && pool_->extension().reads_indexes
			   ? payload_query(filter ? *filter : everything, schema)
			   : std::nullopt;
}

/* One row with `points`, which belongs to the same snapshot as the table's rows. */
std::string LocalShard::from_own_counters() const
{
	const std::string own = fmt::format("collection = {} AND shard = {}", state_.collection, state_.shard);
	return from_lock_on(table_) +
		   fmt::format(", (SELECT points + (SELECT coalesce(sum(added), 0) FROM {0}.sql_writes WHERE {1})"
					   " AS points FROM {0}.shards WHERE {1} OFFSET 0) AS counters",
					   kStorageSchema, own);
}

/* OFFSET 0 keeps the planner from serving the order by a scan of the whole primary key. */
std::string LocalShard::chosen_rows(const RowChoice &choice, const ShardSchema &schema, Parameters *parameters) const
{
	const std::optional<PayloadQuery> query = direct_query(choice.filter, schema);
	if (!query)
		return from_table(schema) + where(choice.filter.get(), schema, parameters);
	const uint64_t wanted = std::min<uint64_t>(choice.limit, INT64_MAX / 2) + query->excluded.size();
	const std::string json = parameters->add_jsonb(query->json);
	const std::string rows = fmt::format("{}('{}', {}, {}{})", choice.function, table_, json,
										 parameters->add_integer(static_cast<int64_t>(wanted)), choice.arguments);
	return fmt::format(
		" FROM (SELECT *{} WHERE ctid = ANY ((SELECT {})::tid[]) OFFSET 0) AS t WHERE {}", from_table(schema), rows,
		query->excluded.empty() ? "true" : "t.id <> ALL (" + parameters->add_point_ids(query->excluded) + ")");
}

/* The page among the first matches of `rest`. None if too few of those pass the wide conditions. */
std::optional<std::vector<model::Record>> LocalShard::page_of(const ShardSchema &schema, const ScrollPage &page,
															  const SplitFilter &filter, Deadline deadline)
{
	Parameters parameters(pool_->types());
	const PointColumns columns(schema, page.selection.payload, page.selection.vectors, pool_->extension(), &parameters);
	const std::string start =
		page.from && !schema.shape.attached ? parameters.add_point_id(*page.from) : "NULL::point_id";
	const uint64_t first = matches_to_try(filter, page.limit);
	std::string rows =
		filter.rest ? chosen_rows({"payload_first_by_key", filter.rest, first, ", " + start}, schema, &parameters)
					: from_table(schema) + " WHERE true";
	if (page.from)
		rows +=
			" AND " + (schema.shape.attached ? schema.shape.has_id_from(*page.from, &parameters) : "t.id >= " + start);
	rows += " ORDER BY t.id" + limit_sql(first);
	rows = narrowed_rows(rows, first, filter, limit_sql(page.limit), schema, &parameters);
	return complete_page(pool_->execute(deadline, page_sql(rows, filter, schema, columns.sql()), parameters), columns);
}

std::optional<std::vector<model::Record>> LocalShard::page_of(const ShardSchema &schema, const OrderedPage &page,
															  const SplitFilter &filter, Deadline deadline)
{
	const model::OrderBy &order = page.order_by;
	const OrderField field = order_field(schema.shape, page.type, order.key);
	const bool descending = order.direction != model::OrderDirection::kAscending;
	Parameters parameters(pool_->types());
	const PointColumns columns(schema, page.selection.payload, page.selection.vectors, pool_->extension(), &parameters);
	const std::string start = order.start_from ? std::visit(StartSql{&parameters}, *order.start_from) : "NULL";
	const std::string arguments = fmt::format(", {}, {}, {}", field_sql(order.key, page.type), descending, start);
	const std::string order_sql = fmt::format(" ORDER BY t.value {0}, t.id {0}", descending ? "DESC" : "ASC");
	const uint64_t first = matches_to_try(filter, page.limit);
	const std::string from_start = fmt::format("{} {}", descending ? "<=" : ">=", start);
	std::string rows = chosen_rows({"payload_first_by_value", filter.rest, first, arguments}, schema, &parameters);
	if (const std::optional<std::string> column = ordered_column(schema.shape, order.key))
		rows +=
			fmt::format(" AND {0} IS NOT NULL AND ({1})[1] {2} ORDER BY {0} {3}, t.id {3}{4}", *column, field.values,
						order.start_from ? from_start : "IS NOT NULL", descending ? "DESC" : "ASC", limit_sql(first));
	rows =
		fmt::format(" FROM (SELECT *, unnest({}) AS value FROM (SELECT t.*{} OFFSET 0) AS t) AS t{}{}{}", field.values,
					rows, order.start_from ? " WHERE t.value " + from_start : "", order_sql, limit_sql(first));
	rows = narrowed_rows(rows, first, filter, limit_sql(page.limit), schema, &parameters);
	const Result result =
		pool_->execute(deadline, page_sql(rows, filter, schema, columns.sql() + ", t.value"), parameters);
	auto records = complete_page(result, columns);
	const int last = PQnfields(result.get()) - 1;
	for (size_t row = 0; records && row < records->size(); row++)
		(*records)[row].order_value = order_value(result, static_cast<int>(row), last, field.is_integer);
	return records;
}

std::optional<std::vector<model::Record>> LocalShard::page_of(const ShardSchema &schema, const Sample &sample,
															  const SplitFilter &filter, Deadline deadline)
{
	Parameters parameters(pool_->types());
	const PointColumns columns(schema, sample.selection.payload, sample.selection.vectors, pool_->extension(),
							   &parameters);
	const uint64_t first = matches_to_try(filter, sample.limit);
	std::string rows = chosen_rows({"payload_sample", filter.rest, first, ""}, schema, &parameters);
	rows = narrowed_rows(rows + " ORDER BY random()" + limit_sql(first), first, filter, limit_sql(sample.limit), schema,
						 &parameters);
	return complete_page(pool_->execute(deadline, page_sql(rows, filter, schema, columns.sql()), parameters), columns);
}

/* A page that comes out short is tried again among more matches, and at last with an ordinary plan. */
template <class Page>
std::vector<model::Record> LocalShard::full_page(const ShardSchema &schema, const Page &page, Deadline deadline)
{
	constexpr uint64_t kGrowth = 4, kTries = 3;
	SplitFilter split = page.filter ? split_off_wide_conditions(*page.filter) : SplitFilter{};
	const bool can_split = !split.wide.must.empty() && direct_query(split.rest, schema);
	for (uint64_t i = 0; can_split && i < kTries && page.limit < points() / split.one_in / 4; i++) {
		if (auto found = page_of(schema, page, split, deadline))
			return *std::move(found);
		split.one_in *= kGrowth;
	}
	return page_of(schema, page, {page.filter}, deadline).value();
}

std::vector<model::Record> LocalShard::answer(const ShardSchema &schema, const ScrollPage &page, Deadline deadline)
{
	return full_page(schema, page, deadline);
}

std::vector<model::Record> LocalShard::answer(const ShardSchema &schema, const OrderedPage &page, Deadline deadline)
{
	return full_page(schema, page, deadline);
}

std::vector<model::Record> LocalShard::answer(const ShardSchema &schema, const Sample &sample, Deadline deadline)
{
	return full_page(schema, sample, deadline);
}

/* Payload indexes know neither vectors nor ids. But if those rule out few points, these can be subtracted. */
FilterDifference LocalShard::cheapest_form(const SharedFilter &filter, const ShardSchema &schema, Deadline deadline)
{
	if (!filter || points() <= kFewPoints)
		return {filter};
	FilterDifference difference = as_difference(*filter);
	if (!difference.surplus || !is_whole_filter(direct_query(difference.whole, schema)))
		return {filter};
	const uint64_t many = std::bit_floor(points() / 4);
	Parameters parameters(pool_->types());
	const std::string sql =
		"SELECT" + from_table(schema) + where(&*difference.surplus, schema, &parameters) + limit_sql(1, many);
	return pool_->execute(deadline, sql, parameters).rows() == 0 ? difference : FilterDifference{filter};
}

std::string LocalShard::from_surplus(const FilterDifference &filter, const ShardSchema &schema,
									 Parameters *parameters) const
{
	const std::string rows = from_table(schema) + where(&*filter.surplus, schema, parameters);
	return " FROM (SELECT *" + rows + " OFFSET 0) AS t" + where(filter.whole.get(), schema, parameters);
}

/* No index lists the points that pass must_not, so the others are counted. */
std::string LocalShard::count_sql(const PointCount &count, const ShardSchema &schema, Parameters *parameters) const
{
	const std::optional<PayloadQuery> query = count.filter ? direct_query(count.filter, schema) : std::nullopt;
	if (!is_whole_filter(query))
		return "SELECT count(*)" + from_table(schema) + where(count.filter.get(), schema, parameters);
	const model::Filter &filter = *count.filter;
	if (!count.exact || points() <= kFewPoints || !filter.must.empty() || !filter.should.empty() || filter.min_should)
		return fmt::format("SELECT payload_count('{}', {}, {})", table_, parameters->add_jsonb(query->json),
						   count.exact) +
			   from_lock_on(table_);
	const auto others = std::make_shared<model::Filter>();
	others->should = filter.must_not;
	return fmt::format("SELECT coalesce(max(points), 0) - ({}){}",
					   others->should.empty() ? "0" : count_sql({others, true}, schema, parameters),
					   from_own_counters());
}

uint64_t LocalShard::answer(const ShardSchema &schema, const PointCount &count, Deadline deadline)
{
	if (!count.filter && !schema.shape.attached && schema.shape.takes_sql_writes)
		return select_number("SELECT coalesce(max(points), 0)" + from_own_counters(), deadline);
	const FilterDifference filter = cheapest_form(count.filter, schema, deadline);
	Parameters parameters(pool_->types());
	std::string sql = count_sql({filter.whole, count.exact || filter.surplus}, schema, &parameters);
	if (filter.surplus)
		sql = "SELECT (" + sql + ") - count(*)" + from_surplus(filter, schema, &parameters);
	const uint64_t points = std::max<int64_t>(pool_->execute(deadline, sql, parameters).integer(0, 0), 0);
	return count.exact || schema.shape.attached ? points : std::min<uint64_t>(points, points_);
}

/* Each value of the surplus may drop out of the leading ones, so as many more are counted. */
std::vector<model::FacetHit> LocalShard::answer(const ShardSchema &schema, const FacetCount &facet, Deadline deadline)
{
	const FilterDifference filter = cheapest_form(facet.filter, schema, deadline);
	Parameters parameters(pool_->types());
	const uint64_t limit = std::min<uint64_t>(facet.limit, INT32_MAX / 2);
	const std::string field = field_sql(facet.key, facet.type);
	const std::optional<PayloadQuery> query = direct_query(filter.whole, schema);
	if (!is_whole_filter(query)) {
		const std::string sql =
			fmt::format("SELECT payload_facet({}, {}, {})::text{}{}", schema.shape.payload_for(facet.key), field, limit,
						from_table(schema), where(facet.filter.get(), schema, &parameters));
		return facet_hits(pool_->execute(deadline, sql, parameters), 0);
	}
	constexpr uint64_t kMostPointsAlwaysExact = 100000;
	const bool exact = facet.exact || filter.surplus || points() <= kMostPointsAlwaysExact;
	const std::string surplus = filter.surplus ? fmt::format("payload_facet(t.payload, {}, {}){}", field, INT32_MAX / 2,
															 from_surplus(filter, schema, &parameters))
											   : "NULL::jsonb";
	const std::string sql = fmt::format(
		"SELECT payload_count_values('{}', {}, {} + coalesce(jsonb_array_length(hits), 0), {}, points, {})::text,"
		" hits::text{}, (SELECT {}) AS surplus (hits)",
		table_, parameters.add_jsonb(query->json), limit, field, exact, from_own_counters(), surplus);
	const Result result = pool_->execute(deadline, sql, parameters);
	return subtract_hits(facet_hits(result, 0), facet_hits(result, 1), limit);
}

std::string LocalShard::field_counts_sql(const ShardSchema &schema, const std::vector<IndexedField> &fields) const
{
	const bool is_direct = pool_->extension().reads_indexes;
	std::vector<std::string> counts;
	for (const IndexedField &field : fields) {
		const std::string arguments = field_sql(field.path, field.type);
		counts.push_back(
			is_direct
				? fmt::format("points - payload_count_missing('{}', {}, points <= {})", table_, arguments, kFewPoints)
				: fmt::format("count(*) FILTER (WHERE payload_has_value(t.payload, {}))", arguments));
	}
	return fmt::format("SELECT unnest(ARRAY[{}]){}", fmt::join(counts, ", "),
					   is_direct ? from_own_counters() : from_table(schema));
}

/* Counts are kept until the next operation. Slow ones are kept for at least twenty times as long as they took. */
std::vector<uint64_t> LocalShard::points_with_values(const ShardSchema &schema, const std::vector<IndexedField> &fields,
													 Deadline deadline)
{
	using Clock = std::chrono::steady_clock;
	constexpr int kKeep = 20;
	constexpr std::chrono::milliseconds kQuickPerField{20};
	const Time start = Clock::now();
	FieldCounts counts{field_counts_sql(schema, fields), std::vector<uint64_t>(fields.size()), operation_, start};
	{
		const std::lock_guard lock(counts_mutex_);
		if (counts_.sql == counts.sql && (counts_.operation == counts.operation || start < counts_.keep_until))
			return counts_.points;
	}
	const Result result = pool_->execute(deadline, counts.sql, Parameters(pool_->types()));
	for (int row = 0; row < result.rows(); row++)
		counts.points.at(row) = std::max<int64_t>(result.integer(row, 0), 0);
	if (const Clock::duration took = Clock::now() - start; took > kQuickPerField * std::ssize(fields))
		counts.keep_until = Clock::now() + kKeep * took;
	const std::lock_guard lock(counts_mutex_);
	counts_ = std::move(counts);
	return counts_.points;
}

} /* namespace vecext::shard */
