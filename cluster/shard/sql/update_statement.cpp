/*
 * update_statement.cpp: see update_statement.h.
 */
#include "shard/sql/update_statement.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "postgres/own_names.h"
#include "postgres/transaction.h"
#include "shard/sql/point_rows.h"
#include "shard/sql/row_versions.h"
#include "shard/sql/shard_row.h"
#include "shard/sql/update_selection.h"
#include "shard/sql/vector_rows.h"
#include "shard/sql/vector_sql.h"

namespace vecext::shard {

using model::kNoDeadline;
using model::Point;
using model::PointId;
using postgres::Parameters;

namespace {

/* Qdrant changes points in chunks of so many ids and stops behind one in which an
 * id is missing. */
constexpr size_t kChunk = 32;

constexpr size_t kPartBytes = size_t{16} << 20; /* of payloads, as they are stored */

/* Putting its text together is a notable part of a small update. So each thread keeps the last texts of each caller.
 * `key` has all that `write` depends on, and `write` adds no parameter. The result is valid until the next call. */
template <class Key, class Write> const std::string &kept_text(Key key, const Write &write)
{
	constexpr size_t kMostTexts = 16;
	thread_local std::map<Key, std::string> texts;
	if (const auto known = texts.find(key); known != texts.end())
		return known->second;
	if (texts.size() == kMostTexts)
		texts.clear();
	return texts.emplace(std::move(key), write()).first->second;
}

template <class T> std::string ids_sql(const std::vector<const T *> &points, Parameters *parameters)
{
	std::vector<PointId> ids;
	ids.reserve(points.size());
	for (const T *point : points)
		ids.push_back(point->id);
	return parameters->add_point_ids(ids);
}

/* The FROM item u (id, ..., row): `arrays` beside the ids, named `names`. */
std::string unnest_sql(const std::string &arrays, const std::string &names)
{
	return "unnest(" + arrays + ") WITH ORDINALITY AS u (" + names + ", row)";
}

std::string has_same_id()
{
	return "t.id" + postgres::own_operator("=") + "u.id";
}

std::string version_sql(const UpdateTarget &target, Parameters *parameters)
{
	return parameters->add_integer(static_cast<int64_t>(target.version));
}

std::string unless_applied(const UpdateTarget &target, const std::string &condition, Parameters *parameters)
{
	return target.is_repeated ? "(" + condition + ") AND t.version < " + version_sql(target, parameters) : condition;
}

/* The columns of t that an update assigns, beside their new values. */
class NewValues {
public:
	void add_payload(const std::string &value) { add("payload", value); }

	/* The column's type may round the value. */
	void add_vector(const VectorColumn &vector, const std::string &value)
	{
		add(vector.column, fmt::format("({})::{}", value, postgres::type_sql(column_type(vector))));
	}

	/* Whether the row must be written. Images are compared, since 1.0 = 1 and -0 = 0. A row that another transaction
	 * may hold is written too, so that the update waits for it. An upsert leaves its own id in xmax. */
	std::string differ_sql() const
	{
		return fmt::format("((t.xmax <> 0 AND t.xmax <> t.xmin) OR record_image_ne(ROW({}), ROW({})))",
						   fmt::join(stored_, ", "), fmt::join(values_, ", "));
	}

private:
	void add(const std::string &column, const std::string &value)
	{
		stored_.push_back("t." + column);
		values_.push_back(value);
	}

