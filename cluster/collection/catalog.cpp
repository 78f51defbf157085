/*
 * catalog.cpp: see catalog.h.
 */
#include "collection/catalog.h"

#include <chrono>
#include <set>
#include <thread>

#include "collection/config_change.h"
#include "collection/storage_upgrade.h"
#include "model/error.h"
#include "model/stored_json.h"
#include "postgres/nul_escape.h"
#include "postgres/sql_error.h"
#include "postgres/sql_text.h"
#include "postgres/transaction.h"
#include "shard/vector_sql.h"
#include "vecext/filter/field_value.h"

namespace vecext::collection {

using postgres::Connection;
using postgres::kNoDeadline;
using postgres::quote_identifier;
using postgres::quote_literal;
using postgres::Result;

namespace {

/* One script is one transaction. It makes format 1, which upgrade_storage() takes on. */
constexpr char kInstall[] = R"(
SELECT pg_advisory_xact_lock(4242, 1);
DO $$ BEGIN
	-- Under its other name, vector, it may be there already; pgvector has no point_id.
	IF NOT EXISTS (SELECT FROM pg_extension e
			JOIN pg_depend d ON d.refclassid = 'pg_extension'::regclass AND d.refobjid = e.oid AND d.deptype = 'e'
			JOIN pg_type t ON d.classid = 'pg_type'::regclass AND d.objid = t.oid
			WHERE e.extname = 'vector' AND t.typname = 'point_id') THEN
		CREATE EXTENSION IF NOT EXISTS vecext;
	END IF;
END $$;
CREATE SCHEMA IF NOT EXISTS qdrant_storage;
CREATE SCHEMA IF NOT EXISTS qdrant;
SET LOCAL search_path = qdrant_storage;
SET LOCAL client_min_messages = warning;
CREATE TABLE IF NOT EXISTS format (version integer NOT NULL);
INSERT INTO format SELECT 1 WHERE NOT EXISTS (SELECT FROM format);
CREATE SEQUENCE IF NOT EXISTS collection_numbers;
CREATE TABLE IF NOT EXISTS collections (
	number bigint PRIMARY KEY,
	name text NOT NULL UNIQUE,
	config jsonb NOT NULL,
	view_name text NOT NULL,
	last_column integer NOT NULL DEFAULT 0,
	last_index integer NOT NULL DEFAULT 0,
	created timestamptz NOT NULL DEFAULT now()
);
CREATE TABLE IF NOT EXISTS aliases (
	alias text PRIMARY KEY,
	collection bigint NOT NULL REFERENCES collections ON DELETE CASCADE
);
CREATE TABLE IF NOT EXISTS vectors (
	collection bigint NOT NULL REFERENCES collections ON DELETE CASCADE,
	name text NOT NULL,
	column_name text NOT NULL,
	index_definition text NOT NULL,
	PRIMARY KEY (collection, name)
);
CREATE TABLE IF NOT EXISTS payload_indexes (
	collection bigint NOT NULL REFERENCES collections ON DELETE CASCADE,
	path text NOT NULL,
	schema jsonb NOT NULL,
	index_suffix text NOT NULL,
	PRIMARY KEY (collection, path)
);
CREATE TABLE IF NOT EXISTS shards (
	collection bigint NOT NULL REFERENCES collections ON DELETE CASCADE,
	shard integer NOT NULL,
	operation bigint NOT NULL DEFAULT 0,
	points bigint NOT NULL DEFAULT 0,
	PRIMARY KEY (collection, shard)
) WITH (fillfactor = 50);
CREATE TABLE IF NOT EXISTS settings (
	name text PRIMARY KEY,
	value jsonb NOT NULL
);
CREATE TABLE IF NOT EXISTS owner (
	node_id text NOT NULL -- one for each start of vecextd
);
CREATE TABLE IF NOT EXISTS commits ( -- of postgres/transaction.h
	token bigint PRIMARY KEY,
	begun timestamptz NOT NULL DEFAULT now()
);
CREATE INDEX IF NOT EXISTS commits_begun ON commits (begun);
CREATE OR REPLACE VIEW collection_sizes AS
	SELECT c.name, s.shard, s.points, s.operation, format('c%s_s%s', c.number, s.shard) AS table_name,
		pg_table_size(r.oid) AS table_bytes, pg_indexes_size(r.oid) AS index_bytes
	FROM collections c JOIN shards s ON s.collection = c.number
		JOIN pg_class r ON r.relname = format('c%s_s%s', c.number, s.shard) AND r.relnamespace = 'qdrant_storage'::regnamespace;
CREATE OR REPLACE VIEW collection_indexes AS
	SELECT c.name, s.shard, i.relname AS index_name, v.name AS vector, p.path AS payload_field,
		pg_relation_size(i.oid) AS bytes, x.indisvalid AS is_valid, pg_get_indexdef(i.oid) AS definition
	FROM collections c JOIN shards s ON s.collection = c.number
		JOIN pg_class r ON r.relname = format('c%s_s%s', c.number, s.shard) AND r.relnamespace = 'qdrant_storage'::regnamespace
		JOIN pg_index x ON x.indrelid = r.oid JOIN pg_class i ON i.oid = x.indexrelid
		LEFT JOIN vectors v ON v.collection = c.number AND i.relname = format('%s_%s', r.relname, v.column_name)
		LEFT JOIN payload_indexes p ON p.collection = c.number AND i.relname = format('%s_%s', r.relname, p.index_suffix);
)";

std::string number_text(uint64_t number)
{
	return std::to_string(number);
}

/* ---- tables and views ---- */

std::string full_table(uint64_t number, uint32_t shard)
{
	return std::string(shard::kStorageSchema) + "." + shard::shard_table(number, shard);
}

std::string create_table_sql(const StoredCollection &collection, uint32_t shard)
{
	std::string sql = "CREATE TABLE " + full_table(collection.number, shard) +
					  " (id point_id PRIMARY KEY, version bigint NOT NULL, payload jsonb NOT NULL DEFAULT '{}'";
	for (const StoredVector &vector : collection.vectors)
		sql += ", " + vector.column + " " + shard::column_type(collection.config.vectors.at(vector.name));
	return sql + ") WITH (fillfactor = 90);\n";
}

std::string create_vector_index_sql(uint64_t number, uint32_t shard, const StoredVector &vector)
{
	if (vector.index.empty())
		return "";
	return "CREATE INDEX " + vector_index_name(shard::shard_table(number, shard), vector) + " ON " +
		   full_table(number, shard) + " " + vector.index + ";\n";
}

std::string view_name(const std::string &collection)
{
	return quote_identifier(postgres::bounded_name(collection));
}

/* The default vector is shown as "vector"; no name may hide another column. */
std::string view_column(const std::string &vector, std::set<std::string> *taken)
{
	std::string name = postgres::bounded_name(vector.empty() ? "vector" : vector);
	while (!taken->insert(name).second)
		name = postgres::bounded_name("vector " + name);
	return quote_identifier(name);
}

std::string create_view_sql(const StoredCollection &collection)
{
	std::set<std::string> taken = {"id", "version", "payload"};
	std::string columns = "id, version, payload";
	for (const StoredVector &vector : collection.vectors)
		columns += ", " + vector.column + " AS " + view_column(vector.name, &taken);
	std::string sql;
	for (const shard::ShardState &shard : collection.shards)
		sql += (sql.empty() ? "" : " UNION ALL ") +
			   ("SELECT " + columns + " FROM " + full_table(collection.number, shard.shard));
	if (sql.empty())
		return "";
	return "CREATE VIEW qdrant." + view_name(collection.name) + " AS " + sql + ";\n";
}

std::string drop_view_sql(const StoredCollection &collection)
{
	return "DROP VIEW IF EXISTS qdrant." + view_name(collection.name) + ";\n";
}

std::string insert_vector_sql(uint64_t number, const StoredVector &vector)
{
	return "INSERT INTO qdrant_storage.vectors VALUES (" + number_text(number) + ", " + quote_literal(vector.name) +
		   ", " + quote_literal(vector.column) + ", " + quote_literal(vector.index) + ");\n";
}

std::string set_config_sql(uint64_t number, const model::CollectionConfig &config)
{
	return "UPDATE qdrant_storage.collections SET config = " + postgres::json_literal(model::to_stored_json(config)) +
		   " WHERE number = " + number_text(number) + ";\n";
}

StoredVector new_vector(const model::CollectionConfig &config, const std::string &name, size_t column)
{
	StoredVector vector{name, "v" + std::to_string(column), ""};
	vector.index = shard::index_sql(vector_column(config, vector), config.quantization).value_or("");
	return vector;
}

/* ---- who uses the database ---- */

/* A session of one, if there is any: its PID, name and database. Poolers may append to a
 * name what differs from session to session. */
Result other_sidecar(Connection &connection)
{
	return connection.command("SELECT pid, application_name, datname FROM pg_stat_activity"
							  " WHERE datname = current_database() AND application_name LIKE 'vecextd node %'"
							  " AND substring(application_name FROM '^vecextd node [0-9]+') IS DISTINCT FROM"
							  " substring(current_setting('application_name') FROM '^vecextd node [0-9]+') LIMIT 1");
}

model::Error in_use(const Result &others)
{
	return model::Error(model::ErrorKind::kStorageLocked, "another vecextd uses the database \"" + others.text(0, 2) +
															  "\" (session with PID " + others.text(0, 0) + ")");
}

/* ---- scripts ---- */

std::string create_script(const StoredCollection &collection)
{
	const std::string number = number_text(collection.number);
	std::string sql = "INSERT INTO qdrant_storage.collections (number, name, config, view_name, last_column) VALUES (" +
					  number + ", " + quote_literal(collection.name) + ", " +
					  postgres::json_literal(model::to_stored_json(collection.config)) + ", " +
					  quote_literal(postgres::bounded_name(collection.name)) + ", " +
					  std::to_string(collection.vectors.size()) + ");\n";
	for (const StoredVector &vector : collection.vectors)
		sql += insert_vector_sql(collection.number, vector);
	for (const shard::ShardState &shard : collection.shards) {
		sql += "INSERT INTO qdrant_storage.shards VALUES (" + number + ", " + std::to_string(shard.shard) + ");\n";
		sql += create_table_sql(collection, shard.shard);
		for (const StoredVector &vector : collection.vectors)
			sql += create_vector_index_sql(collection.number, shard.shard, vector);
	}
	return sql + create_view_sql(collection);
}

std::string add_vector_script(const StoredCollection &collection, const StoredVector &vector)
{
	StoredCollection extended = collection;
	extended.vectors.push_back(vector);
	std::string sql =
		set_config_sql(collection.number, collection.config) + insert_vector_sql(collection.number, vector);
	const std::string type = shard::column_type(collection.config.vectors.at(vector.name));
	for (const shard::ShardState &shard : collection.shards) {
		sql += "ALTER TABLE " + full_table(collection.number, shard.shard) + " ADD COLUMN " + vector.column + " " +
			   type + ";\n";
		sql += create_vector_index_sql(collection.number, shard.shard, vector);
	}
	return sql + drop_view_sql(extended) + create_view_sql(extended);
}

} /* namespace */

