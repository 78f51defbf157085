/*
 * catalog.cpp: see catalog.h.
 */
#include "collection/catalog/catalog.h"

#include <spdlog/spdlog.h>

#include <chrono>
#include <tuple>

#include "collection/attached/schema.h"
#include "collection/catalog/catalog_presence.h"
#include "collection/catalog/catalog_script.h"
#include "collection/catalog/publications.h"
#include "collection/catalog/storage_upgrade.h"
#include "collection/catalog/timed_change.h"
#include "model/error.h"
#include "model/stored_json.h"
#include "model/stored_sharding.h"
#include "postgres/lock_holders.h"
#include "postgres/nul_escape.h"
#include "postgres/own_names.h"
#include "postgres/retry_on_lock.h"
#include "postgres/sql_error.h"
#include "postgres/sql_text.h"
#include "postgres/transaction.h"

namespace vecext::collection {

using model::kNoDeadline;
using postgres::Connection;
using postgres::quote_literal;
using postgres::Result;

namespace {

/* The extension goes into the usual schema of the session's role. */
constexpr char kCreateExtension[] = R"(
SELECT pg_advisory_xact_lock(4242, 1);
DO $$ BEGIN
	-- Under its other name, vector, it may be there already; pgvector has no point_id.
	IF NOT EXISTS (SELECT FROM pg_extension e
			JOIN pg_depend d ON d.refclassid = 'pg_extension'::regclass AND d.refobjid = e.oid AND d.deptype = 'e'
			JOIN pg_type t ON d.classid = 'pg_type'::regclass AND d.objid = t.oid
			WHERE e.extname IN ('vecext', 'vector') AND t.typname = 'point_id') THEN
		SET LOCAL search_path TO DEFAULT;
		CREATE EXTENSION IF NOT EXISTS vecext;
	END IF;
END $$)";

/* One script is one transaction. It makes format 1, which upgrade_storage() takes on. */
constexpr char kInstall[] = R"(
SELECT pg_advisory_xact_lock(4242, 1);
CREATE SCHEMA IF NOT EXISTS qdrant_storage;
CREATE SCHEMA IF NOT EXISTS qdrant;
SET LOCAL client_min_messages = warning;
CREATE TABLE IF NOT EXISTS qdrant_storage.format (version integer NOT NULL);
INSERT INTO qdrant_storage.format SELECT 1 WHERE NOT EXISTS (SELECT FROM qdrant_storage.format);
CREATE SEQUENCE IF NOT EXISTS qdrant_storage.collection_numbers;
CREATE TABLE IF NOT EXISTS qdrant_storage.collections (
	number bigint PRIMARY KEY,
	name text NOT NULL UNIQUE,
	config jsonb NOT NULL,
	view_name text NOT NULL,
	last_column integer NOT NULL DEFAULT 0,
	last_index integer NOT NULL DEFAULT 0,
	created timestamptz NOT NULL DEFAULT now()
);
CREATE TABLE IF NOT EXISTS qdrant_storage.aliases (
	alias text PRIMARY KEY,
	collection bigint NOT NULL REFERENCES qdrant_storage.collections ON DELETE CASCADE
);
CREATE TABLE IF NOT EXISTS qdrant_storage.vectors (
	collection bigint NOT NULL REFERENCES qdrant_storage.collections ON DELETE CASCADE,
	name text NOT NULL,
	column_name text NOT NULL,
	index_definition text NOT NULL,
	PRIMARY KEY (collection, name)
);
CREATE TABLE IF NOT EXISTS qdrant_storage.payload_indexes (
	collection bigint NOT NULL REFERENCES qdrant_storage.collections ON DELETE CASCADE,
	path text NOT NULL,
	schema jsonb NOT NULL,
	index_suffix text NOT NULL,
	PRIMARY KEY (collection, path)
);
CREATE TABLE IF NOT EXISTS qdrant_storage.shards (
	collection bigint NOT NULL REFERENCES qdrant_storage.collections ON DELETE CASCADE,
	shard integer NOT NULL,
	operation bigint NOT NULL DEFAULT 0,
	points bigint NOT NULL DEFAULT 0,
	PRIMARY KEY (collection, shard)
) WITH (fillfactor = 50);
CREATE TABLE IF NOT EXISTS qdrant_storage.settings (
	name text PRIMARY KEY,
	value jsonb NOT NULL
);
CREATE TABLE IF NOT EXISTS qdrant_storage.owner (
	node_id text NOT NULL -- one for each start of vecextd
);
CREATE TABLE IF NOT EXISTS qdrant_storage.commits ( -- of postgres/transaction.h
	token bigint PRIMARY KEY,
	begun timestamptz NOT NULL DEFAULT now()
);
CREATE TABLE IF NOT EXISTS qdrant_storage.sql_writes ( -- of view_writes.h; a foreign key would lock the row in shards
	collection bigint NOT NULL,
	shard integer NOT NULL,
	added integer NOT NULL
);
CREATE INDEX IF NOT EXISTS commits_begun ON qdrant_storage.commits (begun);
-- A dump or a report may hold these views. A later start replaces them then.
DO $$
DECLARE
	usual text := current_setting('lock_timeout');
BEGIN
SET LOCAL lock_timeout = '200ms';
CREATE OR REPLACE VIEW qdrant_storage.collection_sizes AS
	SELECT c.name, s.shard, s.points, s.operation, pg_catalog.format('c%s_s%s', c.number, s.shard) AS table_name,
		pg_table_size(r.oid) AS table_bytes, pg_indexes_size(r.oid) AS index_bytes
	FROM qdrant_storage.collections c JOIN qdrant_storage.shards s ON s.collection = c.number
		JOIN pg_class r ON r.relname = pg_catalog.format('c%s_s%s', c.number, s.shard) AND r.relnamespace = 'qdrant_storage'::regnamespace::oid;
CREATE OR REPLACE VIEW qdrant_storage.collection_indexes AS
	SELECT c.name, s.shard, i.relname AS index_name, v.name AS vector, p.path AS payload_field,
		pg_relation_size(i.oid) AS bytes, x.indisvalid AS is_valid, pg_get_indexdef(i.oid) AS definition
	FROM qdrant_storage.collections c JOIN qdrant_storage.shards s ON s.collection = c.number
		JOIN pg_class r ON r.relname = pg_catalog.format('c%s_s%s', c.number, s.shard) AND r.relnamespace = 'qdrant_storage'::regnamespace::oid
		JOIN pg_index x ON x.indrelid = r.oid JOIN pg_class i ON i.oid = x.indexrelid
		LEFT JOIN qdrant_storage.vectors v ON v.collection = c.number AND i.relname = pg_catalog.format('%s_%s', r.relname, v.column_name)
		LEFT JOIN qdrant_storage.payload_indexes p ON p.collection = c.number AND i.relname ~ pg_catalog.format('^%s_%s(_bm25)?$', r.relname, p.index_suffix);
PERFORM set_config('lock_timeout', usual, true);
EXCEPTION WHEN lock_not_available THEN
	IF to_regclass('qdrant_storage.collection_indexes') IS NULL THEN
		RAISE;
	END IF;
END $$;
)";

