/*
 * catalog_cluster.cpp: the part of the catalog that only a peer has: its identity, the list of
 * peers, the states of replicas, the timeline of its PostgreSQL, and the views of the cluster for psql.
 */
#include <fmt/core.h>

#include <algorithm>
#include <mutex>
#include <utility>

#include "collection/catalog/catalog.h"
#include "collection/catalog/catalog_script.h"
#include "collection/catalog/catalog_views.h"
#include "model/error.h"
#include "model/stored_sharding.h"
#include "postgres/sql_text.h"

namespace vecext::collection {

using postgres::quote_literal;

namespace {

constexpr char kClusterViews[] = R"(
CREATE SCHEMA qdrant_local;
COMMENT ON SCHEMA qdrant_local IS
	'The replicas that this peer stores. Other peers may have the same points. Only Active replicas are up to date';
SET LOCAL client_min_messages = warning;
CREATE SCHEMA IF NOT EXISTS qdrant_cluster;
COMMENT ON SCHEMA qdrant_cluster IS 'The cluster as this peer knows it';

CREATE VIEW qdrant_cluster.peers AS
	SELECT p.peer AS peer_id, p.uri, p.state, p.version, p.peer = (s.value ->> 'peer')::numeric AS is_local
	FROM qdrant_storage.peers p JOIN qdrant_storage.settings s ON s.name = 'cluster';
CREATE VIEW qdrant_cluster.replicas AS
	SELECT c.name AS collection, r.shard AS shard_id, r.peer AS peer_id, p.uri, r.state, p.is_local, s.points
	FROM qdrant_storage.replicas r JOIN qdrant_storage.collections c ON c.number = r.collection
		LEFT JOIN qdrant_cluster.peers p ON p.peer_id = r.peer
		LEFT JOIN qdrant_storage.shards s ON (s.collection, s.shard) = (r.collection, r.shard) AND p.is_local;
CREATE VIEW qdrant_cluster.shards AS
	SELECT c.name AS collection, p.shard AS shard_id, CASE WHEN r.replicas > 0 THEN p.leader END AS leader, p.epoch,
		r.replicas, r.active_replicas, s.shard IS NOT NULL AS is_local
	FROM qdrant_storage.placement p JOIN qdrant_storage.collections c ON c.number = p.collection
		LEFT JOIN qdrant_storage.shards s USING (collection, shard),
		LATERAL (SELECT count(*) AS replicas, count(*) FILTER (WHERE state = 'Active') AS active_replicas
			FROM qdrant_storage.replicas r WHERE (r.collection, r.shard) = (p.collection, p.shard)) r;

-- The body of a view in schema qdrant where this peer lacks shards.
CREATE FUNCTION qdrant_cluster.refuse_part(view_name text, here integer, total integer) RETURNS SETOF record
LANGUAGE plpgsql AS $$
BEGIN
	RAISE object_not_in_prerequisite_state USING
		MESSAGE = format('this peer has only %s of the %s shards of collection "%s"', here, total, view_name),
		HINT = format('Read qdrant_local.%I for this peer''s part, or use the API for all points. '
			'qdrant_cluster.replicas shows where the shards are.', view_name);
END $$;
)";

constexpr std::chrono::seconds kWaitForFailover{2}; /* that another session deals with */

/* The name of a WAL file begins with the timeline. Any role may ask for it. */
constexpr char kTimeline[] = "to_jsonb(left(pg_walfile_name(pg_current_wal_lsn()), 8))";

/* A copy of the server's files keeps its timeline, but has an older mark. */
bool may_lack_commits(postgres::Connection &connection, uint64_t mark)
{
	const std::string query = fmt::format(
		"SELECT FROM qdrant_storage.settings WHERE name = 'timeline' AND value <> {} OR name = 'mark' AND value < '{}'",
		kTimeline, mark);
	return connection.command(query).rows() > 0;
}

const char *membership_of(const model::PeerMetadata &peer)
{
	if (peer.leaving)
		return "Leaving";
	return peer.joined ? "Member" : "Joining";
}

/* The lock limit is kPeerLockLimit's. A plan that was cached for a short table would go on reading all of it. */
constexpr char kRepeatableSettings[] =
	"SELECT set_config('lock_timeout', '1500ms', true), set_config('enable_seqscan', 'off', true)";

/* All these rows exist. ON CONFLICT finds each by its index, where the cached plan of a join might not. */
constexpr char kAlterReplicas[] = R"(
WITH claimed AS (UPDATE qdrant_storage.collections SET revision = {after}
	WHERE number = {number} AND revision IN ({before}, {after}) AND {is_owner} RETURNING number),
placed AS (INSERT INTO qdrant_storage.placement
	SELECT number, field[1]::integer, field[2]::numeric, field[3]::bigint, field[4]
	FROM claimed, string_to_table({shards}, E'\n') AS line, string_to_array(line, E'\t') AS field
	ON CONFLICT (collection, shard) DO UPDATE
	SET (leader, epoch, details) = (excluded.leader, excluded.epoch, excluded.details)),
stated AS (INSERT INTO qdrant_storage.replicas
	SELECT number, field[1]::integer, field[2]::numeric, field[3]
	FROM claimed, string_to_table({replicas}, E'\n') AS line, string_to_array(line, E'\t') AS field
	ON CONFLICT (collection, shard, peer) DO UPDATE SET state = excluded.state)
TABLE claimed)";