std::string vector_index_name(const std::string &table, const StoredVector &vector)
{
	return table + "_" + vector.column;
}

shard::VectorColumn vector_column(const model::CollectionConfig &config, const StoredVector &vector)
{
	shard::VectorColumn column;
	column.name = vector.name;
	column.column = vector.column;
	column.params = config.vectors.at(vector.name);
	column.hnsw = merged(config.hnsw, column.params.hnsw);
	column.has_index = !vector.index.empty();
	return column;
}

std::string payload_index_definition(const std::string &path, const model::PayloadFieldSchema &schema)
{
	std::string options = "path = " + postgres::path_literal(path);
	if (schema.type == model::PayloadFieldType::kText && schema.has_params)
		options += ", parameters = " + postgres::json_literal(model::to_stored_json(schema));
	const std::string type = filter::name_of(shard::field_type(schema.type));
	return "USING gin (payload payload_" + type + "_ops (" + options + "))";
}

Catalog::Catalog(std::shared_ptr<postgres::Pool> pool, std::string node_id)
	: pool_(std::move(pool)), node_id_(std::move(node_id))
{
}

void Catalog::change(const Work &work)
{
	postgres::run_once(*pool_, [&](Connection &connection) {
		require_ownership(connection, node_id_);
		work(connection);
	});
}