/* ---- who uses the database ---- */

/* What shows that there is one, or "". Poolers may append to a name what differs from session to session. */
std::string other_sidecar(Connection &connection)
{
	if (Presence::is_noted(connection))
		return "through a pooler";
	const Result sessions =
		connection.command("SELECT pid FROM pg_stat_activity"
						   " WHERE datname = current_database() AND application_name LIKE 'vecextd node %'"
						   " AND substring(application_name FROM '^vecextd node [0-9]+') IS DISTINCT FROM"
						   " substring(current_setting('application_name') FROM '^vecextd node [0-9]+') LIMIT 1");
	return sessions.rows() == 0 ? "" : "session with PID " + sessions.text(0, 0);
}

void require_no_other_sidecar(Connection &connection)
{
	if (const std::string sign = other_sidecar(connection); !sign.empty())
		throw model::Error(model::ErrorKind::kStorageLocked,
						   fmt::format("another vecextd uses the database \"{}\" ({})",
									   connection.command("SELECT current_database()").text(0, 0), sign));
}

/* ---- rows ---- */

model::ReplicaState replica_state_from(std::string_view name)
{
	for (size_t i = 0; i < std::size(model::kReplicaStateNames); i++)
		if (model::kReplicaStateNames[i] == name)
			return static_cast<model::ReplicaState>(i);
	throw model::internal("the catalog has an unknown replica state: " + std::string(name));
}

void read_placement(const Result &rows, std::map<uint64_t, StoredCollection> *by_number)
{
	for (int row = 0; row < rows.rows(); row++) {
		model::ShardPlacement &shard =
			by_number->at(std::stoull(rows.text(row, 0))).placement[std::stoul(rows.text(row, 1))];
		if (!rows.is_null(row, 6)) {
			shard = model::shard_placement_from(rows.bytes(row, 6));
			continue;
		}
		shard.leader = std::stoull(rows.text(row, 2));
		shard.epoch = std::stoull(rows.text(row, 3));
		if (!rows.is_null(row, 4))
			shard.replicas[std::stoull(rows.text(row, 4))] = replica_state_from(rows.bytes(row, 5));
	}
}

} /* namespace */