/* The rows of kAlterReplicas, as lines with tabs. Stored JSON has neither character. */
struct ChangedReplicas {
	std::string shards, replicas;
};

ChangedReplicas changed_replicas(const model::Placement &before, const model::Placement &after)
{
	const auto add = [](std::string *lines, const std::string &line) { *lines += (lines->empty() ? "" : "\n") + line; };
	ChangedReplicas rows;
	for (const auto &[id, shard] : after) {
		if (shard != before.at(id))
			add(&rows.shards,
				fmt::format("{}\t{}\t{}\t{}", id, shard.leader, shard.epoch, model::to_stored_json(shard)));
		for (const auto &[peer, state] : shard.replicas)
			if (!before.at(id).has(peer, state))
				add(&rows.replicas, fmt::format("{}\t{}\t{}", id, peer, model::name_of(state)));
	}
	return rows;
}

/* As qdrant_cluster.why_not_whole() judges it. */
bool is_shown_by_view(const model::ShardPlacement &shard, model::PeerId self)
{
	return !shard.leaving.contains(self) &&
		   (shard.has(self, model::ReplicaState::kActive) || shard.has(self, model::ReplicaState::kInitializing));
}

} /* namespace */

std::optional<ClusterIdentity> Catalog::load_identity()
{
	const postgres::Result rows = read("SELECT value ->> 'id', value ->> 'peer', value ->> 'revision'"
									   " FROM qdrant_storage.settings WHERE name = 'cluster'");
	if (rows.rows() == 0)
		return std::nullopt;
	return ClusterIdentity{rows.text(0, 0), std::stoull(rows.text(0, 1)), std::stoull(rows.text(0, 2))};
}

void Catalog::enter_cluster(const ClusterIdentity &identity)
{
	run(kClusterViews + view_check_script() +
		fmt::format("INSERT INTO qdrant_storage.settings VALUES ('cluster',"
					" jsonb_build_object('id', {}, 'peer', {}, 'revision', {}))",
					quote_literal(identity.cluster_id), identity.peer, identity.revision));
}

void Catalog::enter_successor(const std::string &cluster_id)
{
	run("UPDATE qdrant_storage.settings SET value['id'] = to_jsonb(" + quote_literal(cluster_id) +
		"::text) WHERE name = 'cluster'");
}

uint64_t Catalog::load_mark()
{
	const postgres::Result rows = read("SELECT value::text FROM qdrant_storage.settings WHERE name = 'mark'");
	*mark_ = rows.rows() == 0 ? 0 : std::stoull(rows.text(0, 0));
	return *mark_;
}

/* A crash must not take back a mark that the cluster knows. */
void Catalog::save_mark(uint64_t mark)
{
	run(fmt::format(
		"SELECT set_config('synchronous_commit', 'local', true) WHERE current_setting('synchronous_commit') = 'off';"
		" INSERT INTO qdrant_storage.settings VALUES ('mark', '{}')"
		" ON CONFLICT (name) DO UPDATE SET value = excluded.value",
		mark));
	*mark_ = mark;
}

void Catalog::watch_timeline(std::function<void()> on_change)
{
	const auto check = [pool = pool_.get(), id = node_id_, mark = mark_, on_change = std::move(on_change),
						turn = std::make_shared<std::timed_mutex>()](postgres::Connection &connection) {
		require_ownership(connection, id);
		if (!may_lack_commits(connection, *mark))
			return;
		const std::unique_lock lock(*turn, kWaitForFailover);
		if (!lock.owns_lock())
			throw model::Error(model::ErrorKind::kUnavailable,
							   "PostgreSQL has failed over, and this peer has not told the cluster yet");
		if (!may_lack_commits(connection, *mark))
			return;
		pool->note_failover();
		pool->updates().note_failover();
		on_change();
		connection.command(
			fmt::format("UPDATE qdrant_storage.settings SET value = {} WHERE name = 'timeline';"
						" UPDATE qdrant_storage.settings SET value = greatest(value, '{}') WHERE name = 'mark'",
						kTimeline, mark->load()));
	};
	run(fmt::format("INSERT INTO qdrant_storage.settings VALUES ('timeline', {}) ON CONFLICT DO NOTHING", kTimeline));
	pool_->check_sessions(check);
	pool_->run(model::kNoDeadline, [&](postgres::Connection &connection) {
		check(connection);
		return true;
	});
}