	std::vector<std::string> stored_, values_;
};

/* The points of an upsert as the FROM item u (id, payload, ..., row). */
struct UpsertedRows {
	std::string from;
	std::vector<std::string> vectors; /* the value of each column of the schema */
};

/* A single point goes without arrays, which saves PostgreSQL a tenth of its work. */
UpsertedRows upserted_rows(const ShardSchema &schema, const std::vector<const Point *> &points, Parameters *parameters)
{
	const Point *single = points.size() == 1 ? points.front() : nullptr;
	std::string items = single ? parameters->add_point_id(single->id) : ids_sql(points, parameters);
	std::string names = single ? "id, payload" : "id, payload_text";
	items += ", " + (single ? parameters->add_jsonb(single->payload ? std::string_view(*single->payload) : "{}")
							: payloads_sql(points, parameters));
	UpsertedRows upserted;
	for (const VectorColumn &vector : schema.vectors) {
		VectorRows rows = single ? column_row(vector, find_vector(single->vectors, vector.name), parameters)
								 : vector_rows(vector, points, parameters);
		if (!rows.array.empty()) {
			items += ", " + rows.array;
			names += ", " + vector.column;
		}
		upserted.vectors.push_back(std::move(rows.value));
	}
	upserted.from = single ? fmt::format("(SELECT {}, 1) AS u ({}, row)", items, names)
						   : with_parsed_payload(unnest_sql(items, names));
	return upserted;
}

/* Unchanged points are left out before the INSERT. ON CONFLICT would lock their rows, and so write their pages. */
std::string upsert_text(const UpdateTarget &target, const model::UpsertPoints &upsert, const UpsertedRows &upserted,
						const std::string &version, Parameters *parameters)
{
	const auto &[rows, vectors] = upserted;
	std::string columns = "id, version, payload", values = "u.id, " + version + ", coalesce(u.payload, '{}')";
	NewValues next;
	next.add_payload("coalesce(u.payload, '{}')");
	std::string replaced = raise_version_sql(version) + ", payload = coalesce(u.payload, '{}')";
	std::string excluded = raise_version_sql("excluded.version") + ", payload = excluded.payload";
	for (size_t i = 0; i < vectors.size(); i++) {
		const VectorColumn &vector = target.schema.vectors[i];
		columns += ", " + vector.column;
		values += ", " + vectors[i];
		next.add_vector(vector, vectors[i]);
		replaced += ", " + vector.column + " = " + vectors[i];
		excluded += ", " + vector.column + " = " + replacement_sql(vector.column, "excluded." + vector.column);
	}
	const std::string insert =
		"INSERT INTO " + target.table + " AS t (" + columns + ") SELECT " + values + " FROM " + rows;
	const bool only_inserts = upsert.mode == model::UpdateMode::kInsertOnly;
	if (only_inserts && !target.is_repeated)
		return insert + " ON CONFLICT (id) DO NOTHING RETURNING 1 AS added";
	std::string condition = only_inserts ? "false" : "true";
	if (upsert.update_filter && !only_inserts)
		condition = row_test_sql(*upsert.update_filter, target.schema, parameters);
	if (upsert.mode == model::UpdateMode::kUpdateOnly || target.is_repeated)
		return "UPDATE " + target.table + " AS t SET " + replaced + " FROM " + rows + " WHERE " + has_same_id() +
			   " AND " + unless_applied(target, condition, parameters) + " AND " + next.differ_sql() +
			   " RETURNING 0 AS added";
	const std::string changed = " WHERE (SELECT " + next.differ_sql() + " FROM " + target.table + " AS t WHERE " +
								has_same_id() + ") IS NOT FALSE";
	return insert + (target.is_blind ? "" : changed) + " ON CONFLICT (id) DO UPDATE SET " + excluded + " WHERE " +
		   condition + " RETURNING (t.xmax = 0)::int AS added";
}

std::string upsert_sql(const UpdateTarget &target, const model::UpsertPoints &upsert, Parameters *parameters)
{
	const UpsertedRows rows = upserted_rows(target.schema, unique_by_id(upsert.points), parameters);
	const std::string version = version_sql(target, parameters);
	const auto write = [&] { return upsert_text(target, upsert, rows, version, parameters); };
	if (upsert.mode != model::UpdateMode::kUpsert || upsert.update_filter || target.is_repeated || target.is_blind)
		return write();
	std::string key = target.table + rows.from + version;
	for (size_t i = 0; i < rows.vectors.size(); i++)
		key.append(target.schema.vectors[i].column)
			.append(column_type(target.schema.vectors[i]))
			.append(rows.vectors[i]);
	return kept_text(std::move(key), write);
}

/* Visits an operation, and fills in `out`. */
struct UpdateWriter {
	using enum UpdateStatement::Effect;

	const UpdateTarget &target;
	UpdateStatement &out;
	size_t growth = 0; /* bytes that each payload may gain */

