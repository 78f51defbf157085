/*
 * subscriber.cpp: see subscriber.h.
 */
#include "source/subscriber.h"

#include <spdlog/spdlog.h>

#include <filesystem>

#include "base/files/small_file.h"
#include "postgres/sql_error.h"
#include "postgres/sql_text.h"
#include "source/table_script.h"

namespace vecext::source {

namespace {

using postgres::quote_literal;

constexpr std::chrono::seconds kSubscriberPatience{60}, kDropPatience{10};
constexpr const char *kCredentialOptions[] = {"passfile", "sslrootcert", "sslcert", "sslkey", "sslcrl"};

/* A keepalive sets latest_end_lsn, after all earlier commits were applied. A busy stream has few, but moves the origin. */
constexpr char kSubscriptionState[] = R"sql(
SELECT subenabled AND ((SELECT due IS NOT NULL FROM qdrant_storage.source) OR NOT EXISTS (SELECT FROM qdrant_storage.followed_tables
		WHERE is_published AND NOT EXISTS (SELECT FROM pg_subscription_rel
			WHERE (srsubid, srrelid) = (s.oid, to_regclass(format('%I.%I', schema_name, table_name)))))),
	received IS NOT NULL, subconninfo, (SELECT apply_error_count FROM pg_stat_subscription_stats WHERE subid = s.oid),
	greatest(latest, (SELECT remote_lsn FROM pg_replication_origin_status WHERE external_id = 'pg_' || s.oid), '0/0') - '0/0'
FROM pg_subscription s, LATERAL (SELECT max(received_lsn), max(latest_end_lsn) FROM pg_stat_subscription WHERE subid = s.oid)
	worker (received, latest)
WHERE subname = 'vecext_source' AND subdbid = (SELECT oid FROM pg_database WHERE datname = current_database()))sql";

/* A replica's session skips the triggers of foreign keys. Enabling them would run other roles' triggers as a superuser,
 * and would let the deletions of a resync take local rows with them. */
constexpr char kSkippedForeignKey[] = R"sql(
WITH followed AS (SELECT to_regclass(format('%I.%I', schema_name, table_name))::oid FROM qdrant_storage.followed_tables WHERE is_published)
SELECT coalesce(min(format('the foreign key %I of %s ignores the source''s changes, so a dump may not restore. Drop it, and use a'
	' trigger with ENABLE ALWAYS on %s.', conname, conrelid::regclass, confrelid::regclass)), '')
FROM pg_trigger JOIN pg_constraint k ON (k.oid, confrelid) = (tgconstraint, tgrelid)
WHERE tgrelid IN (TABLE followed) AND conrelid NOT IN (TABLE followed) AND conparentid = 0 AND tgenabled = 'O')sql";

constexpr char kSubscribedDatabases[] = R"sql(
SELECT datname FROM pg_subscription JOIN pg_database d ON d.oid = subdbid WHERE subname = 'vecext_source')sql";

/* Without its slot's name, this needs no source and can run in a transaction. */
constexpr char kDropSubscription[] = R"sql(
ALTER SUBSCRIPTION vecext_source DISABLE; ALTER SUBSCRIPTION vecext_source SET (slot_name = NONE); DROP SUBSCRIPTION vecext_source;)sql";

std::string credential_path(const postgres::DataDirectory &files, const char *option)
{
	return files.base() + "/source." + option;
}

std::string passfile_line(const std::string &password)
{
	std::string line = "*:*:*:*:";
	for (const char c : password)
		line += c == ':' || c == '\\' ? std::string{'\\', c} : std::string{c};
	return line + "\n";
}

std::string level_assignment(std::chrono::duration<double> age)
{
	return fmt::format("level_at = clock_timestamp() - interval '{:.6f} s'", age.count());
}

std::string problem_assignment(const std::string &problem)
{
	return fmt::format("problem = nullif({}, '')", quote_literal(problem));
}

} /* namespace */

