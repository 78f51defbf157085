/*
 * storage_upgrade.cpp: see storage_upgrade.h.
 */
#include "collection/catalog/storage_upgrade.h"

#include <spdlog/spdlog.h>

#include "collection/catalog/dropped_columns.h"
#include "collection/catalog/shard_laps.h"
#include "model/error.h"
#include "postgres/own_names.h"
#include "postgres/sql_error.h"
#include "postgres/transaction.h"

namespace vecext::collection {

using postgres::Connection;

namespace {

constexpr char kToFormat2[] = R"(
ALTER TABLE qdrant_storage.payload_indexes ADD COLUMN IF NOT EXISTS key_version integer NOT NULL DEFAULT 1;
-- The other types have the same keys in both versions.
UPDATE qdrant_storage.payload_indexes SET key_version = 2
	WHERE coalesce(schema ->> 'type', schema #>> '{}') NOT IN ('text', 'uuid', 'datetime');

-- Escapes the noncharacters that format 2 reserves (postgres/nul_escape.h).
DO $$
DECLARE
	stand_in text := convert_from('\xefb790', 'SQL_ASCII');
	mark text := convert_from('\xefb791', 'SQL_ASCII');
	marked_stand_in text := mark || convert_from('\xefb792', 'SQL_ASCII');
	place record;
	condition text;
	has_any boolean;
BEGIN
	-- An index has its path in its definition, so it is built again when that changes.
	UPDATE qdrant_storage.payload_indexes SET key_version = 1 WHERE strpos(path, stand_in) > 0 OR strpos(path, mark) > 0;
	FOR place IN SELECT format('c%s_s%s', collection, shard) AS relation, 'payload' AS name, 'jsonb' AS type FROM qdrant_storage.shards
		UNION ALL VALUES ('collections', 'config', 'jsonb'), ('payload_indexes', 'schema', 'jsonb'), ('payload_indexes', 'path', 'text')
	LOOP
		condition := format(' WHERE strpos(%1$I::text, $1) > 0 OR strpos(%1$I::text, $2) > 0', place.name);
		-- The rollback releases the locks: those of all shards and their indexes may not fit the lock table.
		BEGIN
			EXECUTE format('SELECT EXISTS (SELECT FROM qdrant_storage.%I%s)', place.relation, condition) INTO has_any USING stand_in, mark;
			RAISE raise_exception;
		EXCEPTION WHEN raise_exception THEN
		END;
		CONTINUE WHEN NOT has_any;
		EXECUTE format('UPDATE qdrant_storage.%I SET %2$I = replace(replace(%2$I::text, $2, $2 || $2), $1, $3)::%3$s',
			place.relation, place.name, place.type) || condition USING stand_in, mark, marked_stand_in;
	END LOOP;
END $$;
)";

/* Peer ids are unsigned 64-bit numbers. The three tables stay empty on a single node. */
constexpr char kToFormat3[] = R"(
ALTER TABLE qdrant_storage.collections ADD COLUMN IF NOT EXISTS ring integer NOT NULL DEFAULT 1 CHECK (ring IN (1, 2)),
	ADD COLUMN IF NOT EXISTS revision bigint NOT NULL DEFAULT 0;
CREATE TABLE IF NOT EXISTS qdrant_storage.peers (
	peer numeric(20) PRIMARY KEY,
	uri text NOT NULL,
	state text NOT NULL,
	version text NOT NULL
);
CREATE TABLE IF NOT EXISTS qdrant_storage.placement (
	collection bigint NOT NULL REFERENCES qdrant_storage.collections ON DELETE CASCADE,
	shard integer NOT NULL,
	leader numeric(20) NOT NULL,
	epoch bigint NOT NULL,
	PRIMARY KEY (collection, shard)
);
CREATE TABLE IF NOT EXISTS qdrant_storage.replicas (
	collection bigint NOT NULL,
	shard integer NOT NULL,
	peer numeric(20) NOT NULL,
	state text NOT NULL,
	PRIMARY KEY (collection, shard, peer),
	FOREIGN KEY (collection, shard) REFERENCES qdrant_storage.placement ON DELETE CASCADE
);

-- A superuser may run the upgrade for the role that usually runs the sidecar.
DO $$
DECLARE
	catalog_owner regrole := (SELECT relowner FROM pg_class WHERE oid = 'qdrant_storage.collections'::regclass);
	new_table text;
BEGIN
	FOREACH new_table IN ARRAY ARRAY['peers', 'placement', 'replicas'] LOOP
		EXECUTE format('ALTER TABLE qdrant_storage.%I OWNER TO %s', new_table, catalog_owner);
	END LOOP;
END $$;
)";

/* What replicas need (shard/README.md). A single node uses none of it. Format 4 also allows
 * sparse vectors and multivectors, which an older sidecar could not read. */
constexpr char kToFormat4[] = R"(
ALTER TABLE qdrant_storage.shards ADD COLUMN IF NOT EXISTS epoch bigint NOT NULL DEFAULT 0,
	ADD COLUMN IF NOT EXISTS promised bigint NOT NULL DEFAULT 0,
	ADD COLUMN IF NOT EXISTS writes bigint NOT NULL DEFAULT 0,
	ADD COLUMN IF NOT EXISTS base_epoch bigint NOT NULL DEFAULT 0,
	ADD COLUMN IF NOT EXISTS base_operation bigint,
	ADD COLUMN IF NOT EXISTS copy_from @point_id@;
CREATE TABLE IF NOT EXISTS qdrant_storage.journal (
	collection bigint NOT NULL,
	shard integer NOT NULL,
	operation bigint NOT NULL,
	epoch bigint NOT NULL,
	request uuid NOT NULL,
	written timestamptz NOT NULL,
	weight bigint NOT NULL,
	ids @point_id@[] NOT NULL,
	missing @point_id@,
	resume @point_id@,
	PRIMARY KEY (collection, shard, operation),
	FOREIGN KEY (collection, shard) REFERENCES qdrant_storage.shards ON DELETE CASCADE
);
CREATE INDEX IF NOT EXISTS journal_request ON qdrant_storage.journal (request);
CREATE TABLE IF NOT EXISTS qdrant_storage.backlog (
	collection bigint NOT NULL,
	shard integer NOT NULL,
	id @point_id@ NOT NULL,
	PRIMARY KEY (collection, shard, id),
	FOREIGN KEY (collection, shard) REFERENCES qdrant_storage.shards ON DELETE CASCADE
);
-- Lets a statement abort its transaction without a round trip.
CREATE OR REPLACE FUNCTION qdrant_storage.fail(code text, reason text) RETURNS boolean LANGUAGE plpgsql
	AS 'BEGIN RAISE USING ERRCODE = code, MESSAGE = reason; END';

DO $$ BEGIN
	EXECUTE format('ALTER TABLE qdrant_storage.journal OWNER TO %1$s; ALTER TABLE qdrant_storage.backlog OWNER TO %1$s;'
		' ALTER FUNCTION qdrant_storage.fail OWNER TO %1$s',
		(SELECT relowner::regrole FROM pg_class WHERE oid = 'qdrant_storage.collections'::regclass));
END $$;
)";