Catalog::Catalog(std::shared_ptr<postgres::Pool> pool, std::string node_id)
	: pool_(std::move(pool)), node_id_(std::move(node_id))
{
}

Result Catalog::read(const std::string &sql)
{
	const model::Deadline deadline = TimedChange::deadline();
	return pool_->run(deadline, [&](Connection &connection) { return connection.command(sql, deadline); });
}

void Catalog::run(const std::string &script)
{
	const model::Deadline deadline = TimedChange::deadline();
	const auto work = [&](Connection &connection) {
		require_ownership(connection, node_id_, deadline);
		connection.command(lock_limit_ + TimedChange::lock_limit() + script, deadline);
	};
	postgres::run_once(*pool_, work, deadline);
	TimedChange::note_commit();
}

void Catalog::refuse_other_sidecars()
{
	constexpr auto kPatience = std::chrono::seconds(10);
	const auto is_alone = [this] { return pool_->run(kNoDeadline, other_sidecar).empty(); };
	if (!scheduling::wait_until(std::chrono::steady_clock::now() + kPatience, is_alone))
		pool_->run(kNoDeadline, require_no_other_sidecar);
}

void require_ownership(Connection &connection, const std::string &node_id, model::Deadline deadline)
{
	const std::string own = "SELECT FROM qdrant_storage.owner WHERE node_id = " + quote_literal(node_id);
	if (connection.command(own, deadline).rows() == 0)
		throw model::Error(model::ErrorKind::kStorageLocked,
						   "another vecextd has taken over the database; this one is to be ended");
	connection.guard("EXISTS (" + own + ")");
}

/* A session of another that comes while the table is locked is seen here, one that comes
 * later sees the new owner. Beside a dump or any other reader, the lock must admit readers. So there we look again
 * after the commit. */
void Catalog::take_ownership()
{
	const postgres::WantedLocks owner{{"qdrant_storage.owner"}};
	bool is_read = false, is_pooled = false;
	const auto take = [&](Connection &connection) {
		connection.command(fmt::format("{}LOCK TABLE qdrant_storage.owner IN {} EXCLUSIVE MODE", kPeerLockLimit,
									   is_read ? "" : "ACCESS"));
		require_no_other_sidecar(connection);
		connection.command("DELETE FROM qdrant_storage.owner; INSERT INTO qdrant_storage.owner VALUES (" +
						   quote_literal(node_id_) + ")");
		is_pooled = connection.is_pooled();
		if (is_pooled)
			Presence::note(connection);
	};
	std::ignore = postgres::retry_on_lock(kNoDeadline, [&] {
		is_read = !postgres::LockHolders(*pool_, owner).empty();
		postgres::run_once(*pool_, take);
	});
	if (is_read && is_pooled) {
		postgres::LockHolders former(*pool_, owner, postgres::LockHolders::Of::kSidecars);
		scheduling::wait_until(kNoDeadline, [&] { return former.have_ended(); });
	} else if (is_read) {
		pool_->run(kNoDeadline, require_no_other_sidecar);
	}
	pool_->check_sessions([id = node_id_](Connection &connection) { require_ownership(connection, id); });
	if (!is_pooled)
		return;
	spdlog::info("PostgreSQL is behind a pooler: statements are not prepared, and settings last for one transaction");
	pool_->drop_idle(); /* they lack the guard */
	presence_ = std::make_shared<Presence>(pool_->conninfo(), node_id_);
}

void Catalog::install()
{
	read(kCreateExtension);
	pool_->drop_idle(); /* new sessions have its schema and its types */
	read(kInstall + replica_identities_script());
	upgrade_storage(*pool_);
	read("SELECT pg_advisory_xact_lock(4242, 1);" + attachments_script());
}

/* ---- collections ---- */