void Catalog::run(const std::string &script)
{
	change([&](Connection &connection) { connection.command(script); });
}

void Catalog::refuse_other_sidecars()
{
	constexpr auto kPatience = std::chrono::seconds(10);
	const auto give_up = std::chrono::steady_clock::now() + kPatience;
	for (;;) {
		const Result others = pool_->run(kNoDeadline, [](Connection &connection) { return other_sidecar(connection); });
		if (others.rows() == 0)
			return;
		if (std::chrono::steady_clock::now() > give_up)
			throw in_use(others);
		std::this_thread::sleep_for(std::chrono::milliseconds(200));
	}
}

void require_ownership(Connection &connection, const std::string &node_id, postgres::Deadline deadline)
{
	const Result own =
		connection.command("SELECT FROM qdrant_storage.owner WHERE node_id = " + quote_literal(node_id), deadline);
	if (own.rows() == 0)
		throw model::Error(model::ErrorKind::kStorageLocked,
						   "another vecextd has taken over the database; this one is to be ended");
}

/* A session of another that comes while the table is locked is seen here, one that comes
 * later sees the new owner. */
void Catalog::take_ownership()
{
	postgres::run_once(*pool_, [this](Connection &connection) {
		connection.command("LOCK TABLE qdrant_storage.owner IN ACCESS EXCLUSIVE MODE");
		if (const Result others = other_sidecar(connection); others.rows() > 0)
			throw in_use(others);
		connection.command("DELETE FROM qdrant_storage.owner; INSERT INTO qdrant_storage.owner VALUES (" +
						   quote_literal(node_id_) + ")");
	});
	pool_->check_sessions([id = node_id_](Connection &connection) { require_ownership(connection, id); });
}