/* Shards come and go. `sharding` and `details` are the JSON of model/stored_sharding.h, as text since a
 * shard key may hold any character. Until a placement changes, its row has no details. */
constexpr char kToFormat5[] = R"(
ALTER TABLE qdrant_storage.collections ADD COLUMN IF NOT EXISTS sharding text NOT NULL DEFAULT '{}';
ALTER TABLE qdrant_storage.placement ADD COLUMN IF NOT EXISTS details text;
ALTER TABLE qdrant_storage.shards ADD COLUMN IF NOT EXISTS stamp bigint NOT NULL DEFAULT 0,
	ADD COLUMN IF NOT EXISTS is_bare boolean NOT NULL DEFAULT false;
)";

/* No table changes. The number keeps older sidecars away: they would ignore `nested` of an index and
 * `require_tenant_filter`, and so give wrong answers. */
constexpr char kToFormat6[] = "SELECT";

/* The first leads from format 1 to 2. */
constexpr const char *kMigrations[] = {kToFormat2, kToFormat3, kToFormat4, kToFormat5, kToFormat6};
constexpr int kFormat = 1 + static_cast<int>(std::size(kMigrations));

std::string migration_script(int from_format)
{
	constexpr std::string_view kPlaceholder = "@point_id@";
	const std::string type = postgres::type_sql("point_id");
	std::string script = kMigrations[from_format - 1];
	for (size_t at = 0; (at = script.find(kPlaceholder, at)) != std::string::npos; at += type.size())
		script.replace(at, kPlaceholder.size(), type);
	return script;
}

/* Asks for the newest function that we call: the alias `vector` has one version for all releases. */
bool has_current_extension()
{
	return postgres::has_own("payload_texts(jsonb, text, text)");
}

/* Our own server is updated when it starts (postgres/extension_update.h). Another one is
 * updated only where we could not work otherwise. */
