/*
 * catalog_script.cpp: see catalog_script.h.
 *
 * A script locks views before tables, as a query of a view does, so that the two cannot deadlock.
 */
#include "collection/catalog_script.h"

#include <fmt/core.h>

#include <algorithm>
#include <set>

#include "model/stored_json.h"
#include "postgres/nul_escape.h"
#include "postgres/sql_text.h"
#include "shard/vector_sql.h"

namespace vecext::collection {

using postgres::bounded_name;
using postgres::json_literal;
using postgres::quote_identifier;
using postgres::quote_literal;

namespace {

/* ---- tables ---- */

std::vector<std::string> local_tables(const StoredCollection &collection, const StagedTables &staged = {})
{
	std::vector<std::string> tables;
	tables.reserve(collection.shards.size());
	for (const shard::ShardState &shard : collection.shards)
		tables.push_back(staged.contains(shard.shard) ? staged.at(shard.shard).name
													  : shard::shard_table(collection.number, shard.shard));
	return tables;
}

std::string sql_type(const StoredCollection &collection, const StoredVector &vector)
{
	return shard::column_type(vector_column(collection.config, vector));
}

std::string create_index_sql(const std::string &table, const std::string &suffix, const std::string &definition)
{
	return definition.empty()
			   ? ""
			   : fmt::format("CREATE INDEX {0}_{1} ON qdrant_storage.{0} {2};\n", table, suffix, definition);
}

std::string create_table_sql(const StoredCollection &collection, const std::string &table)
{
	return columns_script(collection, table) + primary_key_script(table) + vector_indexes_script(collection, table) +
		   payload_indexes_script(collection, table);
}

/* The operation only grows, since counts and versions are compared by it. */
std::string enter_staged_sql(const StoredCollection &collection, model::ShardId shard, const StagedTable &staged)
{
	const std::string table = shard::shard_table(collection.number, shard);
	std::vector<std::string> suffixes = {"pkey"};
	for (const StoredVector &vector : collection.vectors)
		suffixes.push_back(vector.column);
	for (const auto &index : collection.payload_indexes)
		suffixes.push_back(index.second.suffix);
	std::string sql = fmt::format("ALTER TABLE qdrant_storage.{} RENAME TO {};\n", staged.name, table);
	for (const std::string &suffix : suffixes)
		sql += fmt::format("ALTER INDEX IF EXISTS qdrant_storage.{0}_{2} RENAME TO {1}_{2};\n", staged.name, table,
						   suffix);
	return sql + fmt::format("UPDATE qdrant_storage.shards SET operation = greatest(operation + 1, {}), points = {}"
							 " WHERE collection = {} AND shard = {};\n",
							 staged.operation, staged.points, collection.number, shard);
}

std::string alter_table_sql(const StoredCollection &before, const StoredCollection &after, const std::string &table)
{
	std::string sql;
	for (const auto &[path, index] : before.payload_indexes)
		if (!find_payload_index(after, index.suffix))
			sql += fmt::format("DROP INDEX IF EXISTS qdrant_storage.{0}_{1}, qdrant_storage.{0}_{1}{2};\n", table,
							   index.suffix, kNextIndex);
	for (const StoredVector &vector : before.vectors)
		if (!find_column(after, vector.column))
			sql += fmt::format("ALTER TABLE qdrant_storage.{} DROP COLUMN {};\n", table, vector.column);
	for (const StoredVector &vector : after.vectors)
		if (!find_column(before, vector.column)) {
			sql += fmt::format("ALTER TABLE qdrant_storage.{} ADD COLUMN {} {};\n", table, vector.column,
							   sql_type(after, vector));
			sql += create_index_sql(table, vector.column, vector.index);
		}
	return sql;
}

bool have_same_columns(const StoredCollection &a, const StoredCollection &b)
{
	return std::equal(a.vectors.begin(), a.vectors.end(), b.vectors.begin(), b.vectors.end(),
					  [](const StoredVector &x, const StoredVector &y) { return x.column == y.column; });
}

/* ---- views ---- */

std::string view_name(const StoredCollection &collection)
{
	return quote_identifier(bounded_name(collection.name));
}

/* The view's columns, each written as `pattern`: {0} is the table's column, {1} the view's, and
 * {2} the type. The default vector is shown as "vector"; no name may hide another column. */
std::string view_columns(const StoredCollection &collection, const char *pattern)
{
	std::set<std::string> taken;
	std::string list;
	const auto add = [&](const std::string &column, std::string name, const std::string &type) {
		while (!taken.insert(name).second)
			name = bounded_name(fmt::format("vector {}", name));
		list += list.empty() ? "" : ", ";
		list += fmt::format(fmt::runtime(pattern), column, quote_identifier(name), type);
	};
	add("id", "id", "point_id");
	add("version", "version", "bigint");
	add("payload", "payload", "jsonb");
	for (const StoredVector &vector : collection.vectors)
		add(vector.column, bounded_name(vector.name.empty() ? "vector" : vector.name), sql_type(collection, vector));
	return list;
}

std::string select_local_points(const StoredCollection &collection, const StagedTables &staged = {})
{
	if (collection.shards.empty())
		return "SELECT " + view_columns(collection, "NULL::{2} AS {1}") + " WHERE false";
	const std::string columns = view_columns(collection, "{0} AS {1}");
	std::string sql;
	for (const std::string &table : local_tables(collection, staged))
		sql += fmt::format("{}SELECT {} FROM qdrant_storage.{}", sql.empty() ? "" : " UNION ALL ", columns, table);
	return sql;
}

/* Where shards are missing, a function is the source of the rows. The planner could drop a mere
 * condition together with the scan, and the query would return nothing instead of the error. */
std::string create_whole_view_sql(const StoredCollection &collection)
{
	const std::string create = "CREATE VIEW qdrant." + view_name(collection) + " AS ";
	if (collection.shards.size() < collection.placement.size())
		return create + fmt::format("SELECT * FROM qdrant_cluster.refuse_part({}, {}, {}) AS part ({});\n",
									quote_literal(bounded_name(collection.name)), collection.shards.size(),
									collection.placement.size(), view_columns(collection, "{1} {2}"));
	return collection.shards.empty() ? "" : create + select_local_points(collection) + ";\n";
}

std::string create_local_view_sql(const StoredCollection &collection)
{
	if (collection.placement.empty())
		return "";
	return fmt::format("CREATE VIEW qdrant_local.{} AS {};\n", view_name(collection), select_local_points(collection));
}

std::string drop_views_sql(const StoredCollection &collection)
{
	std::string sql = "DROP VIEW IF EXISTS qdrant." + view_name(collection) + ";\n";
	if (!collection.placement.empty())
		sql += "DROP VIEW IF EXISTS qdrant_local." + view_name(collection) + ";\n";
	return sql;
}

/* ---- rows of the catalog ---- */

std::string vector_rows_sql(const StoredCollection &collection)
{
	std::string sql = fmt::format("DELETE FROM qdrant_storage.vectors WHERE collection = {};\n", collection.number);
	for (const StoredVector &vector : collection.vectors)
		sql += fmt::format("INSERT INTO qdrant_storage.vectors VALUES ({}, {}, {}, {});\n", collection.number,
						   quote_literal(vector.name), quote_literal(vector.column), quote_literal(vector.index));
	return sql;
}

std::string payload_index_rows_sql(const StoredCollection &collection)
{
	std::string sql =
		fmt::format("DELETE FROM qdrant_storage.payload_indexes WHERE collection = {};\n", collection.number);
	for (const auto &[path, index] : collection.payload_indexes)
		sql +=
			fmt::format("INSERT INTO qdrant_storage.payload_indexes VALUES ({}, {}, {}, {}, {});\n", collection.number,
						postgres::path_literal(path), json_literal(model::to_stored_json(index.schema)),
						quote_literal(index.suffix), index.key_version);
	return sql;
}

std::string placement_rows_sql(const StoredCollection &collection)
{
	std::string sql = fmt::format("DELETE FROM qdrant_storage.placement WHERE collection = {};\n", collection.number);
	for (const auto &[id, shard] : collection.placement) {
		sql += fmt::format("INSERT INTO qdrant_storage.placement VALUES ({}, {}, {}, {});\n", collection.number, id,
						   shard.leader, shard.epoch);
		for (const auto &[peer, state] : shard.replicas)
			sql += fmt::format("INSERT INTO qdrant_storage.replicas VALUES ({}, {}, {}, '{}');\n", collection.number,
							   id, peer, model::name_of(state));
	}
	return sql;
}

constexpr auto kRowScripts = {vector_rows_sql, payload_index_rows_sql, placement_rows_sql};
constexpr char kChangingColumns[] = "config, last_column, last_index, revision";

std::string changing_values(const StoredCollection &collection)
{
	return fmt::format("{}, {}, {}, {}", json_literal(model::to_stored_json(collection.config)), collection.last_column,
					   collection.last_index, collection.revision);
}

} /* namespace */

std::string columns_script(const StoredCollection &collection, const std::string &table)
{
	std::string sql = "CREATE TABLE qdrant_storage." + table +
					  " (id point_id NOT NULL, version bigint NOT NULL, payload jsonb NOT NULL DEFAULT '{}'";
	for (const StoredVector &vector : collection.vectors)
		sql += fmt::format(", {} {}", vector.column, sql_type(collection, vector));
	return sql + ") WITH (fillfactor = 90);\n";
}

std::string primary_key_script(const std::string &table)
{
	return fmt::format("ALTER TABLE qdrant_storage.{} ADD PRIMARY KEY (id);\n", table);
}

std::string vector_indexes_script(const StoredCollection &collection, const std::string &table)
{
	std::string sql;
	for (const StoredVector &vector : collection.vectors)
		sql += create_index_sql(table, vector.column, vector.index);
	return sql;
}

std::string payload_indexes_script(const StoredCollection &collection, const std::string &table)
{
	std::string sql;
	for (const auto &[path, index] : collection.payload_indexes)
		sql += create_index_sql(table, index.suffix, payload_index_definition(path, index.schema));
	return sql;
}

std::string create_script(const StoredCollection &collection)
{
	return create_from_staged_script(collection, {});
}

std::string create_from_staged_script(const StoredCollection &collection, const StagedTables &staged)
{
	std::string sql = fmt::format("SELECT setval('qdrant_storage.collection_numbers', greatest(last_value, {0})) FROM "
								  "qdrant_storage.collection_numbers;\n"
								  "INSERT INTO qdrant_storage.collections (number, name, view_name, ring, {1}) VALUES "
								  "({0}, {2}, {3}, {4}, {5});\n",
								  collection.number, kChangingColumns, quote_literal(collection.name),
								  quote_literal(bounded_name(collection.name)), static_cast<int>(collection.ring),
								  changing_values(collection));
	for (const auto rows_sql : kRowScripts)
		sql += rows_sql(collection);
	for (const shard::ShardState &shard : collection.shards)
		sql += fmt::format("INSERT INTO qdrant_storage.shards VALUES ({}, {});\n", collection.number, shard.shard);
	for (const shard::ShardState &shard : collection.shards)
		sql += staged.contains(shard.shard)
				   ? enter_staged_sql(collection, shard.shard, staged.at(shard.shard))
				   : create_table_sql(collection, shard::shard_table(collection.number, shard.shard));
	return sql + create_whole_view_sql(collection) + create_local_view_sql(collection);
}

/* The staged tables are locked first. Autovacuum may hold them for a second, and no search waits for them. */
std::string replace_shards_script(const StoredCollection &before, const StoredCollection &after,
								  const StagedTables &staged)
{
	std::string sql;
	for (const auto &table : staged)
		sql += fmt::format("LOCK TABLE qdrant_storage.{};\n", table.second.name);
	if (!staged.empty())
		sql += fmt::format("CREATE OR REPLACE VIEW qdrant.{} AS {};\n", view_name(after),
						   select_local_points(after, staged));
	for (const auto &[shard, table] : staged)
		sql += fmt::format("DROP TABLE qdrant_storage.{};\n", shard::shard_table(after.number, shard)) +
			   enter_staged_sql(after, shard, table);
	return sql +
		   fmt::format("UPDATE qdrant_storage.collections SET ring = {} WHERE number = {};\n",
					   static_cast<int>(after.ring), after.number) +
		   alter_script(before, after);
}

std::string aliases_script(const std::map<std::string, std::optional<uint64_t>> &changes)
{
	std::string sql;
	for (const auto &change : changes) {
		const std::string alias = quote_literal(change.first);
		sql += fmt::format("DELETE FROM qdrant_storage.aliases WHERE alias = {};\n", alias);
		if (const std::optional<uint64_t> &number = change.second)
			sql += fmt::format("INSERT INTO qdrant_storage.aliases VALUES ({}, {});\n", alias, *number);
	}
	return sql;
}

std::string alter_script(const StoredCollection &before, const StoredCollection &after)
{
	const bool keeps_views = have_same_columns(before, after);
	std::string sql = keeps_views ? "" : drop_views_sql(before);
	for (const std::string &table : local_tables(after))
		sql += alter_table_sql(before, after, table);
	if (!keeps_views)
		sql += create_whole_view_sql(after);
	if (!keeps_views || before.placement.empty())
		sql += create_local_view_sql(after);
	for (const auto rows_sql : kRowScripts)
		if (const std::string rows = rows_sql(after); rows != rows_sql(before))
			sql += rows;
	return sql + fmt::format("UPDATE qdrant_storage.collections SET ({}) = ({}) WHERE number = {}", kChangingColumns,
							 changing_values(after), after.number);
}

bool alters_tables(const StoredCollection &before, const StoredCollection &after)
{
	return !alter_table_sql(before, after, "").empty();
}

std::string drop_script(const StoredCollection &collection)
{
	std::string sql = drop_views_sql(collection);
	for (const std::string &table : local_tables(collection))
		sql += fmt::format("DROP TABLE IF EXISTS qdrant_storage.{};\n", table);
	return sql + fmt::format("DELETE FROM qdrant_storage.collections WHERE number = {}", collection.number);
}

} /* namespace vecext::collection */