/* All of one moment: a collection may be created or dropped meanwhile. */
Catalog::Tables Catalog::read_tables()
{
	return pool_->run(TimedChange::deadline(), [](Connection &connection) {
		connection.command("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY", TimedChange::deadline());
		Tables tables{
			connection.command("SELECT number, name, config, ring, last_column, last_index, revision, sharding "
							   "FROM qdrant_storage.collections"),
			connection.command("SELECT collection, name, column_name, index_definition FROM qdrant_storage.vectors "
							   "ORDER BY substr(column_name, 2)::int"),
			connection.command(
				"SELECT collection, path, schema, index_suffix, key_version FROM qdrant_storage.payload_indexes"),
			connection.command(
				"SELECT collection, shard, operation, greatest(points, 0), stamp, is_bare FROM qdrant_storage.shards "
				"ORDER BY collection, shard"),
			connection.command(
				"SELECT collection, shard, leader, epoch, peer, state, details FROM qdrant_storage.placement "
				"LEFT JOIN qdrant_storage.replicas USING (collection, shard)")};
		connection.command("COMMIT");
		return tables;
	});
}

std::vector<StoredCollection> Catalog::load()
{
	std::map<uint64_t, StoredCollection> by_number;
	const auto [collections, vectors, indexes, shards, placement] = read_tables();
	for (int row = 0; row < collections.rows(); row++) {
		StoredCollection &collection = by_number[std::stoull(collections.text(row, 0))];
		collection.number = std::stoull(collections.text(row, 0));
		collection.name = collections.text(row, 1);
		collection.config = model::collection_config_from(postgres::unescape_json(collections.text(row, 2)));
		collection.ring = static_cast<model::RingVersion>(std::stoi(collections.text(row, 3)));
		collection.last_column = std::stoul(collections.text(row, 4));
		collection.last_index = std::stoul(collections.text(row, 5));
		collection.revision = std::stoull(collections.text(row, 6));
		collection.sharding = model::sharding_from(collections.bytes(row, 7));
	}
	read_placement(placement, &by_number);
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
											   std::stoull(shards.text(row, 2)), std::stoull(shards.text(row, 3)),
											   std::stoull(shards.text(row, 4)), shards.text(row, 5) == "t"});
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

uint64_t Catalog::next_number()
{
	return std::stoull(
		read("SELECT greatest(last_value + is_called::int, (SELECT max(number) + 1 FROM qdrant_storage.collections))"
			 " FROM qdrant_storage.collection_numbers")
			.text(0, 0));
}

void Catalog::create(const StoredCollection &collection)
{
	run(create_script(collection));
}

void Catalog::alter(const StoredCollection &before, const StoredCollection &after)
{
	run(alter_script(before, after));
}

void Catalog::drop(const StoredCollection &collection, const std::string &successor_script)
{
	run(drop_script(collection, successor_script));
}

void Catalog::check_payload_index(const std::string &path, const model::PayloadFieldSchema &schema)
{
	run("SAVEPOINT trial; CREATE TABLE qdrant_storage.trial (payload jsonb); CREATE INDEX ON qdrant_storage.trial " +
		postgres::with_own_class(payload_index_definition(path, schema)) + "; ROLLBACK TO trial");
}

/* ---- aliases ---- */

std::map<std::string, uint64_t> Catalog::load_aliases()
{
	const Result rows =
		read("SELECT alias, collection FROM qdrant_storage.aliases UNION ALL TABLE qdrant_storage.attached_aliases");
	std::map<std::string, uint64_t> aliases;
	for (int row = 0; row < rows.rows(); row++)
		aliases[rows.text(row, 0)] = std::stoull(rows.text(row, 1));
	return aliases;
}

void Catalog::change_aliases(const std::map<std::string, std::optional<uint64_t>> &changes)
{
	run(aliases_script(changes));
}

/* ---- the node ---- */

std::optional<model::QuotaConfig> Catalog::load_quota()
{
	const Result rows = read("SELECT value FROM qdrant_storage.settings WHERE name = 'quota'");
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

std::optional<model::WriteLock> Catalog::load_write_lock()
{
	const Result rows = read("SELECT value ->> 'message' FROM qdrant_storage.settings WHERE name = 'write_lock'");
	if (rows.rows() == 0)
		return std::nullopt;
	return rows.is_null(0, 0) ? model::WriteLock{} : model::WriteLock{postgres::unescape_text(rows.text(0, 0))};
}

void Catalog::save_write_lock(const std::optional<model::WriteLock> &lock)
{
	std::string script = "DELETE FROM qdrant_storage.settings WHERE name = 'write_lock';\n";
	if (lock) {
		const std::string message = lock->message ? quote_literal(postgres::escape_text(*lock->message)) : "NULL";
		script += "INSERT INTO qdrant_storage.settings VALUES ('write_lock', jsonb_build_object('message', " + message +
				  "::text))";
	}
	run(script);
}

} /* namespace vecext::collection */
