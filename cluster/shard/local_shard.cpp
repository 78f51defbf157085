/*
 * local_shard.cpp: searches of a shard, and reads by id.
 *
 * Limits stand in the SQL as numbers: a generic plan for LIMIT $1 would expect a
 * tenth of the table and read it whole.
 */
#include "shard/local_shard.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "postgres/nul_escape.h"
#include "shard/attached/status.h"
#include "shard/attached/table.h"
#include "shard/journal/changed_ids.h"
#include "shard/sql/column_bytes.h"
#include "shard/sql/filter_sql.h"
#include "shard/sql/point_columns.h"
#include "shard/sql/search_settings.h"
#include "shard/sql/sparse_sql.h"
#include "shard/sql/text_sql.h"
#include "shard/sql/vector_sql.h"
#include "tracing/recorder.h"
#include "tracing/span.h"

namespace vecext::shard {

using model::Deadline;
using postgres::Parameters;
using postgres::Result;

namespace {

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

bool names_its_points(const model::Filter *filter)
{
	return filter && std::ranges::any_of(filter->must, [](const model::Condition &condition) {
			   const auto *inner = std::get_if<SharedFilter>(&condition);
			   return inner ? names_its_points(inner->get()) : std::holds_alternative<model::HasIdCondition>(condition);
		   });
}

/* A generic plan expects 0.5 % of the rows in any range of a column, and would sort them however many they are.
 * Vector Search chooses its strategy when it knows the values. */
Result execute_without_sort(postgres::Connection &connection, const std::string &sql, const Parameters &parameters,
							Deadline deadline)
{
	connection.set("enable_sort", "off");
	Result result = connection.execute(sql, parameters, deadline);
	connection.set("enable_sort", "on");
	return result;
}

void describe_search(const VectorColumn &vector, const VectorSearch &search)
{
	const tracing::SpanRef span = tracing::own_span();
	span.set_flag(tracing::kExactKey, search.exact);
	if (!search.exact && !vector.sparse)
		span.set_number(tracing::kEfKey, static_cast<int64_t>(std::clamp(search.ef, kMinEf, kMaxEf)));
}

} /* namespace */

std::string shard_table(uint64_t collection, uint32_t shard)
{
	return "c" + std::to_string(collection) + "_s" + std::to_string(shard);
}

LocalShard::LocalShard(std::shared_ptr<postgres::Pool> pool, const ShardState &state, const TableShape &shape)
	: pool_(std::move(pool)), state_(state),
	  table_(shape.attached ? shape.attached->relation
							: std::string(kStorageSchema) + "." + shard_table(state.collection, state.shard)),
	  operation_(state.operation), points_(state.points)
{
}

std::string LocalShard::limit_sql(uint64_t limit, uint64_t offset)
{
	constexpr uint64_t most = INT64_MAX;
	std::string sql = " LIMIT " + std::to_string(std::min(limit, most));
	return offset ? sql + " OFFSET " + std::to_string(std::min(offset, most)) : sql;
}

/* A prepared statement keeps its plan until the next ANALYZE, and a plan for few rows scans the table.
 * The comment makes it a new statement whenever the shard has doubled. */
std::string LocalShard::from_table(const ShardSchema &schema) const
{
	return " FROM " + (schema.shape.attached ? schema.shape.subquery() : table_) + " AS t /* 2^" +
		   std::to_string(std::bit_width(points())) + " */";
}

std::string LocalShard::where(const model::Filter *filter, const ShardSchema &schema, Parameters *parameters) const
{
	return filter ? " WHERE " + filter_sql(*filter, schema, parameters) : " WHERE true";
}

std::string LocalShard::where(const Sieve &sieve, const ShardSchema &schema, Parameters *parameters) const
{
	if (std::holds_alternative<std::monostate>(sieve))
		return "";
	if (const auto *filter = std::get_if<model::Filter>(&sieve))
		return where(filter, schema, parameters);
	const auto &fill = std::get<GroupFill>(sieve);
	const auto number = [](uint64_t n) { return std::to_string(std::min<uint64_t>(n, INT32_MAX)); };
	return " WHERE payload_fills_group(" + schema.shape.payload_for(fill.path) + ", " +
		   postgres::path_literal(fill.path) + ", " + number(fill.groups) + ", " + number(fill.size) + ")" +
		   limit_sql(fill.points);
}

ReadAnswer LocalShard::read(const ShardSchema &schema, const ReadRequest &request, Deadline deadline)
{
	/* Updates wait for these two, and must not wait for searches. */
	const bool is_exempt = std::holds_alternative<StatusRead>(request) || std::holds_alternative<ChangesRead>(request);
	const scheduling::Permit permit = is_exempt ? nullptr : pool_->search_permit(deadline);
	const auto serve = [&](const auto &kind) -> ReadAnswer {
		if constexpr (requires { kind.filter; })
			note_partial_indexes(kind.filter, schema);
		return answer(schema, kind, deadline);
	};
	return std::visit(serve, request);
}

std::vector<model::Record> LocalShard::answer(const ShardSchema &schema, const Retrieval &read, Deadline deadline)
{
	Parameters parameters(pool_->types());
	const PointColumns columns(schema, read.selection.payload, read.selection.vectors, pool_->extension(), &parameters);
	const std::string sql = "SELECT " + schema.shape.point_id() + columns.sql() + from_table(schema) + " WHERE " +
							schema.shape.has_id(read.ids, &parameters);
	/* The plan of a lookup from another collection would count the rows that a policy hides. */
	const tracing::SpanRef span = tracing::current();
	const bool is_secret =
		schema.shape.attached && schema.shape.attached->hides_rows && span && span.recorder->wants_plans();
	std::optional<tracing::Within> hidden;
	if (is_secret)
		hidden.emplace(tracing::SpanRef());
	return columns.records(pool_->execute(deadline, sql, parameters));
}

ShardStatus LocalShard::answer(const ShardSchema &schema, const StatusRead &read, Deadline deadline)
{
	ShardStatus status = schema.shape.attached ? attached_status(*pool_, schema.shape, points_, read, deadline)
											   : table_status(schema, read, deadline);
	if (!read.with_bytes)
		return status;
	const ColumnBytes bytes = sampled_column_bytes(*pool_, table_, schema, status.points, deadline);
	status.live = LiveBytes{bytes.elements, bytes.payloads};
	for (const VectorColumn &vector : schema.vectors)
		if (vector.varies_in_size())
			status.sampled_bytes += bytes.stored.at(vector.name);
	return status;
}

ShardStatus LocalShard::table_status(const ShardSchema &schema, const StatusRead &read, Deadline deadline)
{
	ShardStatus status;
	status.points = points_;
	if (read.with_bytes)
		status.table_bytes =
			select_number("SELECT coalesce(pg_table_size(to_regclass('" + table_ + "')), 0)::bigint", deadline);
	if (!read.fields.empty())
		status.field_points = points_with_values(schema, read.fields, deadline);
	return status;
}

ChangedIds LocalShard::answer(const ShardSchema &, const ChangesRead &read, Deadline deadline)
{
	return read_changed_ids(*pool_, state_.collection, state_.shard, read, deadline);
}

uint64_t LocalShard::select_number(const std::string &sql, Deadline deadline)
{
	const Parameters none(pool_->types());
	return static_cast<uint64_t>(pool_->execute(deadline, sql, none).integer(0, 0));
}

void LocalShard::note_scan(const VectorColumn &vector, const VectorSearch &search)
{
	if (points() * bytes_of(vector.params) / 1024 < kSmallShardKilobytes || names_its_points(search.filter.get()) ||
		!scan_index_sql(vector))
		return;
	const std::lock_guard lock(scanned_mutex_);
	scanned_.insert(vector.column);
}

bool LocalShard::take_scan(const VectorColumn &vector)
{
	const std::lock_guard lock(scanned_mutex_);
	return scanned_.erase(vector.column) > 0;
}

/* Asking again covers a failed build, and a table that a recovery has replaced. */
void LocalShard::note_partial_indexes(const SharedFilter &filter, const ShardSchema &schema)
{
	if (!filter || points() <= kFewPoints || schema.shape.attached || !pool_->extension().reads_indexes)
		return;
	for (auto &[suffix, definition] : partial_indexes(*filter, schema)) {
		const Time now = std::chrono::steady_clock::now();
		const std::lock_guard lock(scanned_mutex_);
		if (now < not_wanted_until_[suffix])
			continue;
		not_wanted_until_[suffix] = now + std::chrono::minutes(1);
		wanted_indexes_[suffix] = std::move(definition);
	}
}

std::map<std::string, std::string> LocalShard::take_partial_indexes()
{
	const std::lock_guard lock(scanned_mutex_);
	return std::exchange(wanted_indexes_, {});
}

template <class Search>
std::string LocalShard::search_statement(const ShardSchema &schema, const Search &search, const SearchSql &parts,
										 const PointColumns &columns, Parameters *parameters) const
{
	std::string nearest = from_table(schema) + where(search.filter.get(), schema, parameters);
	nearest += parts.condition + parts.order + limit_sql(search.limit, search.offset);
	/* Below a sort, every row's payload would be turned into text. */
	bool may_sort = schema.shape.attached != nullptr;
	if constexpr (requires { search.exact; })
		may_sort |= search.exact && !columns.sql().empty();
	if (std::holds_alternative<std::monostate>(search.sieve) && !may_sort)
		return "SELECT t.id, t.version, " + parts.distance + columns.sql() + nearest;
	/* A scan of a subquery keeps its order. */
	return "SELECT " + schema.shape.point_id() + ", t.version, t.distance" + columns.sql() + " FROM (SELECT t.*, " +
		   parts.distance + " AS distance" + nearest + ") AS t" + where(search.sieve, schema, parameters);
}

std::vector<model::ScoredPoint> LocalShard::answer(const ShardSchema &schema, const VectorSearch &search,
												   Deadline deadline)
{
	const VectorColumn &vector = schema.vector(search.vector);
	const postgres::Extension extension = pool_->extension();
	Parameters parameters(extension.types);
	const SearchSql parts = vector.sparse ? sparse_search_sql(schema, table_, search, &parameters)
										  : dense_search_sql(vector, search, extension, &parameters);
	const PointColumns columns(schema, search.selection.payload, search.selection.vectors, extension, &parameters);
	const std::string sql = search_statement(schema, search, parts, columns, &parameters);
	describe_search(vector, search);
	if (!vector.has_index && extension.reads_indexes && !schema.shape.attached)
		note_scan(vector, search);
	const Result result = pool_->run(deadline, [&](postgres::Connection &connection) {
		apply_search_settings(vector, search, extension, &connection);
		if (schema.shape.attached && search.filter && !search.exact && !vector.sparse)
			return execute_without_sort(connection, sql, parameters, deadline);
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
	const PointColumns columns(schema, search.selection.payload, search.selection.vectors, pool_->extension(),
							   &parameters);
	const std::string sql = search_statement(schema, search, parts, columns, &parameters);
	return read_scored(pool_->execute(deadline, sql, parameters), columns,
					   [](double distance) { return static_cast<float>(-distance); });
}

std::vector<PointFacts> LocalShard::answer(const ShardSchema &schema, const FactsRead &read, Deadline deadline)
{
	Parameters parameters(pool_->types());
	const auto kind = read.payload_paths.empty() ? model::PayloadSelection::kNone : model::PayloadSelection::kInclude;
	const PointColumns columns(schema, {kind, read.payload_paths}, {}, pool_->extension(), &parameters);
	std::string sql = "SELECT " + schema.shape.point_id() + columns.sql();
	for (const auto &condition : read.conditions)
		sql += ", " + filter_sql({{*condition}, {}, {}, {}}, schema, &parameters);
	sql += from_table(schema) + " WHERE " + schema.shape.has_id(read.ids, &parameters);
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

} /* namespace vecext::shard */
