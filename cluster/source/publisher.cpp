/*
 * publisher.cpp: see publisher.h.
 */
#include "source/publisher.h"

#include <spdlog/spdlog.h>

#include <sstream>

#include "base/scheduling/retries.h"
#include "config/load.h"
#include "postgres/sql_error.h"
#include "postgres/sql_text.h"

namespace vecext::source {

namespace {

constexpr std::chrono::seconds kSourcePatience{10};

constexpr char kSourceWarnings[] = R"sql(
SELECT 'the source has no max_slot_wal_keep_size, so its disk fills with WAL while this node is down. Set one there.'
WHERE current_setting('max_slot_wal_keep_size') = '-1'
UNION ALL SELECT 'the source''s synchronous_standby_names has *, so its commits can wait for this node. Name the standbys there.'
WHERE strpos(current_setting('synchronous_standby_names'), '*') > 0)sql";

constexpr char kSlotState[] = R"sql(
SELECT position - '0/0', slot_name IS NOT NULL, (wal_status <> 'lost' AND database = current_database()) IS TRUE,
	CASE WHEN restart_lsn IS NOT NULL THEN greatest(position - restart_lsn, 0) END, extract(epoch FROM pg_postmaster_start_time())
FROM pg_current_wal_flush_lsn() AS wal (position) LEFT JOIN pg_replication_slots ON slot_name = {})sql";

/* A clean start replays nothing. The checkpoint of its shutdown then tells the position, until there is a newer one. */
constexpr char kPositionAtStart[] = R"sql(
SELECT coalesce(pg_last_wal_replay_lsn(), CASE WHEN checkpoint_time <= pg_postmaster_start_time() THEN checkpoint_lsn END, '0/0') - '0/0'
FROM pg_control_checkpoint())sql";

/* Whatever can change a row without a record in the stream is in the description. An oid or an xmin also tells of a
 * change that was undone between two polls. A partition's TRUNCATE is not published, so `parts` has their files,
 * and the indexes that could have been their identity. A table's `revision` is that of its row type, which has its name.
 * `labels` has what the texts of a column's values depend on. `width` counts the columns, also the dropped ones.
 * A change is logged with the key of its partition, so the subscription would not find the rows of an `unkeyed` one.
 *
 * A table that the publication does not name can leave it for a while. Another schema changes `member`, and SET LOGGED
 * rewrites the file. TRUNCATE is published, so it must be told from that. It takes consecutive oids for the table's
 * files, but a rewrite takes two for its row type in between. Other sessions can only make a TRUNCATE look like one. */
constexpr char kDescribePublication[] = R"sql(
WITH tables AS MATERIALIZED (
	SELECT c.oid, relnamespace, nspname, relname, relkind, relfilenode, reltoastrelid, relispartition, relreplident, relnatts, reltype, attnames, rowfilter,
		n.xmin::text AS schema_revision, format('%I.%I', nspname, relname) AS shown
	FROM pg_publication_tables JOIN pg_namespace n ON nspname = schemaname JOIN pg_class c ON (relnamespace, relname) = (n.oid, tablename)
	WHERE pubname = {0}),
