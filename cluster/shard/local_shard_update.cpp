/*
 * local_shard_update.cpp: updates of a shard.
 *
 * Every change is one statement of the form
 *   WITH changed AS (INSERT | UPDATE | DELETE ... RETURNING added) UPDATE shards ...
 * which records the operation in the same transaction. Since updates of a shard
 * follow one another, the statement sees all that came before it.
 */
#include <algorithm>
#include <map>
#include <set>

#include "model/error.h"
#include "postgres/transaction.h"
#include "shard/filter_sql.h"
#include "shard/local_shard.h"
#include "shard/vector_rows.h"

namespace vecext::shard {

using model::Point;
using model::PointId;
using postgres::kNoDeadline;
using postgres::Parameters;

namespace {

/* Qdrant changes points in chunks of so many ids and stops behind one in which an
 * id is missing. */
constexpr size_t kChunk = 32;

/* The points by ascending id, each once: which is what one statement can take.
 * Of equal ids the last counts. */
template <class T> std::vector<const T *> unique_by_id(const std::vector<T> &points)
{
	std::map<PointId, const T *> by_id;
	for (const T &point : points)
		by_id[point.id] = &point;
	std::vector<const T *> unique;
	for (const auto &[id, point] : by_id)
		unique.push_back(point);
	return unique;
}

template <class T> std::string ids_sql(const std::vector<const T *> &points, Parameters *parameters)
{
	std::vector<PointId> ids;
	for (const T *point : points)
		ids.push_back(point->id);
	return parameters->add_point_ids(ids);
}

/* The FROM item u (id, ..., row): `arrays` beside the ids, named `names`. */
std::string unnest_sql(const std::string &arrays, const std::string &names)
{
	return "unnest(" + arrays + ") WITH ORDINALITY AS u (" + names + ", row)";
}

} /* namespace */

Pending<UpdateOutcome> LocalShard::update(const ShardSchema &schema, const model::UpdateOperation &operation,
										  Time begin_until)
{
	return [this, &schema, &operation, begin_until]() -> UpdateOutcome {
		pool_->expect_update();
		const std::unique_lock lock(writing_, begin_until);
		if (!lock)
			return {};
		const Missing missing = std::visit([&](const auto &request) { return apply(schema, request); }, operation);
		return {operations(), missing};
	};
}

void LocalShard::change_table(const std::string &sql)
{
	const std::lock_guard lock(writing_);
	postgres::run_once(*pool_, [&](postgres::Connection &connection) { connection.command(sql); });
}

/* `change`: a statement that returns how many points each row adds. */
void LocalShard::record(const std::string &change, Parameters *parameters)
{
	const std::string sql =
		"WITH changed AS (" + change + ") UPDATE " + kStorageSchema +
		".shards SET operation = " + parameters->add_integer(static_cast<int64_t>(next_operation())) +
		", points = points + (SELECT coalesce(sum(added), 0) FROM changed) WHERE collection = " +
		std::to_string(state_.collection) + " AND shard = " + std::to_string(state_.shard) + " RETURNING points";
	const postgres::Result result = pool_->updates().execute(kNoDeadline, sql, *parameters);
	if (result.rows() != 1)
		throw model::internal("the shard is not in the catalog");
	points_ = static_cast<uint64_t>(result.integer(0, 0));
	operation_ = next_operation();
}

/* ---- points ---- */

LocalShard::Missing LocalShard::apply(const ShardSchema &schema, const model::UpsertPoints &upsert)
{
	Parameters parameters(pool_->types());
	const std::string sql = upsert_sql(schema, upsert, &parameters);
	record(sql, &parameters);
	return std::nullopt;
}

std::string LocalShard::upsert_sql(const ShardSchema &schema, const model::UpsertPoints &upsert, Parameters *parameters)
{
	const auto points = unique_by_id(upsert.points);
	std::vector<const std::string *> payloads;
	for (const Point *point : points)
		payloads.push_back(point->payload ? &*point->payload : nullptr);

	std::string arrays = ids_sql(points, parameters) + ", " + parameters->add_jsonbs(payloads), names = "id, payload";
	const std::string version = parameters->add_integer(static_cast<int64_t>(next_operation()));
	std::string columns = "id, version, payload", values = "u.id, " + version + ", coalesce(u.payload, '{}')";
	std::string replaced = "version = " + version + ", payload = coalesce(u.payload, '{}')";
	std::string excluded = "version = excluded.version, payload = excluded.payload";
	for (const VectorColumn &vector : schema.vectors) {
		const VectorRows rows = vector_rows(vector, points, parameters);
		if (!rows.array.empty()) {
			arrays += ", " + rows.array;
			names += ", " + vector.column;
		}
		columns += ", " + vector.column;
		values += ", " + rows.value;
		replaced += ", " + vector.column + " = " + rows.value;
		excluded += ", " + vector.column + " = excluded." + vector.column;
	}
	const std::string rows = unnest_sql(arrays, names);
	const std::string insert = "INSERT INTO " + table_ + " AS t (" + columns + ") SELECT " + values + " FROM " + rows;
	if (upsert.mode == model::UpdateMode::kInsertOnly)
		return insert + " ON CONFLICT (id) DO NOTHING RETURNING 1 AS added";
	const std::string condition = upsert.update_filter ? filter_sql(*upsert.update_filter, schema, parameters) : "true";
	if (upsert.mode == model::UpdateMode::kUpdateOnly)
		return "UPDATE " + table_ + " AS t SET " + replaced + " FROM " + rows + " WHERE t.id = u.id AND " + condition +
			   " RETURNING 0 AS added";
	return insert + " ON CONFLICT (id) DO UPDATE SET " + excluded + " WHERE " + condition +
		   " RETURNING (t.xmax = 0)::int AS added";
}

LocalShard::Missing LocalShard::apply(const ShardSchema &schema, const model::DeletePoints &request)
{
	Parameters parameters(pool_->types());
	const model::PointSelection &selection = request.selection;
	const std::string condition = selection.filter && !selection.has_ids
									  ? filter_sql(*selection.filter, schema, &parameters)
									  : "t.id = ANY (" + parameters.add_point_ids(selection.ids) + ")";
	record("DELETE FROM " + table_ + " AS t WHERE " + condition + " RETURNING -1 AS added", &parameters);
	return std::nullopt;
}

/* ---- payloads ---- */

LocalShard::Missing LocalShard::apply(const ShardSchema &schema, const model::SetPayload &request)
{
	return update_selected(schema, request.selection, [&](Parameters *parameters) {
		std::string sql = "payload = payload_set(t.payload, " + parameters->add_jsonb(request.payload);
		return (request.key ? sql + ", " + parameters->add_text(*request.key) : sql) + ")";
	});
}

LocalShard::Missing LocalShard::apply(const ShardSchema &schema, const model::OverwritePayload &request)
{
	return update_selected(schema, request.selection, [&](Parameters *parameters) {
		return "payload = " + parameters->add_jsonb(request.payload);
	});
}

LocalShard::Missing LocalShard::apply(const ShardSchema &schema, const model::DeletePayload &request)
{
	return update_selected(schema, request.selection, [&](Parameters *parameters) {
		return "payload = payload_delete(t.payload, " + parameters->add_texts(request.keys) + ")";
	});
}

LocalShard::Missing LocalShard::apply(const ShardSchema &schema, const model::ClearPayload &request)
{
	return update_selected(schema, request.selection, [](Parameters *) { return std::string("payload = '{}'"); });
}

/* ---- vectors ---- */

LocalShard::Missing LocalShard::apply(const ShardSchema &schema, const model::UpdateVectors &request)
{
	std::vector<PointId> ids;
	for (const auto &point : request.points)
		ids.push_back(point.id);
	std::optional<PointId> missing;
	const size_t count = reached(ids, &missing);

	/* Of a point that is named twice, the vectors of both count. */
	std::vector<model::UpdateVectors::PointVectors> merged;
	std::map<PointId, size_t> places;
	for (size_t i = 0; i < count; i++) {
		const auto &point = request.points[i];
		const auto [place, is_new] = places.try_emplace(point.id, merged.size());
		if (is_new)
			merged.push_back({point.id, {}});
		model::NamedVectors &vectors = merged[place->second].vectors;
		vectors.insert(vectors.begin(), point.vectors.begin(), point.vectors.end());
	}
	const auto points = unique_by_id(merged);

	Parameters parameters(pool_->types());
	std::string arrays = ids_sql(points, &parameters), names = "id", set = "version = ";
	set += parameters.add_integer(static_cast<int64_t>(next_operation()));
	for (const VectorColumn &vector : schema.vectors) {
		const auto names_it = [&](const auto *point) { return find_vector(point->vectors, vector.name) != nullptr; };
		if (std::none_of(points.begin(), points.end(), names_it))
			continue;
		const VectorRows rows = vector_rows(vector, points, &parameters);
		if (!rows.array.empty()) {
			arrays += ", " + rows.array;
			names += ", " + vector.column;
		}
		set += ", " + vector.column + " = coalesce(" + rows.value + ", t." + vector.column + ")";
	}
	std::string sql =
		"UPDATE " + table_ + " AS t SET " + set + " FROM " + unnest_sql(arrays, names) + " WHERE t.id = u.id";
	if (request.update_filter)
		sql += " AND " + filter_sql(*request.update_filter, schema, &parameters);
	record(sql + " RETURNING 0 AS added", &parameters);
	return missing;
}

LocalShard::Missing LocalShard::apply(const ShardSchema &schema, const model::DeleteVectors &request)
{
	const auto assignment = [&](Parameters *) {
		std::string set;
		for (const std::string &name : std::set(request.names.begin(), request.names.end()))
			set += (set.empty() ? "" : ", ") + schema.vector(name).column + " = NULL";
		return set;
	};
	const model::PointSelection &selection = request.selection;
	if (selection.filter && selection.has_ids)
		return update_ids(schema, selection.ids, &*selection.filter, assignment);
	return update_selected(schema, selection, assignment);
}

/* ---- points by ids or filter ---- */

LocalShard::Missing LocalShard::update_selected(const ShardSchema &schema, const model::PointSelection &selection,
												const Assignment &assignment)
{
	if (!selection.filter || selection.has_ids)
		return update_ids(schema, selection.ids, nullptr, assignment);
	update_where([&](Parameters *parameters) { return filter_sql(*selection.filter, schema, parameters); }, assignment);
	return std::nullopt;
}

LocalShard::Missing LocalShard::update_ids(const ShardSchema &schema, std::vector<PointId> ids,
										   const model::Filter *also, const Assignment &assignment)
{
	Missing missing;
	ids.resize(reached(ids, &missing));
	const auto condition = [&](Parameters *parameters) {
		const std::string by_id = "t.id = ANY (" + parameters->add_point_ids(ids) + ")";
		return also ? by_id + " OR " + filter_sql(*also, schema, parameters) : by_id;
	};
	update_where(condition, assignment);
	return missing;
}

void LocalShard::update_where(const std::function<std::string(Parameters *)> &condition, const Assignment &assignment)
{
	Parameters parameters(pool_->types());
	const std::string version = parameters.add_integer(static_cast<int64_t>(next_operation()));
	const std::string set = assignment(&parameters);
	record("UPDATE " + table_ + " AS t SET version = " + version + ", " + set + " WHERE " + condition(&parameters) +
			   " RETURNING 0 AS added",
		   &parameters);
}

size_t LocalShard::reached(const std::vector<PointId> &ids, std::optional<PointId> *missing)
{
	Parameters parameters(pool_->types());
	const std::string sql = "SELECT u.place FROM unnest(" + parameters.add_point_ids(ids) +
							") WITH ORDINALITY AS u (id, place) WHERE NOT EXISTS (SELECT FROM " + table_ +
							" AS t WHERE t.id = u.id) ORDER BY u.place LIMIT 1";
	const postgres::Result result = pool_->updates().execute(kNoDeadline, sql, parameters);
	if (result.rows() == 0)
		return ids.size();
	const auto place = static_cast<size_t>(result.integer(0, 0)) - 1;
	*missing = ids[place];
	return std::min(ids.size(), (place / kChunk + 1) * kChunk);
}

} /* namespace vecext::shard */