/* A view depends on others through its rule, and before PostgreSQL 16 also on itself. */
std::optional<std::string> Catalog::dependent_object(const std::string &name)
{
	const postgres::Result rows = read(R"(
		SELECT coalesce('view ' || r.ev_class::regclass, pg_describe_object(d.classid, d.objid, d.objsubid))
		FROM pg_class v JOIN pg_depend d ON d.deptype = 'n'
				AND (d.refclassid, d.refobjid) IN (('pg_class'::regclass, v.oid), ('pg_type'::regclass, v.reltype))
			LEFT JOIN pg_rewrite r ON d.classid = 'pg_rewrite'::regclass AND r.oid = d.objid
		WHERE v.relnamespace IN ('qdrant'::regnamespace, to_regnamespace('qdrant_local'), to_regnamespace('qdrant_remote'))
			AND NOT EXISTS (SELECT FROM pg_class own
				WHERE (own.oid, own.relnamespace, own.relname) = (r.ev_class, 'qdrant'::regnamespace, v.relname))
			AND r.ev_class IS DISTINCT FROM v.oid AND v.relname = )" +
									   quote_literal(postgres::bounded_name(name)));
	return rows.rows() == 0 ? std::nullopt : std::optional(rows.text(0, 0));
}

void Catalog::save_peers(const model::ClusterState &state)
{
	std::string sql = "DELETE FROM qdrant_storage.peers;\n";
	const char *lead = "INSERT INTO qdrant_storage.peers VALUES";
	for (const auto &[id, peer] : state.peers)
		sql += fmt::format("{} ({}, {}, '{}', {})", std::exchange(lead, ","), id, quote_literal(peer.uri),
						   membership_of(peer), quote_literal(peer.version));
	if (sql != saved_peers_ || !raise_revision(saved_revision_, state.revision))
		run(sql + fmt::format("; UPDATE qdrant_storage.settings SET value['revision'] = '{}' WHERE name = 'cluster'",
							  state.revision));
	saved_peers_ = std::move(sql);
	saved_revision_ = state.revision;
}

/* ---- frequent changes ---- */

std::string Catalog::is_owner_sql(postgres::Parameters *parameters) const
{
	return "EXISTS (SELECT FROM qdrant_storage.owner WHERE node_id = " + parameters->add_text(node_id_) + ")";
}

/* They need no token of run_once(). Each names the revision that it follows, so a late one does nothing. */
bool Catalog::run_repeatable(std::vector<postgres::Statement> statements)
{
	statements.insert(statements.begin(), postgres::Statement{.sql = kRepeatableSettings});
	return pool_->run(model::kNoDeadline, [&](postgres::Connection &connection) {
		return connection.execute_all(statements, model::kNoDeadline).rows() > 0;
	});
}

bool Catalog::raise_revision(model::Revision from, model::Revision to)
{
	postgres::Statement update;
	postgres::Parameters &values = update.parameters;
	update.sql =
		fmt::format("UPDATE qdrant_storage.settings SET value['revision'] = to_jsonb({}) WHERE name = 'cluster'"
					" AND value -> 'revision' = to_jsonb({}) AND {} RETURNING 1",
					values.add_integer(static_cast<int64_t>(to)), values.add_integer(static_cast<int64_t>(from)),
					is_owner_sql(&values));
	return run_repeatable({update});
}

bool Catalog::alter_replicas(const StoredCollection &before, const StoredCollection &after, model::PeerId self)
{
	if (!alters_only_replicas(before, after))
		return false;
	std::vector<postgres::Statement> statements;
	const auto is_shown = [self](const auto &shard) { return is_shown_by_view(shard.second, self); };
	if (!std::ranges::equal(before.placement, after.placement, {}, is_shown, is_shown))
		if (const std::string replan = replan_script(after); !replan.empty())
			statements.push_back({.sql = replan});

	using fmt::arg;
	const ChangedReplicas rows = changed_replicas(before.placement, after.placement);
	postgres::Statement &update = statements.emplace_back();
	postgres::Parameters &values = update.parameters;
	const auto add_number = [&](uint64_t number) { return values.add_integer(static_cast<int64_t>(number)); };
	update.sql = fmt::format(fmt::runtime(kAlterReplicas), arg("number", add_number(after.number)),
							 arg("before", add_number(before.revision)), arg("after", add_number(after.revision)),
							 arg("is_owner", is_owner_sql(&values)), arg("shards", values.add(rows.shards, "text")),
							 arg("replicas", values.add(rows.replicas, "text")));
	return run_repeatable(std::move(statements));
}

} /* namespace vecext::collection */