described AS (
	SELECT shown, jsonb_build_object('origin', t.oid, 'schema', nspname, 'name', relname, 'file', relfilenode, 'key', key,
			'revision', (SELECT xmin::text FROM pg_type WHERE oid = reltype), 'schema_revision', schema_revision,
			'filter', rowfilter, 'columns', columns, 'width', relnatts, 'generated', generated, 'unkeyed', unkeyed,
			'query', format('SELECT %s FROM %s%s WHERE %s', list, CASE relkind WHEN 'r' THEN 'ONLY ' END, shown, coalesce(rowfilter, 'true')),
			'member', ARRAY(SELECT r.oid::text FROM pg_publication_rel r WHERE (prpubid, prrelid) = (p.oid, t.oid)
				UNION ALL SELECT concat_ws(' ', s.oid, d.xmin) FROM pg_publication_namespace s, pg_depend d
				WHERE (pnpubid, pnnspid, classid, objid, refobjid) = (p.oid, relnamespace, 'pg_class'::regclass, t.oid, relnamespace)),
			'may_have_gap', NOT is_named AND NOT EXISTS (SELECT FROM pg_class o WHERE o.relfilenode::bigint - t.relfilenode::bigint IN (1, 2)
				AND o.oid = ANY (t.reltoastrelid || ARRAY(SELECT indexrelid FROM pg_index WHERE indrelid = t.oid))),
			'parts', CASE WHEN relkind = 'p' THEN part_files END) AS json,
		CASE WHEN relispartition AND NOT pubviaroot AND NOT is_named
				THEN format('%s is a partition. Run ALTER PUBLICATION %I SET (publish_via_partition_root = true) on the source.', shown, pubname)
			WHEN key IS NULL THEN format('%s has no primary key among its published columns. Add one on the source, or take the table'
				' out of the publication.', shown)
			WHEN unlogged IS NOT NULL THEN format('the changes of %s are not published. Run ALTER TABLE %1$s SET LOGGED on the source.', unlogged)
			WHEN unkeyed IS NOT NULL THEN format('the replica identity of %s lacks a column of the key of %s. Run ALTER TABLE %1$s'
				' REPLICA IDENTITY FULL on the source, or give both the same identity.', unkeyed, shown)
			WHEN rowfilter IS NOT NULL AND partly_logged IS NOT NULL AND has_long_values THEN format('a row that enters the filter of %s would lose'
				' its long values. Drop the filter, or publish all columns and run ALTER TABLE %s REPLICA IDENTITY FULL on the source.', shown, partly_logged)
			WHEN NOT has_schema_privilege(relnamespace, 'USAGE')
				THEN format('%I may not use the schema %I. Run GRANT USAGE ON SCHEMA %2$I TO %1$I on the source.', current_user, nspname)
			WHEN NOT may_select THEN format('%I may not read %s. Run GRANT SELECT ON %2$s TO %1$I on the source.', current_user, shown)
			WHEN row_security_active(t.oid)
				THEN format('a policy hides rows of %s from %I. Run ALTER ROLE %2$I BYPASSRLS on the source.', shown, current_user) END AS fault
	FROM pg_publication p, tables t,
		LATERAL (SELECT EXISTS (SELECT FROM pg_publication_rel WHERE (prpubid, prrelid) = (p.oid, t.oid))) member (is_named),
		LATERAL (WITH RECURSIVE parts (oid, revision) AS (SELECT t.oid, ''
				UNION ALL SELECT inhrelid, i.xmin::text FROM pg_inherits i JOIN parts ON inhparent = parts.oid WHERE t.relkind = 'p')
			SELECT array_agg(oid) AS part_ids, array_agg(concat_ws(' ', oid, revision, c.relfilenode,
					ARRAY(SELECT xmin::text FROM pg_index WHERE indrelid = c.oid AND indisunique AND NOT indisprimary ORDER BY indexrelid))
					ORDER BY oid) AS part_files,
				min(oid::regclass::text) FILTER (WHERE c.relpersistence = 'u' OR c.relkind = 'f') AS unlogged,
				min(oid::regclass::text) FILTER (WHERE c.relreplident <> 'f') AS partly_logged
			FROM parts JOIN pg_class c USING (oid)) family,
		LATERAL (SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum) AS list, array_agg(attname) AS names,
				bool_and(has_column_privilege(t.oid, attnum, 'SELECT')) AS may_select, bool_or(attstorage <> 'p') AS has_long_values,
				jsonb_agg(jsonb_build_object('number', attnum, 'name', attname, 'type', typname, 'modifier', modifier,
					'is_array', is_array AND (typdelim = ',' OR typnamespace = 'pg_catalog'::regnamespace),
					'home', CASE WHEN typnamespace = 'pg_catalog'::regnamespace THEN 'pg_catalog' ELSE (SELECT extname FROM pg_depend
						JOIN pg_extension e ON e.oid = refobjid WHERE (classid, objid, deptype) = (y.tableoid, y.oid, 'e')) END,
					'labels', CASE WHEN typnamespace <> 'pg_catalog'::regnamespace THEN (WITH RECURSIVE used (id) AS (SELECT y.oid
							UNION SELECT unnest(ARRAY[typbasetype, typelem, (SELECT rngsubtype FROM pg_range WHERE id IN (rngtypid, rngmultitypid))]
								|| ARRAY(SELECT atttypid FROM pg_attribute WHERE attrelid = typrelid AND attnum > 0)) FROM used JOIN pg_type u ON u.oid = id)
						SELECT coalesce(jsonb_object_agg(part, label), '{{}}') FROM used,
							LATERAL (SELECT e.oid, concat_ws(' ', e.xmin, enumlabel) FROM pg_enum e WHERE enumtypid = id
								UNION ALL SELECT u.oid, ARRAY(SELECT attisdropped FROM pg_attribute WHERE attrelid = typrelid ORDER BY attnum)::text
								FROM pg_type u WHERE u.oid = id AND typtype = 'c') found (part, label)) END,
					'revision', a.xmin::text, 'has_default', EXISTS (SELECT FROM pg_attribute m
						WHERE m.attrelid = ANY (part_ids) AND m.attname = a.attname AND m.atthasmissing)) ORDER BY attnum) AS columns
			FROM pg_attribute a,
				LATERAL (WITH RECURSIVE chain (oid, modifier, is_array, depth) AS (SELECT atttypid, atttypmod, false, 0
						UNION ALL SELECT CASE typtype WHEN 'd' THEN typbasetype ELSE typelem END,
							CASE typtype WHEN 'd' THEN typtypmod ELSE modifier END, is_array OR typtype <> 'd', depth + 1
						FROM chain, LATERAL (SELECT * FROM pg_type WHERE oid = chain.oid LIMIT 1) d
						WHERE typtype = 'd' OR typinput = 'array_in'::regproc AND NOT is_array)
					SELECT * FROM chain ORDER BY depth DESC LIMIT 1) base JOIN pg_type y USING (oid)
			WHERE attrelid = t.oid AND attname = ANY (attnames)
				AND (attgenerated = '' OR current_setting('server_version_num')::integer >= 180000)) published,
		LATERAL (SELECT coalesce(jsonb_object_agg(attnum, attname), '{{}}') FROM pg_attribute
			WHERE attrelid = t.oid AND attgenerated <> '' AND NOT attisdropped AND attname <> ALL (names)) left_out (generated),
		LATERAL (SELECT CASE WHEN bool_and(attname = ANY (names)) THEN array_agg(attname ORDER BY place) END
			FROM pg_index, unnest(indkey::smallint[]) WITH ORDINALITY k (attnum, place) JOIN pg_attribute USING (attnum)
			WHERE indrelid = t.oid AND attrelid = t.oid AND place <= indnkeyatts
				AND CASE relreplident WHEN 'i' THEN indisreplident ELSE indisprimary END) identity (key),
		LATERAL (SELECT min(c.oid::regclass::text) FROM pg_class c JOIN pg_index ON indrelid = c.oid
			WHERE c.oid = ANY (part_ids) AND c.relkind = 'r' AND CASE c.relreplident WHEN 'i' THEN indisreplident WHEN 'd' THEN indisprimary END
				AND NOT key <@ ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = c.oid AND attnum = ANY ((indkey::smallint[])[:indnkeyatts - 1])))
			stray (unkeyed)
	WHERE pubname = {0})
