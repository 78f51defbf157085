/*
 * catalog_wrapper.cpp: sets up SQL's way to this node (docs/cluster/sql.md), and brings the views into line with it.
 *
 * A peer's views use the wrapper exactly if the schema qdrant_remote exists. No failure here keeps the API from
 * starting.
 */
#include <spdlog/spdlog.h>

#include <set>

#include "collection/catalog/catalog.h"
#include "collection/catalog/catalog_views.h"
#include "collection/catalog/view_writes.h"
#include "postgres/sql_error.h"
#include "postgres/sql_text.h"

namespace vecext::collection {

namespace {

/* The storage may have moved since the last start. */
constexpr char kOwnServer[] = R"sql(
SET LOCAL client_min_messages = warning;
CREATE EXTENSION IF NOT EXISTS vecext_fdw;
CREATE SERVER IF NOT EXISTS vecextd FOREIGN DATA WRAPPER vecext_fdw OPTIONS (socket {0}, home {1});
ALTER SERVER vecextd OPTIONS (SET socket {0}, SET home {1}))sql";

constexpr char kHome[] = R"sql(
SELECT system_identifier || '/' || oid FROM pg_control_system(), pg_database WHERE datname = current_database())sql";

constexpr char kUsableServer[] = R"sql(
SELECT FROM pg_foreign_server s JOIN pg_foreign_data_wrapper w ON w.oid = srvfdw, pg_options_to_table(srvoptions)
WHERE (srvname, fdwname) = ('vecextd', 'vecext_fdw') AND has_server_privilege(s.oid, 'USAGE')
	AND (option_name = 'url' OR srvoptions @> ARRAY['socket=' || {}, 'home=' || {}]))sql";

/* Anyone may select from them, because qdrant_admin.get() checks the caller's privilege. */
constexpr char kStateViews[] = R"sql(
SET LOCAL client_min_messages = warning;
CREATE SCHEMA IF NOT EXISTS qdrant_cluster;
CREATE OR REPLACE VIEW qdrant_cluster.collections AS
	SELECT name, info ->> 'status' AS status, (info ->> 'points_count')::bigint AS points, info -> 'config' AS config
	FROM qdrant_admin.collection_names() name, qdrant_admin.get_of(name, '') info;
CREATE OR REPLACE VIEW qdrant_cluster.aliases (alias, collection) AS
	SELECT * FROM jsonb_to_recordset(qdrant_admin.get('/aliases') -> 'aliases') AS (alias_name text, collection_name text);
CREATE OR REPLACE VIEW qdrant_cluster.snapshots AS
	SELECT collection, name, size, creation_time AT TIME ZONE 'UTC' AS created
	FROM qdrant_admin.collection_names() collection,
		jsonb_to_recordset(qdrant_admin.get_of(collection, '/snapshots')) AS (name text, size bigint, creation_time timestamp);
CREATE OR REPLACE VIEW qdrant_cluster.transfers (collection, shard_id, from_peer, to_peer, progress) AS
	SELECT * FROM qdrant_admin.collection_names() collection,
		jsonb_to_recordset(qdrant_admin.get_of(collection, '/cluster') -> 'shard_transfers')
			AS (shard_id integer, "from" numeric, "to" numeric, comment text);
GRANT USAGE ON SCHEMA qdrant_cluster TO PUBLIC;
GRANT SELECT ON {} TO PUBLIC)sql";

constexpr char kStateViewNames[] =
	"qdrant_cluster.collections, qdrant_cluster.aliases, qdrant_cluster.snapshots, qdrant_cluster.transfers";

/* A dump leaves out the members of an extension. So that of a single node can be restored where these objects exist
 * already, or by an ordinary role. A peer's own objects depend on them. */
constexpr char kServerMembership[] = "ALTER EXTENSION vecext_fdw {} SERVER vecextd";
constexpr char kViewsMembership[] = R"sql(
ALTER EXTENSION vecext_fdw {0} SCHEMA qdrant_cluster;
ALTER EXTENSION vecext_fdw {0} VIEW qdrant_cluster.collections;
ALTER EXTENSION vecext_fdw {0} VIEW qdrant_cluster.aliases;
ALTER EXTENSION vecext_fdw {0} VIEW qdrant_cluster.snapshots;
ALTER EXTENSION vecext_fdw {0} VIEW qdrant_cluster.transfers)sql";

constexpr char kIsServerMember[] = R"sql(
SELECT FROM pg_foreign_server s JOIN pg_depend ON (classid, objid, deptype) = (s.tableoid, s.oid, 'e') WHERE srvname = 'vecextd')sql";

constexpr char kAreViewsMembers[] = R"sql(
SELECT FROM pg_depend WHERE (classid, objid, deptype) = ('pg_namespace'::regclass, to_regnamespace('qdrant_cluster'), 'e'))sql";

/* Those of collections that an older version has dropped, and all that are switched off. */
constexpr char kUnusedTables[] = R"sql(
SELECT oid::regclass FROM pg_class WHERE relkind = 'f' AND (relnamespace = to_regnamespace('qdrant_remote_former')
	OR relnamespace = to_regnamespace('qdrant_remote') AND relname NOT IN (SELECT view_name FROM qdrant_storage.collections)))sql";