	void operator()(const model::UpsertPoints &upsert)
	{
		if (upsert.guard && !upsert.guard->are_new)
			return assign_columns(unique_by_id(upsert.points), *upsert.guard);
		out.vectors = target.schema.columns();
		out.rows = upsert.points.size() == 1 ? ChangedRows::kAtMostOne : ChangedRows::kAny;
		out.sql = upsert_sql(target, upsert, &out.parameters);
	}

	void assign_columns(const std::vector<const Point *> &points, const model::RowGuard &guard)
	{
		std::string arrays = ids_sql(points, &out.parameters), names = "id, payload_text";
		arrays += ", " + payloads_sql(points, &out.parameters);
		std::string set = guard.sets_payload ? ", payload = coalesce(u.payload, '{}')" : "";
		for (const std::string &name : guard.vectors) {
			const VectorColumn &vector = target.schema.vector(name);
			const VectorRows rows = vector_rows(vector, points, &out.parameters);
			if (!rows.array.empty()) {
				arrays += ", " + rows.array;
				names += ", " + vector.column;
			}
			set += ", " + vector.column + " = " + rows.value;
			out.vectors.push_back(vector.column);
		}
		out.effect = guard.vectors.empty() ? kPayloads : guard.sets_payload ? kRows : kVectors;
		if (out.effect == kRows)
			out.vectors = target.schema.columns();
		update(set + " FROM " + with_parsed_payload(unnest_sql(arrays, names)), has_same_id());
	}

	void operator()(const model::DeletePoints &request)
	{
		const model::PointSelection &selection = request.selection;
		const std::string condition =
			selection.filter && !selection.has_ids ? matching({*selection.filter}, "") : among(selection.ids, "");
		out.effect = kDeletion;
		out.sql = "DELETE FROM " + target.table + " AS t WHERE " + unless_applied(target, condition, &out.parameters) +
				  " RETURNING -1 AS added";
	}

	void operator()(const model::SetPayload &request)
	{
		growth = request.payload.size();
		assign_payload(request.selection,
					   postgres::own_call("payload_set(jsonb, jsonb, text)",
										  {"t.payload", out.parameters.add_jsonb(request.payload),
										   request.key ? out.parameters.add_text(*request.key) : "NULL"}));
	}

	void operator()(const model::OverwritePayload &request)
	{
		growth = request.payload.size();
		assign_payload(request.selection, out.parameters.add_jsonb(request.payload));
	}

	void operator()(const model::DeletePayload &request)
	{
		assign_payload(request.selection, postgres::own_call("payload_delete(jsonb, text[])",
															 {"t.payload", out.parameters.add_texts(request.keys)}));
	}

	void operator()(const model::ClearPayload &request) { assign_payload(request.selection, "'{}'::jsonb"); }

	void operator()(const model::UpdateVectors &request)
	{
		std::vector<PointId> ids;
		ids.reserve(request.points.size());
		for (const auto &point : request.points)
			ids.push_back(point.id);
		const auto merged = merged_vectors(request, reached(ids).size());
		const auto points = unique_by_id(merged);

		std::string arrays = ids_sql(points, &out.parameters), names = "id", set;
		NewValues next;
		for (const VectorColumn &vector : target.schema.vectors) {
			const auto names_it = [&](const auto *point) {
				return find_vector(point->vectors, vector.name) != nullptr;
			};
			if (std::none_of(points.begin(), points.end(), names_it))
				continue;
			const VectorRows rows = vector_rows(vector, points, &out.parameters);
			if (!rows.array.empty()) {
				arrays += ", " + rows.array;
				names += ", " + vector.column;
			}
			const std::string value = "coalesce(" + rows.value + ", t." + vector.column + ")";
			set += ", " + vector.column + " = " + value;
			next.add_vector(vector, value);
			out.vectors.push_back(vector.column);
		}
		std::string condition = has_same_id() + " AND " + next.differ_sql();
		if (request.update_filter)
			condition += " AND " + row_test_sql(*request.update_filter, target.schema, &out.parameters);
		out.effect = kVectors;
		update(set + " FROM " + unnest_sql(arrays, names), condition);
	}