SELECT jsonb_build_object('publication', concat_ws(' ', p.oid, p.xmin, pubname), 'tables', (SELECT jsonb_agg(json ORDER BY shown) FROM described),
		'timeline', left(pg_walfile_name(pg_current_wal_lsn()), 8)),
	(SELECT coalesce(min(fault), '') FROM described),
	CASE WHEN current_setting('wal_level') <> 'logical'
			THEN format('the source has wal_level = %s. Set it to logical, and restart the source.', current_setting('wal_level'))
		WHEN p.oid IS NULL THEN format('the source''s database %I has no publication %I. Run CREATE PUBLICATION %2$I FOR TABLE ... there.',
			current_database(), {0})
		WHEN NOT (pubinsert AND pubupdate AND pubdelete AND pubtruncate) THEN format('the publication leaves out some changes.'
			' Run ALTER PUBLICATION %I SET (publish = ''insert, update, delete, truncate'') on the source.', pubname)
		WHEN NOT EXISTS (SELECT FROM tables)
			THEN format('the publication has no tables. Run ALTER PUBLICATION %I ADD TABLE ... on the source.', pubname) END
FROM (SELECT) AS always LEFT JOIN pg_publication p ON pubname = {0})sql";

constexpr char kWaitsOfBackend[] = R"sql(
SELECT coalesce(bool_or({0} = ANY (blockers)), false), coalesce(min(array_to_string(blockers, ', ')) FILTER (WHERE pid = {0}), '')
FROM (SELECT pid, pg_blocking_pids(pid) AS blockers FROM pg_locks WHERE NOT granted) AS waiting)sql";