void require_current_extension(Connection &connection)
{
	if (has_current_extension())
		return;
	const bool is_alias = connection.command("SELECT FROM pg_extension WHERE extname = 'vecext'").rows() == 0;
	const std::string update = is_alias ? "ALTER EXTENSION vector UPDATE TO 'latest'; ALTER EXTENSION vector UPDATE"
										: "ALTER EXTENSION vecext UPDATE";
	const std::string too_old = "the extension in the database is older than 0.2.0; install the new one and run \"" +
								update + "\" as a superuser";
	try {
		connection.command(update);
	} catch (const postgres::SqlError &error) {
		throw model::internal(too_old + ": " + error.what());
	}
	const std::string path = connection.command("SHOW search_path").text(0, 0);
	postgres::learn_own_names(connection, postgres::own_schema(), connection.types().point_id, model::kNoDeadline);
	connection.command("SET LOCAL search_path = " + path);
	if (!has_current_extension())
		throw model::internal(too_old);
}

int locked_format(Connection &connection)
{
	const int format = std::stoi(connection.command("SELECT version FROM qdrant_storage.format FOR UPDATE").text(0, 0));
	if (format < 1 || format > kFormat)
		throw model::internal("the storage has format " + std::to_string(format) + ", this program reads 1 to " +
							  std::to_string(kFormat));
	return format;
}

/* For the indexes of 0.2.0 and before. They work without it, so a failure is left to the next start. */
void shorten_pending_lists(Connection &connection)
{
	const postgres::Result indexes = connection.command(
		"SELECT c.oid::regclass FROM pg_class c JOIN pg_index i ON i.indexrelid = c.oid"
		" JOIN pg_opclass o ON o.oid = i.indclass[0] WHERE c.relnamespace = 'qdrant_storage'::regnamespace"
		" AND c.reloptions IS NULL AND starts_with(o.opcname, 'payload_') AND o.opcname <> 'payload_text_ops'");
	try {
		for (int row = 0; row < indexes.rows(); row++)
			connection.command("SET LOCAL lock_timeout = '200ms'; SET LOCAL synchronous_commit = off; ALTER INDEX " +
							   indexes.text(row, 0) + " SET " + kShortPendingList);
	} catch (const postgres::SqlError &error) {
		spdlog::warn("some payload indexes keep their long pending lists until the next start: {}", error.what());
	}
}

/* Another version of Snowball or ICU gives other tokens. Collections rebuild the indexes that have old keys. */
void mark_changed_text_indexes(Connection &connection)
{
	if (!postgres::has_own("text_index_versions()"))
		return;
	const postgres::Result fields = connection.command(fmt::format(R"(
SET LOCAL lock_timeout = '1500ms';
UPDATE qdrant_storage.payload_indexes p SET key_version = least(key_version, 1)
FROM {} v, pg_class i, regexp_match(i.relname, '^c([0-9]+)_s[0-9]+_([^_]+)') part, qdrant_storage.collections c
WHERE v.built_with <> v.installed AND i.oid = v.index AND i.relnamespace = 'qdrant_storage'::regnamespace
	AND p.collection::text = part[1] AND p.index_suffix = part[2] AND c.number = p.collection
RETURNING to_json(p.path), to_json(c.name), v.library, v.built_with, v.installed)",
																   postgres::own_call("text_index_versions()", {})));
	for (int row = 0; row < fields.rows(); row++)
		spdlog::warn("rebuilding the text index on {} of collection {}: {} has changed from {} to {}",
					 fields.text(row, 0), fields.text(row, 1), fields.text(row, 2), fields.text(row, 3),
					 fields.text(row, 4));
}

} /* namespace */

/* Safe to repeat after a lost connection: the format says what has been done. */
void upgrade_storage(postgres::Pool &pool)
{
	pool.run(model::kNoDeadline, [](Connection &connection) {
		connection.command("BEGIN; SET LOCAL client_min_messages = warning");
		connection.command(postgres::kLiftTimeLimits);
		int format = locked_format(connection);
		require_current_extension(connection);
		for (; format < kFormat; format++) {
			connection.command(migration_script(format));
			connection.command("UPDATE qdrant_storage.format SET version = version + 1");
		}
		restore_dropped_columns(connection);
		connection.command(kAddShardLaps);
		return connection.command("COMMIT");
	});
	pool.run(model::kNoDeadline, shorten_pending_lists);
	try {
		pool.run(model::kNoDeadline, mark_changed_text_indexes);
	} catch (const postgres::SqlError &error) {
		/* Another role's overload with a default must not stop the start. Nobody could drop it from an embedded server.
		 * Nor must an index that an application has locked. The next start checks again. */
		if (error.sqlstate() != "42725" && error.sqlstate() != postgres::kLockNotAvailable)
			throw;
		spdlog::warn("cannot check the versions of the text indexes: {}", model::bare_text(error));
	}
}

} /* namespace vecext::collection */