	/* Only here do both the ids and the filter count. */
	void operator()(const model::DeleteVectors &request)
	{
		std::string set;
		NewValues next;
		for (const std::string &name : std::set(request.names.begin(), request.names.end())) {
			out.vectors.push_back(target.schema.vector(name).column);
			set += ", " + out.vectors.back() + " = NULL";
			next.add_vector(target.schema.vector(name), "NULL");
		}
		const model::PointSelection &selection = request.selection;
		out.effect = kVectors;
		update(set, selection.filter && selection.has_ids
						? matching({*selection.filter, reached(selection.ids)}, next.differ_sql())
						: selected(selection, next.differ_sql()));
	}

	void assign_payload(const model::PointSelection &selection, const std::string &value)
	{
		out.effect = kPayloads;
		NewValues next;
		next.add_payload(value);
		update(", payload = " + value, selected(selection, next.differ_sql()));
	}

	/* `set` follows the assignment of the version. */
	void update(const std::string &set, const std::string &condition)
	{
		const std::string version = version_sql(target, &out.parameters);
		out.sql = "UPDATE " + target.table + " AS t SET " + raise_version_sql(version) + set + " WHERE " +
				  unless_applied(target, condition, &out.parameters) + " RETURNING 0 AS added";
	}

	/* Ids go before the filter. `further` is as in selection_sql(). */
	std::string selected(const model::PointSelection &selection, const std::string &further)
	{
		return selection.filter && !selection.has_ids ? matching({*selection.filter}, further)
													  : among(part_of(reached(selection.ids)), further);
	}

	/* Followers get each changed payload. So one payload for many ids goes in parts, as it does for a filter. */
	std::vector<PointId> part_of(std::span<const PointId> all)
	{
		std::vector<PointId> ids(all.begin(), all.end());
		if (target.from)
			std::erase_if(ids, [this](const PointId &id) { return id < *target.from; });
		if (!target.in_parts || ids.size() * growth <= kPartBytes)
			return ids;
		std::ranges::sort(ids);
		const auto end = std::ranges::upper_bound(ids, ids[kPartBytes / growth]);
		if (end != ids.end())
			out.resume = *end;
		ids.erase(end, ids.end());
		return ids;
	}

	std::string among(std::span<const PointId> ids, const std::string &further)
	{
		return has_id_in(out.parameters.add_point_ids(ids)) + (further.empty() ? "" : " AND " + further);
	}

	std::string matching(const FilteredPoints &points, const std::string &further)
	{
		return target.in_parts ? among(next_part(points), further) : not_done(points, further, &out.parameters);
	}

	std::string not_done(const FilteredPoints &points, const std::string &further, Parameters *parameters) const
	{
		const std::string all = selection_sql(target, points, further, parameters);
		return target.from
				   ? "(" + all + ") AND t.id" + postgres::own_operator(">=") + parameters->add_point_id(*target.from)
				   : all;
	}

	/* Most filters select few points. OFFSET 0 keeps their plan from walking the primary key. */
	std::vector<PointId> next_part(const FilteredPoints &points)
	{
		Parameters parameters(target.pool.types());
		const std::string sql = "SELECT * FROM (SELECT t.id, pg_column_size(t.payload)::bigint FROM " + target.table +
								" AS t WHERE " + not_done(points, "", &parameters) + (target.from ? "" : " OFFSET 0") +
								") AS s ORDER BY id LIMIT " + std::to_string(kPartPoints + 1);
		const postgres::Result found = target.pool.updates().execute(kNoDeadline, sql, parameters);
		std::vector<PointId> ids;
		int row = 0;
		for (size_t bytes = 0; row < std::min(found.rows(), kPartPoints) && bytes < kPartBytes; row++) {
			ids.push_back(postgres::read_point_id(found.bytes(row, 0)));
			if (out.effect == kPayloads)
				bytes += static_cast<size_t>(found.integer(row, 1)) + growth;
		}
		if (row < found.rows())
			out.resume = postgres::read_point_id(found.bytes(row, 0));
		return ids;
	}