/* libpq's further lines only guess at the cause, except where it has tried several addresses. */
std::string one_line(const model::Error &error)
{
	std::string all;
	std::istringstream lines(model::bare_text(error));
	for (std::string line; std::getline(lines, line);)
		if (!line.empty() && !line.starts_with('\t'))
			all += (all.empty() ? "" : "; ") + line;
	return all;
}

/* The formats are those of a subscription, so that a copy and the stream give the same texts. */
std::unique_ptr<postgres::Connection> connect_to_source(const postgres::ConnectionOptions &options,
														const std::atomic<bool> *ending, const char *remedy)
{
	const model::Deadline deadline = std::chrono::steady_clock::now() + kSourcePatience;
	try {
		auto connection = std::make_unique<postgres::Connection>(postgres::to_conninfo(options), deadline, ending,
																 postgres::Session::kPlain);
		connection->configure(
			{{"row_security", "off"}, {"datestyle", "ISO"}, {"intervalstyle", "postgres"}, {"extra_float_digits", "3"}},
			deadline);
		return connection;
	} catch (const postgres::ConnectionLost &error) {
		throw postgres::ConnectionLost(fmt::format("cannot connect to the source: {}. {}", one_line(error), remedy));
	}
}

} /* namespace */

/* libpq's errors quote the string, and a password with @ or / ends up in the host, the port or the database. */
postgres::ConnectionOptions source_options(const config::SourceSettings &settings)
{
	postgres::ConnectionOptions options;
	try {
		options = postgres::parse_conninfo(settings.url);
	} catch (const postgres::ConnectionLost &) {
		options.clear();
	}
	const auto option = [&](const char *name) { return options.contains(name) ? options.at(name) : std::string(); };
	if (options.empty() || option("port").find_first_not_of("0123456789,") != std::string::npos ||
		option("host").find('@', 1) != std::string::npos || option("dbname").find('@') != std::string::npos)
		throw model::wrong_input("source.url must look like postgresql://USER@HOST:5432/DATABASE. Put a password with "
								 "special characters into source.password_file.");
	if (options.contains("sslpassword"))
		throw model::wrong_input("source.url cannot have sslpassword, because the subscription would store it. Use a "
								 "key without a passphrase.");
	try {
		if (!settings.password_file.empty())
			options["password"] = config::read_password_file("source.password_file", settings.password_file);
	} catch (const config::ConfigError &error) {
		throw model::wrong_input(error.what());
	}
	/* The subscription runs as another user, and so has other defaults. */
	const postgres::ConnectionOptions defaults = postgres::with_libpq_defaults(options);
	for (const char *name : {"host", "port", "user", "dbname", "password"})
		if (defaults.contains(name))
			options.emplace(name, defaults.at(name));
	options.emplace("target_session_attrs", "primary");
	options.emplace("application_name", "vecextd");
	return options;
}

