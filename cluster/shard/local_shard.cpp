/*
 * local_shard.cpp: reads of a shard. Updates are in local_shard_update.cpp.
 *
 * Limits stand in the SQL as numbers: a generic plan for LIMIT $1 would expect a
 * tenth of the table and read it whole.
 */
#include "shard/local_shard.h"

#include <simdjson.h>

#include <algorithm>
#include <map>

#include "postgres/nul_escape.h"
#include "shard/journal/changed_ids.h"
#include "shard/sql/column_bytes.h"
#include "shard/sql/filter_sql.h"
#include "shard/sql/point_columns.h"
#include "shard/sql/search_settings.h"
#include "shard/sql/sparse_sql.h"
#include "shard/sql/text_sql.h"
#include "shard/sql/vector_sql.h"
#include "tracing/span.h"
#include "vecext/filter/field_value.h"

namespace vecext::shard {

using model::Deadline;
using postgres::Parameters;
using postgres::Result;

namespace {

std::string limit_sql(uint64_t limit, uint64_t offset = 0)
{
	constexpr uint64_t most = INT64_MAX;
	std::string sql = " LIMIT " + std::to_string(std::min(limit, most));
	return offset ? sql + " OFFSET " + std::to_string(std::min(offset, most)) : sql;
}

std::vector<model::Record> read_records(const Result &result, const PointColumns &columns)
{
	std::vector<model::Record> records(static_cast<size_t>(result.rows()));
	for (int row = 0; row < result.rows(); row++) {
		model::Record &record = records[static_cast<size_t>(row)];
		record.id = postgres::read_point_id(result.bytes(row, 0));
		record.payload = columns.payload(result, row, 1);
		record.vectors = columns.vectors(result, row, 1);
	}
	return records;
}

/* The rows of LocalShard::search_statement(), up to the first without a distance. */
template <class Score>
std::vector<model::ScoredPoint> read_scored(const Result &result, const PointColumns &columns, const Score &score)
{
	std::vector<model::ScoredPoint> points;
	points.reserve(static_cast<size_t>(result.rows()));
	for (int row = 0; row < result.rows() && !result.is_null(row, 2); row++) {
		model::ScoredPoint &point = points.emplace_back();
		point.id = postgres::read_point_id(result.bytes(row, 0));
		point.version = static_cast<uint64_t>(result.integer(row, 1));
		point.score = score(postgres::read_float8(result.bytes(row, 2)));
		point.payload = columns.payload(result, row, 3);
		point.vectors = columns.vectors(result, row, 3);
	}
	return points;
}

/* An exact search must not match the order of an index, and has a fixed order of
 * equal scores. */
std::string exact_order(const VectorColumn &vector, const VectorSearch &search, const std::string &distance)
{
	const bool descending = is_descending(vector.params, search.scorer);
	return " ORDER BY coalesce(nullif(" + distance + ", 'NaN'), 1) + 0, t.id" + (descending ? " DESC" : "");
}

SearchSql dense_search_sql(const VectorColumn &vector, const VectorSearch &search, Parameters *parameters)
{
	const std::string column = "t." + vector.column;
	const auto evaluated = search.exact ? Evaluated::kOnce : Evaluated::kInPlace;
	const std::string distance = distance_sql(vector.params, column, search.scorer, evaluated, parameters);
	if (search.exact)
		return {distance, " AND " + column + " IS NOT NULL", exact_order(vector, search, distance)};
	return {distance, "", " ORDER BY " + distance};
}

void describe_search(const VectorColumn &vector, const VectorSearch &search)
{
	const tracing::SpanRef span = tracing::own_span();
	span.set_flag(tracing::kExactKey, search.exact);
	if (!search.exact && !vector.sparse)
		span.set_number(tracing::kEfKey, static_cast<int64_t>(std::clamp(search.ef, kMinEf, kMaxEf)));
}

/* ---- order_by ---- */

struct OrderField {
	std::string values; /* SQL of an array */
	bool is_integer;
};

OrderField order_field(model::PayloadFieldType type, const std::string &path)
{
	const std::string arguments = "(t.payload, " + postgres::path_literal(path) + ")";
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

/* ---- facet ---- */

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

} /* namespace */

std::string shard_table(uint64_t collection, uint32_t shard)
{
	return "c" + std::to_string(collection) + "_s" + std::to_string(shard);
}

LocalShard::LocalShard(std::shared_ptr<postgres::Pool> pool, const ShardState &state)
	: pool_(std::move(pool)), state_(state),
	  table_(std::string(kStorageSchema) + "." + shard_table(state.collection, state.shard)),
	  operation_(state.operation), points_(state.points)
{
}

std::string LocalShard::where(const model::Filter *filter, const ShardSchema &schema, Parameters *parameters) const
{
	return filter ? " WHERE " + filter_sql(*filter, schema, parameters) : " WHERE true";
}

std::string LocalShard::where(const Sieve &sieve, const ShardSchema &schema, Parameters *parameters) const
{
	if (const auto *filter = std::get_if<model::Filter>(&sieve))
		return where(filter, schema, parameters);
	const auto &fill = std::get<GroupFill>(sieve);
	const auto number = [](uint64_t n) { return std::to_string(std::min<uint64_t>(n, INT32_MAX)); };
	return " WHERE payload_fills_group(t.payload, " + postgres::path_literal(fill.path) + ", " + number(fill.groups) +
		   ", " + number(fill.size) + ")" + limit_sql(fill.points);
}

ReadAnswer LocalShard::read(const ShardSchema &schema, const ReadRequest &request, Deadline deadline)
{
	return std::visit([&](const auto &kind) -> ReadAnswer { return answer(schema, kind, deadline); }, request);
}

std::vector<model::Record> LocalShard::answer(const ShardSchema &schema, const Retrieval &read, Deadline deadline)
{
	Parameters parameters(pool_->types());
	const PointColumns columns(schema, read.selection.payload, read.selection.vectors, &parameters);
	const std::string sql = "SELECT t.id" + columns.sql() + " FROM " + table_ + " AS t WHERE t.id = ANY (" +
							parameters.add_point_ids(read.ids) + ")";
	return read_records(pool_->execute(deadline, sql, parameters), columns);
}

std::vector<model::Record> LocalShard::answer(const ShardSchema &schema, const ScrollPage &page, Deadline deadline)
{
	Parameters parameters(pool_->types());
	const PointColumns columns(schema, page.selection.payload, page.selection.vectors, &parameters);
	std::string sql =
		"SELECT t.id" + columns.sql() + " FROM " + table_ + " AS t" + where(page.filter.get(), schema, &parameters);
	if (page.from)
		sql += " AND t.id >= " + parameters.add_point_id(*page.from);
	sql += " ORDER BY t.id" + limit_sql(page.limit);
	return read_records(pool_->execute(deadline, sql, parameters), columns);
}

std::vector<model::Record> LocalShard::answer(const ShardSchema &schema, const OrderedPage &page, Deadline deadline)
{
	const OrderField field = order_field(page.type, page.order_by.key);
	const bool ascending = page.order_by.direction == model::OrderDirection::kAscending;
	Parameters parameters(pool_->types());
	const PointColumns columns(schema, page.selection.payload, page.selection.vectors, &parameters);
	std::string sql = "SELECT t.id" + columns.sql() + ", o.value FROM " + table_ + " AS t, unnest(" + field.values +
					  ") AS o (value)" + where(page.filter.get(), schema, &parameters);
	if (page.order_by.start_from)
		sql += std::string(" AND o.value ") + (ascending ? ">= " : "<= ") +
			   std::visit(StartSql{&parameters}, *page.order_by.start_from);
	const char *direction = ascending ? " ASC" : " DESC";
	sql += std::string(" ORDER BY o.value") + direction + ", t.id" + direction + limit_sql(page.limit);
	const Result result = pool_->execute(deadline, sql, parameters);
	std::vector<model::Record> records = read_records(result, columns);
	const int last = PQnfields(result.get()) - 1;
	for (size_t row = 0; row < records.size(); row++)
		records[row].order_value = order_value(result, static_cast<int>(row), last, field.is_integer);
	return records;
}

uint64_t LocalShard::answer(const ShardSchema &schema, const PointCount &count, Deadline deadline)
{
	Parameters parameters(pool_->types());
	const std::string sql = "SELECT count(*) FROM " + table_ + " AS t" + where(count.filter.get(), schema, &parameters);
	return static_cast<uint64_t>(pool_->execute(deadline, sql, parameters).integer(0, 0));
}

ShardStatus LocalShard::answer(const ShardSchema &schema, const StatusRead &read, Deadline deadline)
{
	ShardStatus status;
	status.points = points_;
	if (read.with_bytes)
		status.table_bytes =
			select_number("SELECT coalesce(pg_table_size(to_regclass('" + table_ + "')), 0)::bigint", deadline);
	for (const VectorColumn &vector : schema.vectors)
		if (read.with_bytes && vector.varies_in_size())
			status.sampled_bytes += sampled_column_bytes(*pool_, table_, vector, status.points, deadline);
	for (const IndexedField &field : read.fields)
		status.field_points.push_back(points_with_value(field, deadline));
	return status;
}

ChangedIds LocalShard::answer(const ShardSchema &, const ChangesRead &read, Deadline deadline)
{
	return read_changed_ids(*pool_, state_.collection, state_.shard, read, deadline);
}

/* Counting reads the table: a count is kept for twenty times as long as it took, or
 * until the next operation if that is later. */
uint64_t LocalShard::points_with_value(const IndexedField &field, Deadline deadline)
{
	using Clock = std::chrono::steady_clock;
	const uint64_t operation = operation_;
	const Time start = Clock::now();
	{
		const std::lock_guard lock(counts_mutex_);
		const auto known = counts_.find(field.path);
		if (known != counts_.end() && known->second.type == field.type &&
			(known->second.operation == operation || start < known->second.keep_until))
			return known->second.points;
	}
	const std::string sql = "SELECT count(*) FROM " + table_ + " AS t WHERE payload_has_value(t.payload, " +
							postgres::path_literal(field.path) + ", '" + filter::name_of(field_type(field.type)) + "')";
	const uint64_t points = select_number(sql, deadline);
	constexpr int keep = 20;
	constexpr auto short_count = std::chrono::milliseconds(20);
	const Clock::duration took = Clock::now() - start;
	const std::lock_guard lock(counts_mutex_);
	counts_[field.path] = {points, operation, field.type, took < short_count ? start : Clock::now() + keep * took};
	return points;
}

uint64_t LocalShard::select_number(const std::string &sql, Deadline deadline)
{
	const Parameters none(pool_->types());
	return static_cast<uint64_t>(pool_->execute(deadline, sql, none).integer(0, 0));
}

std::vector<model::FacetHit> LocalShard::answer(const ShardSchema &schema, const FacetCount &facet, Deadline deadline)
{
	Parameters parameters(pool_->types());
	const uint64_t limit = std::min<uint64_t>(facet.limit, INT32_MAX);
	const std::string sql = "SELECT payload_facet(t.payload, " + postgres::path_literal(facet.key) + ", '" +
							filter::name_of(field_type(facet.type)) + "', " + std::to_string(limit) + ")::text FROM " +
							table_ + " AS t" + where(facet.filter.get(), schema, &parameters);
	const Result result = pool_->execute(deadline, sql, parameters);
	std::vector<model::FacetHit> hits;
	if (result.is_null(0, 0))
		return hits;
	simdjson::dom::parser parser;
	const simdjson::dom::array list = parser.parse(postgres::unescape_json(result.text(0, 0)));
	for (const simdjson::dom::element hit : list)
		hits.push_back(facet_hit(hit));
	return hits;
}

template <class Search>
std::string LocalShard::search_statement(const ShardSchema &schema, const Search &search, const SearchSql &parts,
										 const PointColumns &columns, Parameters *parameters) const
{
	std::string nearest = " FROM " + table_ + " AS t" + where(search.filter.get(), schema, parameters);
	nearest += parts.condition + parts.order + limit_sql(search.limit, search.offset);
	if (std::holds_alternative<std::monostate>(search.sieve))
		return "SELECT t.id, t.version, " + parts.distance + columns.sql() + nearest;
	/* A scan of a subquery keeps its order. */
	return "SELECT t.id, t.version, t.distance" + columns.sql() + " FROM (SELECT t.*, " + parts.distance +
		   " AS distance" + nearest + ") AS t" + where(search.sieve, schema, parameters);
}

std::vector<model::ScoredPoint> LocalShard::answer(const ShardSchema &schema, const VectorSearch &search,
												   Deadline deadline)
{
	const VectorColumn &vector = schema.vector(search.vector);
	Parameters parameters(pool_->types());
	const SearchSql parts = vector.sparse ? sparse_search_sql(schema, table_, search, &parameters)
										  : dense_search_sql(vector, search, &parameters);
	const PointColumns columns(schema, search.selection.payload, search.selection.vectors, &parameters);
	const std::string sql = search_statement(schema, search, parts, columns, &parameters);
	describe_search(vector, search);
	const Result result = pool_->run(deadline, [&](postgres::Connection &connection) {
		apply_search_settings(vector, search, &connection);
		return connection.execute(sql, parameters, deadline);
	});
	return read_scored(result, columns,
					   [&](double distance) { return score_of(vector.params, search.scorer, distance); });
}

std::vector<model::ScoredPoint> LocalShard::answer(const ShardSchema &schema, const TextSearch &search,
												   Deadline deadline)
{
	Parameters parameters(pool_->types());
	const SearchSql parts = text_search_sql(schema, table_, search, &parameters);
	const PointColumns columns(schema, search.selection.payload, search.selection.vectors, &parameters);
	const std::string sql = search_statement(schema, search, parts, columns, &parameters);
	return read_scored(pool_->execute(deadline, sql, parameters), columns,
					   [](double distance) { return static_cast<float>(-distance); });
}

std::vector<PointFacts> LocalShard::answer(const ShardSchema &schema, const FactsRead &read, Deadline deadline)
{
	Parameters parameters(pool_->types());
	const auto kind = read.payload_paths.empty() ? model::PayloadSelection::kNone : model::PayloadSelection::kInclude;
	const PointColumns columns(schema, {kind, read.payload_paths}, {}, &parameters);
	std::string sql = "SELECT t.id" + columns.sql();
	for (const auto &condition : read.conditions)
		sql += ", " + filter_sql({{*condition}, {}, {}, {}}, schema, &parameters);
	sql += " FROM " + table_ + " AS t WHERE t.id = ANY (" + parameters.add_point_ids(read.ids) + ")";
	const Result result = pool_->execute(deadline, sql, parameters);
	const int first = PQnfields(result.get()) - static_cast<int>(read.conditions.size());
	std::vector<PointFacts> facts(static_cast<size_t>(result.rows()));
	for (int row = 0; row < result.rows(); row++) {
		PointFacts &point = facts[static_cast<size_t>(row)];
		point.id = postgres::read_point_id(result.bytes(row, 0));
		point.payload = columns.payload(result, row, 1);
		for (int i = 0; i < static_cast<int>(read.conditions.size()); i++)
			point.conditions.push_back(!result.is_null(row, first + i) && result.boolean(row, first + i));
	}
	return facts;
}

std::vector<model::Record> LocalShard::answer(const ShardSchema &schema, const Sample &sample, Deadline deadline)
{
	Parameters parameters(pool_->types());
	const PointColumns columns(schema, sample.selection.payload, sample.selection.vectors, &parameters);
	const std::string sql = "SELECT t.id" + columns.sql() + " FROM " + table_ + " AS t" +
							where(sample.filter.get(), schema, &parameters) + " ORDER BY random()" +
							limit_sql(sample.limit);
	return read_records(pool_->execute(deadline, sql, parameters), columns);
}

} /* namespace vecext::shard */