	/* The ids that a chunk-wise update reaches. Notes the first that is not there. */
	std::span<const PointId> reached(std::span<const PointId> ids)
	{
		Parameters parameters(target.pool.types());
		const std::string sql = "SELECT u.place FROM unnest(" + parameters.add_point_ids(ids) +
								") WITH ORDINALITY AS u (id, place) WHERE NOT EXISTS (SELECT FROM " + target.table +
								" AS t WHERE " + has_same_id() + ") ORDER BY u.place LIMIT 1";
		const postgres::Result result = target.pool.updates().execute(kNoDeadline, sql, parameters);
		if (result.rows() == 0)
			return ids;
		const auto place = static_cast<size_t>(result.integer(0, 0)) - 1;
		out.missing = ids[place];
		return ids.first(std::min(ids.size(), (place / kChunk + 1) * kChunk));
	}
};

std::optional<PointId> look_for_outdated(const UpdateTarget &target, const std::vector<PointId> &ids,
										 const model::RowGuard &guard)
{
	Parameters parameters(target.pool.types());
	const std::string sql = versions_sql(target.table, ids, RowLock::kNone, &parameters);
	return first_outdated(ids, target.pool.updates().execute(kNoDeadline, sql, parameters), guard);
}

} /* namespace */

UpdateStatement unguarded_statement(const UpdateTarget &target, const model::UpdateOperation &operation)
{
	UpdateStatement statement{Parameters(target.pool.types())};
	std::visit(UpdateWriter{target, statement}, operation);
	return statement;
}

UpdateStatement update_statement(const UpdateTarget &target, const model::UpdateOperation &operation)
{
	UpdateStatement statement{Parameters(target.pool.types())};
	if (const model::RowGuard *guard = model::guard_of(operation))
		statement.missing = look_for_outdated(target, model::named_ids(operation), *guard);
	/* A refusal is an operation too, so that a repeated request gets the same outcome. */
	if (statement.missing)
		UpdateWriter{target, statement}(model::DeletePoints());
	else
		std::visit(UpdateWriter{target, statement}, operation);
	return statement;
}

std::string update_settings_sql()
{
	return fmt::format("{}, set_config('lock_timeout', '{}', true)", kPreferIndexes, kUpdateLockTimeout);
}

std::string begin_update_sql(bool is_serializable)
{
	return fmt::format("{}{}{}", postgres::kBeginBlock,
					   is_serializable ? "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; " : "", update_settings_sql());
}

std::string take_sql_writes_sql(uint64_t collection, uint32_t shard)
{
	return fmt::format("DELETE FROM {}.sql_writes WHERE collection = {} AND shard = {} RETURNING added", kStorageSchema,
					   collection, shard);
}

std::string last_operation_sql(uint64_t collection, uint32_t shard)
{
	return fmt::format("SELECT operation FROM {}.shards WHERE collection = {} AND shard = {}", kStorageSchema,
					   collection, shard);
}

/* The count is below 0 if the API deletes what SQL has written and the counter does not have yet. */
std::string recorded_change_sql(const std::string &change, const OperationRecord &record,
								postgres::Parameters *parameters, ChangedRows rows)
{
	const char *added = rows == ChangedRows::kAny ? "sum(added)" : "added"; /* an aggregate is slow to start */
	const std::string number = parameters->add_integer(static_cast<int64_t>(record.operation));
	const std::string lap = parameters->add_integer(lap_of(record.earlier));
	const auto write = [&] {
		const std::string own = fmt::format("collection = {} AND shard = {}", record.collection, record.shard);
		return fmt::format("), recorded AS (UPDATE {0}.shards SET {1},"
						   " points = points + coalesce((SELECT {2} FROM changed), 0)"
						   " WHERE {3} AND operation <= {4} RETURNING greatest(points, 0))"
						   " SELECT coalesce((TABLE recorded), {0}.fail('{5}', 'an outdated write was refused')::int)",
						   kStorageSchema, assign_operation(number), added, from_lap(own, lap), number,
						   kOutdatedOperation);
	};
	return "WITH changed AS (" + change +
		   kept_text(std::tuple(record.collection, record.shard, parameters->size(), rows), write);
}

} /* namespace vecext::shard */
