/*
 * catalog_script.cpp: see catalog_script.h.
 *
 * A script locks views before tables, as a query of a view does, so that the two cannot deadlock.
 */
#include "collection/catalog/catalog_script.h"

#include <fmt/core.h>

#include <algorithm>

#include "collection/attached/schema.h"
#include "collection/catalog/catalog_views.h"
#include "collection/catalog/publications.h"
#include "collection/catalog/view_writes.h"
#include "model/stored_json.h"
#include "model/stored_sharding.h"
#include "postgres/nul_escape.h"
#include "postgres/own_names.h"
#include "postgres/sql_text.h"
#include "shard/sql/filter_sql.h"
#include "shard/sql/vector_sql.h"

namespace vecext::collection {

using postgres::bounded_name;
using postgres::json_literal;
using postgres::quote_literal;

namespace {

/* ---- tables ---- */

std::string sql_type(const StoredCollection &collection, const StoredVector &vector)
{
	return postgres::type_sql(shard::column_type(vector_column(collection.config, vector)));
}

std::string create_index_sql(const std::string &table, const std::string &suffix, const std::string &definition)
{
	return definition.empty() ? ""
							  : fmt::format("CREATE INDEX {0}_{1} ON qdrant_storage.{0} {2};\n", table, suffix,
											postgres::with_own_class(definition));
}

std::string shard_row_sql(const shard::ShardState &shard)
{
	return fmt::format(
		"INSERT INTO qdrant_storage.shards (collection, shard, stamp, is_bare) VALUES ({}, {}, {}, {});\n",
		shard.collection, shard.shard, shard.stamp, shard.is_bare);
}

std::string create_table_sql(const StoredCollection &collection, const shard::ShardState &shard)
{
	const std::string table = shard::shard_table(collection.number, shard.shard);
	const std::string sql = columns_script(collection, table) + primary_key_script(table);
	return shard.is_bare ? sql
						 : sql + vector_indexes_script(collection, table) + payload_indexes_script(collection, table);
}

/* Its journal and backlog go with its row. */
std::string delete_shard_row_sql(const shard::ShardState &shard)
{
	return fmt::format("DELETE FROM qdrant_storage.shards WHERE collection = {} AND shard = {};\n", shard.collection,
					   shard.shard);
}

std::string drop_table_sql(const shard::ShardState &shard)
{
	return fmt::format("DROP TABLE IF EXISTS qdrant_storage.{};\n", shard::shard_table(shard.collection, shard.shard)) +
		   delete_shard_row_sql(shard);
}

/* `collection` with only those tables and columns that `other` has too. */
StoredCollection with_common_parts(StoredCollection collection, const StoredCollection &other)
{
	std::erase_if(collection.shards, [&](const auto &shard) { return !find_table(other, shard.shard, shard.stamp); });
	std::erase_if(collection.vectors, [&](const auto &vector) { return !find_column(other, vector.column); });
	return collection;
}

/* The operation only grows, since counts and versions are compared by it. */
std::string enter_staged_sql(const StoredCollection &collection, model::ShardId shard, const StagedTable &staged)
{
	const std::string table = shard::shard_table(collection.number, shard);
	std::vector<std::string> suffixes = {"pkey"};
	for (const StoredVector &vector : collection.vectors)
		suffixes.push_back(vector.column);
	for (const auto &index : collection.payload_indexes)
		for (const auto &part : field_indexes(index.first, index.second))
			suffixes.push_back(part.first);
	std::string sql = fmt::format("ALTER TABLE qdrant_storage.{} RENAME TO {};\n", staged.name, table);
	for (const std::string &suffix : suffixes)
		sql += fmt::format("ALTER INDEX IF EXISTS qdrant_storage.{0}_{2} RENAME TO {1}_{2};\n", staged.name, table,
						   suffix);
	/* src/foreign/exchanged_tables.h protects only a session that has loaded the library. The planner computes this
	 * expression for any query on the table. That loads it even if the table has no index of the extension. */
	sql += fmt::format("CREATE STATISTICS qdrant_storage.{0}_loads_library ON ({1}) FROM qdrant_storage.{0};\n", table,
					   postgres::own_call("point_id_hash(point_id)", {"'0'"}));
	sql += fmt::format("DELETE FROM qdrant_storage.sql_writes WHERE collection = {} AND shard = {};\n",
					   collection.number, shard);
	return sql + fmt::format("UPDATE qdrant_storage.shards SET operation = greatest(operation + 1, {}), points = {}"
							 " WHERE collection = {} AND shard = {};\n",
							 staged.operation, staged.points, collection.number, shard);
}

std::string alter_table_sql(const StoredCollection &before, const StoredCollection &after, const std::string &table)
{
	std::string sql;
	const auto drop_index = [&](const std::string &suffix) {
		sql += fmt::format("DROP INDEX IF EXISTS qdrant_storage.{0}_{1}, qdrant_storage.{0}_{1}{2};\n", table, suffix,
						   kNextIndex);
	};
	for (const auto &[path, index] : before.payload_indexes) {
		if (find_payload_index(after, index.suffix))
			continue;
		for (const auto &part : field_indexes(path, index))
			drop_index(part.first);
		for (const char *ending : {shard::kNullIndex, shard::kEmptyIndex, shard::kIrregularIndex})
			drop_index(index.suffix + ending);
	}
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

std::string placement_rows_sql(uint64_t collection, const model::Placement &before, const model::Placement &after)
{
	const auto is_in = [](const model::Placement &shards, const model::Placement::value_type &shard) {
		const auto found = shards.find(shard.first);
		return found != shards.end() && found->second == shard.second;
	};
	std::string sql;
	for (const auto &shard : before)
		if (!is_in(after, shard))
			sql += fmt::format("DELETE FROM qdrant_storage.placement WHERE collection = {} AND shard = {};\n",
							   collection, shard.first);
	std::string shards, replicas;
	for (const auto &shard : after) {
		if (is_in(before, shard))
			continue;
		const model::ShardPlacement &place = shard.second;
		shards += fmt::format(",({}, {}, {}, {}, {})", collection, shard.first, place.leader, place.epoch,
							  quote_literal(model::to_stored_json(place)));
		for (const auto &[peer, state] : place.replicas)
			replicas += fmt::format(",({}, {}, {}, '{}')", collection, shard.first, peer, model::name_of(state));
	}
	if (!shards.empty())
		sql += "INSERT INTO qdrant_storage.placement VALUES " + shards.substr(1) + ";\n";
	if (!replicas.empty())
		sql += "INSERT INTO qdrant_storage.replicas VALUES " + replicas.substr(1) + ";\n";
	return sql;
}

constexpr auto kRowScripts = {vector_rows_sql, payload_index_rows_sql};
constexpr char kChangingColumns[] = "config, last_column, last_index, revision, sharding";

std::string changing_values(const StoredCollection &collection)
{
	return fmt::format("{}, {}, {}, {}, {}", json_literal(model::to_stored_json(collection.config)),
					   collection.last_column, collection.last_index, collection.revision,
					   quote_literal(model::to_stored_json(collection.sharding)));
}

std::string change_tables_sql(const StoredCollection &before, const StoredCollection &after)
{
	std::string sql;
	for (const shard::ShardState &shard : before.shards)
		if (!find_table(after, shard.shard, shard.stamp))
			sql += drop_table_sql(shard);
	for (const shard::ShardState &shard : after.shards) {
		const shard::ShardState *old = find_table(before, shard.shard, shard.stamp);
		sql += old ? alter_table_sql(before, after, shard::shard_table(after.number, shard.shard))
				   : shard_row_sql(shard) + create_table_sql(after, shard);
		if (old && old->is_bare != shard.is_bare)
			sql += fmt::format("UPDATE qdrant_storage.shards SET is_bare = {} WHERE collection = {} AND shard = {};\n",
							   shard.is_bare, after.number, shard.shard);
	}
	return sql;
}

bool drops_tables(const StoredCollection &before, const StoredCollection &after)
{
	return std::ranges::any_of(before.shards,
							   [&](const auto &shard) { return !find_table(after, shard.shard, shard.stamp); });
}

} /* namespace */

std::string columns_script(const StoredCollection &collection, const std::string &table)
{
	std::string sql = "CREATE TABLE qdrant_storage." + table + " (id " + postgres::type_sql("point_id") +
					  " NOT NULL, version bigint NOT NULL, payload jsonb NOT NULL DEFAULT '{}'";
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
		for (const auto &[suffix, definition] : field_indexes(path, index))
			sql += create_index_sql(table, suffix, definition);
	return sql;
}

std::string whole_definition(const StoredCollection &collection)
{
	return columns_script(collection, "") + vector_indexes_script(collection, "") +
		   payload_indexes_script(collection, "");
}

std::string create_script(const StoredCollection &collection)
{
	return create_from_staged_script(collection, {});
}

std::string create_from_staged_script(const StoredCollection &collection, const StagedTables &staged,
									  const StoredCollection &predecessor)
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
	sql += placement_rows_sql(collection.number, {}, collection.placement);
	for (const shard::ShardState &shard : collection.shards)
		sql += shard_row_sql(shard);
	for (const shard::ShardState &shard : collection.shards)
		sql += staged.contains(shard.shard) ? enter_staged_sql(collection, shard.shard, staged.at(shard.shard))
											: create_table_sql(collection, shard);
	return sql + views_script(predecessor, collection);
}

/* The staged tables are locked first. Autovacuum may hold them for a second, and no search waits for them. */
std::string replace_shards_script(const StoredCollection &before, const StoredCollection &after,
								  const StagedTables &staged)
{
	std::string sql;
	for (const auto &table : staged)
		sql += fmt::format("LOCK TABLE qdrant_storage.{};\n", table.second.name);
	if (!staged.empty())
		sql += views_script(before, after, staged);
	for (const auto &[shard, table] : staged)
		sql += republish_script(shard::shard_table(after.number, shard), table.name);
	for (const auto &[shard, table] : staged)
		sql += fmt::format("DROP TABLE qdrant_storage.{};\n", shard::shard_table(after.number, shard)) +
			   enter_staged_sql(after, shard, table);
	return sql +
		   fmt::format("UPDATE qdrant_storage.collections SET ring = {} WHERE number = {};\n",
					   static_cast<int>(after.ring), after.number) +
		   alter_script(before, after);
}

std::string replace_replica_script(const StoredCollection &collection, model::ShardId shard, const StagedTable &staged,
								   uint64_t epoch)
{
	return replace_shards_script(collection, collection, {{shard, staged}}) +
		   fmt::format(";\nUPDATE qdrant_storage.shards SET epoch = {0}, base_epoch = {0}, base_operation = operation,"
					   " writes = writes + 1 WHERE collection = {1} AND shard = {2}",
					   epoch, collection.number, shard);
}

std::string aliases_script(const std::map<std::string, std::optional<uint64_t>> &changes)
{
	std::string sql;
	for (const auto &change : changes) {
		const std::string alias = quote_literal(change.first);
		for (const char *table : {"aliases", "attached_aliases"})
			sql += fmt::format("DELETE FROM qdrant_storage.{} WHERE alias = {};\n", table, alias);
		if (const std::optional<uint64_t> &number = change.second)
			sql += fmt::format("INSERT INTO qdrant_storage.{} VALUES ({}, {});\n",
							   *number < kFirstAttachment ? "aliases" : "attached_aliases", alias, *number);
	}
	return sql;
}

std::string alter_script(const StoredCollection &before, const StoredCollection &after)
{
	/* A view must let go of a table or a column before that is dropped. Before one is added, this takes its lock. */
	const bool views_go_first = !have_same_columns(before, after) || drops_tables(before, after);
	const StoredCollection between = views_go_first ? with_common_parts(after, before) : before;
	const bool ends_migration =
		before.sharding.migration &&
		(!after.sharding.migration || after.sharding.migration->id != before.sharding.migration->id);
	const bool views_go_last = ends_migration || !have_same_columns(between, after) ||
							   between.shards.size() != after.shards.size() ||
							   between.placement.size() != after.placement.size();
	std::string sql =
		views_go_first ? views_script(before, between, {}, views_go_last ? Views::kInterim : Views::kFinal) : "";
	sql += change_tables_sql(before, after);
	if (views_go_last)
		sql += views_script(between, after);
	if (before.placement != after.placement ||
		before.sharding.migration.has_value() != after.sharding.migration.has_value())
		sql += replan_script(after);
	sql += placement_rows_sql(after.number, before.placement, after.placement);
	for (const auto rows_sql : kRowScripts)
		if (const std::string rows = rows_sql(after); rows != rows_sql(before))
			sql += rows;
	return sql + fmt::format("UPDATE qdrant_storage.collections SET ({}) = ({}) WHERE number = {}", kChangingColumns,
							 changing_values(after), after.number);
}

bool can_views_wait(const StoredCollection &before, const StoredCollection &after)
{
	const auto same_key = [](const auto &a, const auto &b) { return a.first == b.first; };
	const auto is_replaced = [&](const shard::ShardState &old) {
		return std::ranges::any_of(after.shards,
								   [&](const auto &now) { return now.shard == old.shard && now.stamp != old.stamp; });
	};
	const bool has_same_shards = std::ranges::equal(before.placement, after.placement, same_key);
	const bool moves_replicas =
		has_same_shards && (after.shards.size() > before.shards.size() || drops_tables(before, after));
	const bool changes_keys = !has_same_shards && !after.sharding.migration;
	return (moves_replicas || changes_keys) && std::ranges::none_of(before.shards, is_replaced) &&
		   alter_table_sql(before, after, "").empty() && !before.sharding.migration;
}

std::string alter_beside_readers_script(const StoredCollection &before, const StoredCollection &after,
										const std::vector<model::ShardId> &reused)
{
	std::string sql = replan_script(before);
	for (const shard::ShardState &shard : before.shards)
		if (!find_table(after, shard.shard, shard.stamp))
			sql += delete_shard_row_sql(shard);
	for (const shard::ShardState &shard : after.shards) {
		if (find_table(before, shard.shard, shard.stamp))
			continue;
		sql += shard_row_sql(shard);
		sql += std::ranges::count(reused, shard.shard) > 0
				   ? fmt::format("DELETE FROM qdrant_storage.{};\n", shard::shard_table(after.number, shard.shard))
				   : create_table_sql(after, shard);
	}
	StoredCollection between = before;
	between.shards = after.shards;
	between.placement = after.placement;
	return sql + replan_script(after) + placement_rows_sql(after.number, before.placement, after.placement) +
		   alter_script(between, after);
}

bool alters_only_replicas(const StoredCollection &before, const StoredCollection &after)
{
	const auto same_key = [](const auto &a, const auto &b) { return a.first == b.first; };
	const auto same_peers = [&](const auto &a, const auto &b) {
		return same_key(a, b) && std::ranges::equal(a.second.replicas, b.second.replicas, same_key);
	};
	if (after.revision <= before.revision || !std::ranges::equal(before.placement, after.placement, same_peers))
		return false;
	StoredCollection between = before;
	between.placement = after.placement;
	between.revision = after.revision;
	return alter_script(between, after) == alter_script(between, between);
}

bool alters_tables(const StoredCollection &before, const StoredCollection &after)
{
	return !alter_table_sql(before, after, "").empty() || drops_tables(before, after);
}

postgres::WantedLocks locks_for_change(const StoredCollection &before, const StoredCollection &after)
{
	const bool changes_views = before.number != after.number || !have_same_columns(before, after);
	postgres::WantedLocks locks{{}, !changes_views && alter_table_sql(before, after, "").empty()};
	/* A peer leaves a new index to the background if a writer is in its way. */
	const bool builds_at_once = before.placement.empty() && after.last_index != before.last_index;
	if (locks.admit_readers && !builds_at_once)
		return {};
	for (const shard::ShardState &shard : before.shards)
		locks.relations.push_back("qdrant_storage." + shard::shard_table(before.number, shard.shard));
	if (changes_views)
		for (const char *schema : {"qdrant.", "qdrant_local.", "qdrant_remote."})
			locks.relations.push_back(schema + postgres::quote_identifier(bounded_name(before.name)));
	return locks;
}

std::string drop_script(const StoredCollection &collection, const std::string &successor_script)
{
	std::string tables;
	for (const shard::ShardState &shard : collection.shards)
		tables += fmt::format("DROP TABLE IF EXISTS qdrant_storage.{};\n",
							  shard::shard_table(collection.number, shard.shard));
	tables += drop_retired_tables_script(collection) + drop_view_writes_script(collection.number);
	const std::string row =
		fmt::format("DELETE FROM qdrant_storage.collections WHERE number = {};\n", collection.number);
	return successor_script.empty() ? drop_views_script(collection) + tables + row : row + successor_script + tables;
}

} /* namespace vecext::collection */