std::unique_ptr<postgres::Connection> connect_as_replica(const std::string &conninfo, const std::atomic<bool> *ending)
{
	auto connection = std::make_unique<postgres::Connection>(
		conninfo, std::chrono::steady_clock::now() + kSubscriberPatience, ending, postgres::Session::kPlain);
	connection->configure_for_long_work("vecextd source");
	connection->configure(
		{{"session_replication_role", "replica"}, {"default_transaction_isolation", "read committed"}});
	return connection;
}

std::string store_credentials(postgres::ConnectionOptions options, const postgres::DataDirectory &files)
{
	const auto password = options.extract("password");
	for (const char *option : kCredentialOptions) {
		const bool is_password = password && std::string_view(option) == "passfile";
		std::error_code absent;
		if (!is_password && !(options.contains(option) && std::filesystem::is_regular_file(options[option], absent)))
			continue;
		const std::string path = credential_path(files, option);
		files.write_owned(path, is_password ? passfile_line(password.mapped()) : files::read_file(options[option]));
		options[option] = files.for_server(path);
	}
	return postgres::to_conninfo(options);
}

void remove_credentials(const postgres::DataDirectory &files)
{
	for (const char *option : kCredentialOptions)
		std::filesystem::remove(credential_path(files, option));
}

std::string trial_script(const std::string &conninfo, const std::string &publication)
{
	return fmt::format("BEGIN; CREATE SUBSCRIPTION vecext_source_trial CONNECTION {} PUBLICATION {}"
					   " WITH (create_slot = false, copy_data = false); ROLLBACK",
					   quote_literal(conninfo), postgres::quote_identifier(publication));
}

/* The binary format would stop at a change from integer to bigint. */
std::string subscribe_script(const std::string &conninfo, const std::string &publication, const std::string &slot,
							 std::chrono::duration<double> age)
{
	return fmt::format("CREATE SUBSCRIPTION vecext_source CONNECTION {} PUBLICATION {} WITH (slot_name = {},"
					   " create_slot = false, copy_data = false, binary = false, streaming = false);"
					   " UPDATE qdrant_storage.source SET due = NULL, problem = NULL, is_copying = false, {}",
					   quote_literal(conninfo), postgres::quote_identifier(publication), quote_literal(slot),
					   level_assignment(age));
}

void forget_source(postgres::Pool &pool)
{
	pool.run(model::kNoDeadline, [](postgres::Connection &connection) {
		if (connection.command("SELECT FROM qdrant_storage.source").rows() == 0)
			return;
		connection.command("SELECT qdrant_storage.release_source_tables(true);"
						   " DELETE FROM qdrant_storage.followed_tables; DELETE FROM qdrant_storage.source");
		spdlog::warn("this database was a search replica. Its tables are now ordinary ones, and follow no source");
	});
}

Subscriber::Subscriber(const std::string &conninfo, const std::atomic<bool> *ending)
	: conninfo_(conninfo), connection_(connect_as_replica(conninfo, ending))
{
}

postgres::Result Subscriber::run(const std::string &sql)
{
	return connection_->command(sql, std::chrono::steady_clock::now() + kSubscriberPatience);
}

void Subscriber::update(const std::string &assignments)
{
	run("UPDATE qdrant_storage.source SET " + assignments);
}

bool Subscriber::set_up(const config::SourceSettings &settings)
{
	if (settings.url.empty())
		return run("SELECT FROM qdrant_storage.source").rows() > 0;
	const auto fresh_for = 2 * settings.poll_interval + std::chrono::seconds(1);
	run(table_script() +
		fmt::format(
			"INSERT INTO qdrant_storage.source (fresh_for, max_lag) VALUES (least('{0} ms', interval '{1} s'), '{1} s')"
			" ON CONFLICT (is_only) DO UPDATE"
			" SET (fresh_for, max_lag, is_copying) = (excluded.fresh_for, excluded.max_lag, false)",
			fresh_for.count(), settings.max_lag.count()));
	return true;
}