Publisher::Publisher(postgres::ConnectionOptions options, const std::atomic<bool> *ending)
	: options_(std::move(options)),
	  connection_(connect_to_source(options_, ending, "Check source.url and source.password_file."))
{
	constexpr int kOldestVersion = 150000; /* it has row filters and column lists */
	const postgres::Result version =
		ask("SELECT current_setting('server_version_num'), current_setting('server_version')");
	if (std::stoi(version.text(0, 0)) < kOldestVersion)
		throw model::wrong_input("the source has PostgreSQL " + version.text(0, 1) + ". Upgrade it to 15 or later.");
	ask("SET lock_timeout = '1s'; SET idle_session_timeout = 0");
}

postgres::Result Publisher::ask(const std::string &sql)
{
	try {
		return connection_->command(sql, std::chrono::steady_clock::now() + kSourcePatience);
	} catch (const postgres::ConnectionLost &error) {
		throw postgres::ConnectionLost("the connection to the source was lost: " + one_line(error));
	}
}

std::vector<std::string> Publisher::warnings()
{
	const postgres::Result rows = ask(kSourceWarnings);
	std::vector<std::string> all(rows.rows());
	for (int row = 0; row < rows.rows(); row++)
		all[row] = rows.text(row, 0);
	return all;
}

SlotState Publisher::look_at(const std::string &slot)
{
	const postgres::Result row = ask(fmt::format(kSlotState, postgres::quote_literal(slot)));
	return {std::stoull(row.text(0, 0)), row.text(0, 4), row.text(0, 1) == "t", row.text(0, 2) == "t",
			row.is_null(0, 3) ? std::nullopt : std::optional<uint64_t>(std::stoull(row.text(0, 3)))};
}

/* A managed service may refuse these functions. */
Lsn Publisher::position_at_start()
{
	try {
		return std::stoull(ask(kPositionAtStart).text(0, 0));
	} catch (const postgres::SqlError &error) {
		spdlog::debug("the source does not tell where it has started: {}", error.what());
		return 0;
	}
}

/* The sender of a subscription that was just dropped takes a moment to end. */
void Publisher::drop_slot(const std::string &slot)
{
	constexpr char kObjectInUse[] = "55006";
	const std::string sql = "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = " +
							postgres::quote_literal(slot);
	for (scheduling::Retries retries(std::chrono::steady_clock::now() + std::chrono::seconds(3));;) {
		try {
			ask(sql);
			return;
		} catch (const postgres::SqlError &error) {
			if (error.sqlstate() != kObjectInUse)
				throw;
			if (!retries.pause())
				throw model::wrong_input(model::bare_text(error) +
										 " on the source. If that lasts, stop the other copy of this node.");
		}
	}
}

Publication Publisher::describe(const std::string &publication)
{
	const postgres::Result row = ask(fmt::format(kDescribePublication, postgres::quote_literal(publication)));
	if (!row.is_null(0, 2))
		throw model::wrong_input(row.text(0, 2));
	return {row.text(0, 0), row.text(0, 1)};
}

std::unique_ptr<postgres::Connection> Publisher::connect_for_copy(const std::atomic<bool> *ending) const
{
	postgres::ConnectionOptions options = options_;
	options["replication"] = "database";
	auto connection = connect_to_source(
		options, ending, "The role needs REPLICATION there, or rds_replication on RDS, and a free max_wal_senders.");
	connection->configure_for_long_work("vecextd resync");
	return connection;
}

Publisher::Waits Publisher::waits_of(int backend)
{
	const postgres::Result row = ask(fmt::format(kWaitsOfBackend, backend));
	return {row.text(0, 0) == "t", row.text(0, 1)};
}

} /* namespace vecext::source */
