/*
 * replica_rows.cpp: see replica_rows.h.
 */
#include "shard/journal/replica_rows.h"

#include <algorithm>
#include <unordered_set>

#include "postgres/own_names.h"
#include "shard/sql/vector_sql.h"

namespace vecext::shard {

using postgres::Parameters;
using postgres::Statement;

namespace {

std::string column_name(const journal::Vectors &vectors)
{
	return "v" + std::to_string(vectors.column());
}

uint32_t values_per_row(const VectorColumn &vector)
{
	return is_wide(vector.params) ? static_cast<uint32_t>(pieces_of(vector.params)) : 1;
}

std::string prefixed_list(const char *prefix, const Columns &columns)
{
	std::string list;
	for (const std::string &column : columns)
		list.append(list.empty() ? "" : ", ").append(prefix).append(column);
	return list;
}

/* Null if the column is dropped. A column that is yet to be added can wait while it has only NULLs. */
const VectorColumn *adopted_column(const AdoptedSchema &adopted, const journal::Vectors &vectors)
{
	const std::string name = column_name(vectors);
	const auto has_value = [](std::string_view value) { return !value.empty(); };
	if (vectors.column() > adopted.last_column && std::ranges::any_of(values_of(vectors.values()), has_value))
		throw replica_busy("this peer has not yet added the column " + name);
	const auto found = std::ranges::find(adopted.schema.vectors, name, &VectorColumn::column);
	if (found == adopted.schema.vectors.end())
		return nullptr;
	if (vectors.pieces() != values_per_row(*found))
		throw model::Error(model::ErrorKind::kMalformed, "A replica's message has a wrong size for the column " + name);
	return &*found;
}

/* Rows as a FROM item named u. `columns` and their `values` leave out the id. */
struct RowSource {
	std::string from, columns, values;
};

RowSource row_source(const AdoptedSchema &adopted, const journal::Rows &rows, Parameters *parameters)
{
	Columns arrays{add_list(parameters, rows.ids(), "point_id")}, names{"id"}, columns, values;
	const auto unnest = [&](const std::string &column, const std::string &list, const std::string &type) {
		arrays.push_back(add_list(parameters, list, type));
		names.push_back(column);
		columns.push_back(column);
		values.push_back("u." + column);
	};
	unnest("version", rows.versions(), "bigint");
	if (rows.has_payloads()) {
		/* A jsonb[] would be parsed all at once. A jsonb is sent as one byte and its text. */
		unnest("payload", rows.payloads(), "text");
		values.back() = "right(u.payload, -1)::jsonb";
	}
	for (const journal::Vectors &vectors : rows.vectors()) {
		const VectorColumn *vector = adopted_column(adopted, vectors);
		if (!vector)
			continue;
		const std::string declared = column_type(*vector), type = declared.substr(0, declared.find_first_of("(["));
		if (vectors.pieces() == 1) {
			unnest(vector->column, vectors.values(), type);
			continue;
		}
		columns.push_back(vector->column);
		values.push_back(
			fmt::format("CASE WHEN ({0})[u.row * {1}] IS NOT NULL THEN ({0})[(u.row - 1) * {1} + 1 : u.row * {1}] END",
						add_list(parameters, vectors.values(), type), vectors.pieces()));
	}
	return {fmt::format("{} AS u ({}, row)", elements_sql(arrays, count_ids(rows.ids())), prefixed_list("", names)),
			prefixed_list("", columns), prefixed_list("", values)};
}

/* A column that the sender lacks becomes NULL. Images are compared, since 1.0 = 1 and -0 = 0. */
std::string store_whole_sql(const ReplicaTables &tables, const AdoptedSchema &adopted, const journal::Rows &rows,
							Parameters *parameters)
{
	const RowSource source = row_source(adopted, rows, parameters);
	Columns all = adopted.schema.columns();
	std::string replaced = "excluded.version, excluded.payload";
	for (const std::string &column : all)
		replaced += ", " + replacement_sql(column, "excluded." + column);
	all.insert(all.begin(), {"version", "payload"});
	return fmt::format(
		"INSERT INTO {0} AS t (id, {1}) SELECT u.id, {2} FROM {3} ON CONFLICT (id) DO UPDATE SET ({4}) = ({7})"
		" WHERE t.version <> excluded.version OR record_image_ne(ROW({6}), ROW({5})) RETURNING (t.xmax = 0)::int AS "
		"added",
		tables.points, source.columns, source.values, source.from, prefixed_list("", all),
		prefixed_list("excluded.", all), select_list(all), replaced);
}

std::string store_rows_sql(const ReplicaTables &tables, const AdoptedSchema &adopted, const journal::Rows &rows,
						   Parameters *parameters)
{
	if (rows.kind() == journal::Rows::WHOLE)
		return store_whole_sql(tables, adopted, rows, parameters);
	if (rows.kind() == journal::Rows::DELETED)
		return fmt::format("DELETE FROM {} WHERE id{}ANY ({}) RETURNING -1 AS added", tables.points,
						   postgres::own_operator("="), add_list(parameters, rows.ids(), "point_id"));
	const RowSource source = row_source(adopted, rows, parameters);
	return fmt::format("UPDATE {} AS t SET ({}) = ROW({}) FROM {} WHERE t.id{}u.id RETURNING 0 AS added", tables.points,
					   source.columns, source.values, source.from, postgres::own_operator("="));
}

/* A table that has diverged may lose more rows than were counted. */
std::string counting_sql(const ReplicaTables &tables, const std::string &change, const std::string &also_set = "")
{
	return fmt::format("WITH changed AS ({}) UPDATE qdrant_storage.shards"
					   " SET points = greatest(0, points + (SELECT coalesce(sum(added), 0) FROM changed)){} WHERE {}",
					   change, also_set, in_last_lap(tables.own));
}

/* The parts of arrive_at() for an UPDATE of the shard's row. */
struct ArrivalSql {
	std::string assignments, check; /* for SET and for RETURNING */
};

ArrivalSql arrival_sql(const std::string &own, replica::Position position, uint64_t points, Parameters *parameters)
{
	const std::string epoch = add_unsigned(parameters, position.epoch);
	const std::string operation = add_unsigned(parameters, position.operation);
	return {
		fmt::format("epoch = {}, {}", epoch, assign_operation(operation)),
		fmt::format("CASE WHEN points <> {1} AND copy_from IS NULL"
					" AND NOT EXISTS (SELECT FROM qdrant_storage.backlog WHERE {0})"
					" THEN qdrant_storage.fail('{2}', format('it counts %s points instead of %s', points, {1})) END",
					own, add_unsigned(parameters, points), kRowsDiverged)};
}

bool have_same_shape(const journal::Rows &a, const journal::Rows &b)
{
	const auto same = [](const journal::Vectors &x, const journal::Vectors &y) {
		return x.column() == y.column() && x.pieces() == y.pieces();
	};
	return a.kind() == b.kind() && a.has_payloads() == b.has_payloads() &&
		   std::equal(a.vectors().begin(), a.vectors().end(), b.vectors().begin(), b.vectors().end(), same);
}

void concatenate_rows(const journal::Rows &more, journal::Rows *rows)
{
	rows->mutable_ids()->append(more.ids());
	rows->mutable_versions()->append(more.versions());
	if (more.has_payloads())
		rows->mutable_payloads()->append(more.payloads());
	for (int i = 0; i < more.vectors_size(); i++)
		rows->mutable_vectors(i)->mutable_values()->append(more.vectors(i).values());
}

/* Neighbours share a statement if they have the same columns and different ids. Beyond
 * kMergedBytes that saves nothing, and unnest() would spill to disk. */
std::vector<journal::Rows> merged_rows(std::span<journal::Change> changes)
{
	constexpr size_t kMergedBytes = 1 << 20;
	std::vector<journal::Rows> runs;
	std::unordered_set<std::string_view> taken;
	for (journal::Change &change : changes) {
		const std::vector<std::string_view> ids = values_of(change.entry().ids());
		if (ids.empty())
			continue;
		const bool fits = !runs.empty() && have_same_shape(runs.back(), change.rows()) &&
						  runs.back().ByteSizeLong() + change.rows().ByteSizeLong() <= kMergedBytes;
		if (fits && std::ranges::none_of(ids, [&](std::string_view id) { return taken.contains(id); })) {
			concatenate_rows(change.rows(), &runs.back());
		} else {
			runs.push_back(std::move(*change.mutable_rows()));
			taken.clear();
		}
		if (&change != &changes.back())
			taken.insert(ids.begin(), ids.end());
	}
	return runs;
}

} /* namespace */

void add_vector_columns(const ShardSchema &schema, const Columns &columns, journal::Rows *rows)
{
	for (const VectorColumn &vector : schema.vectors) {
		if (std::ranges::find(columns, vector.column) == columns.end())
			continue;
		journal::Vectors *vectors = rows->add_vectors();
		vectors->set_column(static_cast<uint32_t>(std::stoul(vector.column.substr(1))));
		vectors->set_pieces(values_per_row(vector));
	}
}

Columns columns_of(const journal::Rows &rows)
{
	Columns columns{"id"};
	if (rows.kind() != journal::Rows::DELETED)
		columns.emplace_back("version");
	if (rows.has_payloads())
		columns.emplace_back("payload");
	for (const journal::Vectors &vectors : rows.vectors())
		columns.push_back(column_name(vectors));
	return columns;
}

std::string select_list(const Columns &columns)
{
	return prefixed_list("t.", columns);
}

size_t take_row(const postgres::Result &result, int row, journal::Rows *rows)
{
	int column = 0;
	size_t bytes = 0;
	const auto take = [&](std::string *list, uint32_t pieces) {
		const std::string_view value = result.bytes(row, column++);
		const size_t before = list->size();
		if (pieces > 1 && !value.empty())
			list->append(list_of(value));
		else
			for (uint32_t piece = 0; piece < pieces; piece++)
				push_value(list, value);
		bytes += list->size() - before;
	};
	take(rows->mutable_ids(), 1);
	if (rows->kind() != journal::Rows::DELETED)
		take(rows->mutable_versions(), 1);
	if (rows->has_payloads())
		take(rows->mutable_payloads(), 1);
	for (journal::Vectors &vectors : *rows->mutable_vectors())
		take(vectors.mutable_values(), vectors.pieces());
	return bytes;
}

void write_changes(const ReplicaTables &tables, const AdoptedSchema &adopted, std::span<journal::Change> changes,
				   Statements *out)
{
	const replica::Position position = decode_position(changes.back().entry().position());
	const uint64_t points = changes.back().points();
	const std::vector<journal::Rows> runs = merged_rows(changes);
	if (runs.empty())
		out->push_back(arrive_at(tables, position, points));
	for (const journal::Rows &rows : runs) {
		Statement &write = out->emplace_back();
		const std::string change = store_rows_sql(tables, adopted, rows, &write.parameters);
		std::string also_set;
		std::string checks =
			fmt::format("CASE WHEN (SELECT count(*) FROM changed) <> {}"
						" THEN qdrant_storage.fail('{}', 'it lacks a point that the leader has changed') END",
						add_unsigned(&write.parameters, count_ids(rows.ids())), kRowsDiverged);
		if (&rows == &runs.back()) { /* one more update of the shard's row is a notable part of a small change */
			const ArrivalSql arrival = arrival_sql(tables.own, position, points, &write.parameters);
			also_set = ", " + arrival.assignments;
			checks += ", " + arrival.check;
		}
		write.sql = counting_sql(tables, change, also_set) + " RETURNING " + checks;
	}
}

Statement arrive_at(const ReplicaTables &tables, replica::Position position, uint64_t points)
{
	Statement update;
	const std::string own = add_own(&update.parameters, tables);
	const ArrivalSql arrival = arrival_sql(own, position, points, &update.parameters);
	update.sql = fmt::format("UPDATE qdrant_storage.shards SET {} WHERE {} RETURNING {}", arrival.assignments,
							 in_last_lap(own), arrival.check);
	return update;
}

void replace_rows(const ReplicaTables &tables, const AdoptedSchema &adopted, Statement scope, const journal::Rows &rows,
				  Statements *out)
{
	scope.sql =
		counting_sql(tables, fmt::format("DELETE FROM {0} WHERE id{3}ANY (ARRAY(SELECT id FROM {0} WHERE {1}"
										 " EXCEPT SELECT unnest({2}))) RETURNING -1 AS added",
										 tables.points, scope.sql, add_list(&scope.parameters, rows.ids(), "point_id"),
										 postgres::own_operator("=")));
	out->push_back(std::move(scope));
	if (rows.ids().empty())
		return;
	Statement &write = out->emplace_back();
	write.sql = counting_sql(tables, store_whole_sql(tables, adopted, rows, &write.parameters));
}

} /* namespace vecext::shard */