Orders Subscriber::orders()
{
	const postgres::Result row =
		run("SELECT slot, request, asked, is_awaited, has_left, problem IS NOT NULL FROM qdrant_storage.source");
	if (row.rows() == 0)
		throw model::internal("qdrant_storage.source has lost its row. Restart vecextd.");
	return {row.text(0, 0),        row.text(0, 1),        std::stoll(row.text(0, 2)),
			row.text(0, 3) == "t", row.text(0, 4) == "t", row.text(0, 5) == "t"};
}

void Subscriber::begin_look()
{
	update("is_awaited = false WHERE is_awaited");
}

void Subscriber::end_look(const Orders &served, const std::string &problem)
{
	update(fmt::format("{}, is_copying = false, served = {}, request = CASE WHEN asked > {} THEN request END",
					   problem_assignment(problem), served.number, served.number));
}

SubscriptionState Subscriber::subscription()
{
	const postgres::Result row = run(kSubscriptionState);
	if (row.rows() == 0)
		return {};
	return {true,           row.text(0, 0) == "t",       row.text(0, 1) == "t",
			row.text(0, 2), std::stoull(row.text(0, 3)), std::stoull(row.text(0, 4))};
}

void Subscriber::set_conninfo(const std::string &conninfo)
{
	run("ALTER SUBSCRIPTION vecext_source CONNECTION " + quote_literal(conninfo));
}

void Subscriber::require_resync(const std::string &reason)
{
	update(fmt::format("due = coalesce(due, {}), has_left = false", quote_literal(reason)));
}

/* A restore renames the former database, whose subscription would keep the slot. */
void Subscriber::unsubscribe(const std::string &reason)
{
	require_resync(reason);
	const postgres::Result homes = run(kSubscribedDatabases);
	for (int row = 0; row < homes.rows(); row++)
		connect_as_replica(conninfo_ + " dbname=" + postgres::quote_option(homes.text(row, 0)), nullptr)
			->command(kDropSubscription, std::chrono::steady_clock::now() + kDropPatience);
}

bool Subscriber::try_to_drop_with_slot()
{
	try {
		connection_->command("DROP SUBSCRIPTION vecext_source", std::chrono::steady_clock::now() + kDropPatience);
		return true;
	} catch (const postgres::SqlError &error) {
		spdlog::debug("the subscription cannot drop its slot: {}", error.what());
		return false;
	}
}

void Subscriber::leave()
{
	unsubscribe("this node had left its source");
	run("SELECT qdrant_storage.release_source_tables(true);"
		" UPDATE qdrant_storage.source SET has_left = true, retained_bytes = NULL");
}

Migration Subscriber::follow(const Publication &publication)
{
	const postgres::Result row =
		run("SELECT * FROM qdrant_storage.follow_source(" + quote_literal(publication.description) + ")");
	if (!row.is_null(0, 2))
		spdlog::warn("the source does not publish these generated columns: {}", row.text(0, 2));
	return {row.text(0, 0), row.text(0, 1) == "t"};
}

std::string Subscriber::local_fault()
{
	return run(kSkippedForeignKey).text(0, 0);
}

void Subscriber::note_copying(const std::string &problem)
{
	update("is_copying = true, " + problem_assignment(problem));
}

SlotState Subscriber::last_seen()
{
	const postgres::Result row = run("SELECT seen_position, seen_start FROM qdrant_storage.source");
	SlotState state;
	if (row.rows() > 0) {
		state.position = std::stoull(row.text(0, 0));
		state.started = row.text(0, 1);
	}
	return state;
}

void Subscriber::note_seen(const SlotState &state)
{
	update(fmt::format("seen_position = {}, seen_start = {}, retained_bytes = {}", state.position,
					   quote_literal(state.started),
					   state.retained_bytes ? std::to_string(*state.retained_bytes) : "NULL"));
}

void Subscriber::note_applied()
{
	update("seen_position = remote_lsn - '0/0' FROM pg_subscription s JOIN pg_replication_origin_status"
		   " ON external_id = 'pg_' || s.oid WHERE subname = 'vecext_source' AND remote_lsn - '0/0' > seen_position");
}

void Subscriber::note_level(std::chrono::duration<double> age)
{
	update(level_assignment(age));
}

} /* namespace vecext::source */