/* An ordinary role may not read the lists of libraries, so this looks at a new session. */
void warn_unless_preloaded(const std::string &conninfo)
{
	postgres::Connection session(conninfo, model::kNoDeadline);
	if (session.command("SELECT FROM pg_settings WHERE name = 'vecext.read_consistency'").rows() == 0)
		spdlog::warn("add vecext to session_preload_libraries; otherwise a session's first read of a collection may "
					 "not use its transaction's snapshot");
}

} /* namespace */

bool Catalog::try_to(const std::string &purpose, const std::string &script)
{
	try {
		run(kPeerLockLimit + script);
		return true;
	} catch (const postgres::SqlError &error) {
		spdlog::warn("cannot {}: {}", purpose, model::bare_text(error));
		return false;
	}
}

bool Catalog::has(const char *kind, const char *name)
{
	return !read(fmt::format("SELECT to_reg{}('{}')", kind, name)).is_null(0, 0);
}

Catalog::DueViews Catalog::set_up_sql(const SqlAccess &access, bool is_peer)
{
	const std::string socket = postgres::quote_literal(access.socket);
	const std::string home = postgres::quote_literal(access.socket.empty() ? "" : read(kHome).text(0, 0));
	const auto has_server = [&] { return read(fmt::format(kUsableServer, socket, home)).rows() > 0; };
	if (access.is_enabled && !access.socket.empty() && !has_server())
		try_to("set up vecext_fdw", fmt::format(kOwnServer, socket, home));
	if (access.is_enabled && access.socket.empty() && !is_peer && !has("namespace", "qdrant_admin"))
		try_to("create vecext_fdw, which has qdrant_admin.attach_table()", "CREATE EXTENSION vecext_fdw");
	const bool is_on = access.is_enabled && has_server();
	if (is_on && !has("class", "qdrant_cluster.transfers"))
		try_to("create the views of qdrant_cluster", fmt::format(kStateViews, kStateViewNames));
	const bool hides = is_on && !is_peer && !access.socket.empty();
	if (hides != (read(kIsServerMember).rows() > 0))
		try_to("change the members of vecext_fdw", fmt::format(kServerMembership, hides ? "ADD" : "DROP"));
	if (hides != (read(kAreViewsMembers).rows() > 0))
		try_to("change the members of vecext_fdw", fmt::format(kViewsMembership, hides ? "ADD" : "DROP"));
	if (is_peer && is_on != has("namespace", "qdrant_remote"))
		try_to("switch the SQL views",
			   is_on ? "CREATE SCHEMA qdrant_remote" : "ALTER SCHEMA qdrant_remote RENAME TO qdrant_remote_former");
	DueViews due = mend_views();
	set_up_view_writes(is_peer, &due);
	if (is_on && is_peer && access.socket.empty())
		warn_unless_preloaded(pool_->conninfo());

	const postgres::Result unused = read(kUnusedTables);
	for (int row = 0; row < unused.rows(); row++)
		try_to("drop an unused foreign table", "DROP FOREIGN TABLE " + unused.text(row, 0));
	if (has("namespace", "qdrant_remote_former"))
		try_to("drop the schema of the foreign tables", "DROP SCHEMA qdrant_remote_former");
	if (!is_on && has("class", "qdrant_cluster.transfers"))
		try_to("drop the views of qdrant_cluster",
			   fmt::format("DROP VIEW {}; {}", kStateViewNames, is_peer ? "" : "DROP SCHEMA qdrant_cluster"));
	if (!access.is_enabled && !access.socket.empty() && has("namespace", "qdrant_admin"))
		try_to("remove vecext_fdw", "DROP SERVER IF EXISTS vecextd; DROP EXTENSION IF EXISTS vecext_fdw");
	return due;
}

/* On a peer, a write that bypasses the leader would reach one replica only. So a failure here ends the start. */
void Catalog::set_up_view_writes(bool is_peer, DueViews *due)
{
	const postgres::Result rows = read(is_peer ? writable_views_query() : unwritable_views_query());
	std::set<uint64_t> numbers;
	for (int row = 0; row < rows.rows(); row++)
		numbers.insert(std::stoull(rows.text(row, 0)));
	if (is_peer)
		for (const uint64_t number : numbers)
			run(end_view_writes_script(number));
	else if (!numbers.empty())
		for (const StoredCollection &collection : load())
			if (numbers.contains(collection.number) &&
				!try_to("let SQL write collection " + collection.name, kViewLockLimit + view_writes_script(collection)))
				due->try_emplace(collection.name);
	read(fold_view_writes_script());
}

/* A transaction for each collection, since the locks of all may not fit the lock table. */
Catalog::DueViews Catalog::mend_views()
{
	if (load_identity())
		run(view_check_script());
	const postgres::Result rows = read(outdated_views_query());
	std::set<uint64_t> outdated;
	for (int row = 0; row < rows.rows(); row++)
		outdated.insert(std::stoull(rows.text(row, 0)));
	DueViews due;
	if (outdated.empty())
		return due;
	spdlog::info("replacing the SQL views of {} collections", outdated.size());
	for (const StoredCollection &collection : load()) {
		if (!outdated.contains(collection.number) || try_to("replace the SQL views of collection " + collection.name,
															kViewLockLimit + renew_views_script(collection)))
			continue;
		std::vector<model::ShardId> &shards = due[collection.name];
		const postgres::Result retired = read(retired_shards_query(collection.number));
		for (int row = 0; row < retired.rows(); row++)
			shards.push_back(std::stoul(retired.text(row, 0)));
	}
	return due;
}

} /* namespace vecext::collection */