void Catalog::install()
{
	pool_->run(kNoDeadline, [](Connection &connection) { return connection.command(kInstall); });
	pool_->drop_idle();
	upgrade_storage(*pool_);
}

/* ---- collections ---- */

/* All of one moment: a collection may be created or dropped meanwhile. */
Catalog::Tables Catalog::read_tables()
{
	return pool_->run(kNoDeadline, [](Connection &connection) {
		connection.command("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
		Tables tables{
			connection.command("SELECT number, name, config FROM qdrant_storage.collections"),
			connection.command("SELECT collection, name, column_name, index_definition FROM qdrant_storage.vectors "
							   "ORDER BY substr(column_name, 2)::int"),
			connection.command(
				"SELECT collection, path, schema, index_suffix, key_version FROM qdrant_storage.payload_indexes"),
			connection.command(
				"SELECT collection, shard, operation, points FROM qdrant_storage.shards ORDER BY collection, shard")};
		connection.command("COMMIT");
		return tables;
	});
}

std::vector<StoredCollection> Catalog::load()
{
	std::map<uint64_t, StoredCollection> by_number;
	const auto [collections, vectors, indexes, shards] = read_tables();
	for (int row = 0; row < collections.rows(); row++) {
		StoredCollection &collection = by_number[std::stoull(collections.text(row, 0))];
		collection.number = std::stoull(collections.text(row, 0));
		collection.name = collections.text(row, 1);
		collection.config = model::collection_config_from(postgres::unescape_json(collections.text(row, 2)));
	}
	for (int row = 0; row < vectors.rows(); row++)
		by_number.at(std::stoull(vectors.text(row, 0)))
			.vectors.push_back({vectors.text(row, 1), vectors.text(row, 2), vectors.text(row, 3)});
	for (int row = 0; row < indexes.rows(); row++)
		by_number.at(std::stoull(indexes.text(row, 0))).payload_indexes[postgres::unescape_text(indexes.text(row, 1))] =
			{model::payload_field_schema_from(postgres::unescape_json(indexes.text(row, 2))), indexes.text(row, 3),
			 std::stoi(indexes.text(row, 4))};
	for (int row = 0; row < shards.rows(); row++) {
		const uint64_t number = std::stoull(shards.text(row, 0));
		by_number.at(number).shards.push_back({number, static_cast<uint32_t>(std::stoul(shards.text(row, 1))),
											   std::stoull(shards.text(row, 2)), std::stoull(shards.text(row, 3))});
	}
	std::vector<StoredCollection> all;
	for (auto &[number, collection] : by_number)
		all.push_back(std::move(collection));
	return all;
}

std::optional<StoredCollection> Catalog::load(uint64_t number)
{
	for (StoredCollection &collection : load())
		if (collection.number == number)
			return std::move(collection);
	return std::nullopt;
}

StoredCollection Catalog::create(const std::string &name, const model::CollectionConfig &config)
{
	StoredCollection collection;
	collection.name = name;
	collection.config = config;
	for (const auto &[vector, params] : config.vectors)
		collection.vectors.push_back(new_vector(config, vector, collection.vectors.size() + 1));
	change([&](Connection &connection) {
		const Result number = connection.command("SELECT nextval('qdrant_storage.collection_numbers')");
		collection.number = std::stoull(number.text(0, 0));
		collection.shards.clear();
		const bool is_custom = config.sharding_method == model::ShardingMethod::kCustom;
		for (uint32_t shard = 0; !is_custom && shard < config.shard_number; shard++)
			collection.shards.push_back({collection.number, shard, 0, 0});
		connection.command(create_script(collection));
	});
	return collection;
}

void Catalog::drop(const StoredCollection &collection)
{
	std::string sql = drop_view_sql(collection);
	for (const shard::ShardState &shard : collection.shards)
		sql += "DROP TABLE IF EXISTS " + full_table(collection.number, shard.shard) + ";\n";
	run(sql + "DELETE FROM qdrant_storage.collections WHERE number = " + number_text(collection.number));
}

void Catalog::save_config(uint64_t number, const model::CollectionConfig &config)
{
	run(set_config_sql(number, config));
}

/* ---- aliases ---- */

std::map<std::string, uint64_t> Catalog::load_aliases()
{
	const Result rows = pool_->run(kNoDeadline, [](Connection &connection) {
		return connection.command("SELECT alias, collection FROM qdrant_storage.aliases");
	});
	std::map<std::string, uint64_t> aliases;
	for (int row = 0; row < rows.rows(); row++)
		aliases[rows.text(row, 0)] = std::stoull(rows.text(row, 1));
	return aliases;
}

void Catalog::change_aliases(const std::map<std::string, std::optional<uint64_t>> &changes)
{
	std::string sql;
	for (const auto &[alias, number] : changes) {
		sql += "DELETE FROM qdrant_storage.aliases WHERE alias = " + quote_literal(alias) + ";\n";
		if (number)
			sql += "INSERT INTO qdrant_storage.aliases VALUES (" + quote_literal(alias) + ", " + number_text(*number) +
				   ");\n";
	}
	run(sql);
}

/* ---- vectors ---- */

StoredVector Catalog::add_vector(const StoredCollection &collection, const std::string &name)
{
	StoredVector vector;
	change([&](Connection &connection) {
		const Result column =
			connection.command("UPDATE qdrant_storage.collections SET last_column = last_column + 1 WHERE number = " +
							   number_text(collection.number) + " RETURNING last_column");
		vector = new_vector(collection.config, name, std::stoul(column.text(0, 0)));
		connection.command(add_vector_script(collection, vector));
	});
	return vector;
}

void Catalog::drop_vector(const StoredCollection &collection, const StoredVector &vector)
{
	StoredCollection rest = collection;
	std::erase_if(rest.vectors, [&](const StoredVector &other) { return other.name == vector.name; });
	std::string sql = drop_view_sql(collection) + set_config_sql(collection.number, collection.config);
	for (const shard::ShardState &shard : collection.shards)
		sql += "ALTER TABLE " + full_table(collection.number, shard.shard) + " DROP COLUMN " + vector.column + ";\n";
	sql += "DELETE FROM qdrant_storage.vectors WHERE collection = " + number_text(collection.number) +
		   " AND name = " + quote_literal(vector.name) + ";\n";
	run(sql + create_view_sql(rest));
}

void Catalog::save_vector_index(uint64_t number, const StoredVector &vector)
{
	run("UPDATE qdrant_storage.vectors SET index_definition = " + quote_literal(vector.index) +
		" WHERE collection = " + number_text(number) + " AND name = " + quote_literal(vector.name));
}

/* ---- payload indexes ---- */

std::string Catalog::next_index_suffix(uint64_t number)
{
	std::string suffix;
	change([&](Connection &connection) {
		const Result index = connection.command(
			"UPDATE qdrant_storage.collections SET last_index = last_index + 1 WHERE number = " + number_text(number) +
			" RETURNING last_index");
		suffix = "p" + index.text(0, 0);
	});
	return suffix;
}

void Catalog::save_payload_index(uint64_t number, const std::string &path, const shard::PayloadIndex &index)
{
	run("INSERT INTO qdrant_storage.payload_indexes VALUES (" + number_text(number) + ", " +
		postgres::path_literal(path) + ", " + postgres::json_literal(model::to_stored_json(index.schema)) + ", " +
		quote_literal(index.suffix) + ", " + std::to_string(index.key_version) +
		") ON CONFLICT (collection, path) DO UPDATE SET schema = excluded.schema, index_suffix = "
		"excluded.index_suffix, key_version = excluded.key_version");
}

void Catalog::delete_payload_index(uint64_t number, const std::string &path)
{
	run("DELETE FROM qdrant_storage.payload_indexes WHERE collection = " + number_text(number) +
		" AND path = " + postgres::path_literal(path));
}

/* ---- the node ---- */

std::optional<model::QuotaConfig> Catalog::load_quota()
{
	const Result rows = pool_->run(kNoDeadline, [](Connection &connection) {
		return connection.command("SELECT value FROM qdrant_storage.settings WHERE name = 'quota'");
	});
	if (rows.rows() == 0)
		return std::nullopt;
	return model::quota_config_from(rows.text(0, 0));
}

void Catalog::save_quota(const model::QuotaConfig &config)
{
	run("INSERT INTO qdrant_storage.settings VALUES ('quota', " +
		postgres::json_literal(model::to_stored_json(config)) +
		") ON CONFLICT (name) DO UPDATE SET value = excluded.value");
}

} /* namespace vecext::collection */
