/*
 * carry_over.cpp: see carry_over.h.
 */
#include "postgres/upgrade/carry_over.h"

#include <spdlog/spdlog.h>

#include "base/files/small_file.h"
#include "postgres/connection.h"
#include "postgres/sql_text.h"

namespace vecext::postgres {

namespace {

constexpr char kFormatQuery[] = R"sql(
SELECT bytes_per_wal_segment >> 20, current_setting('data_checksums'), current_setting('data_directory')
FROM pg_control_init())sql";

constexpr char kFileSettings[] = R"sql(
SELECT sourcefile, name, setting FROM pg_file_settings WHERE lower(name) <> 'data_directory' ORDER BY seqno)sql";

/* pg_upgrade forgets the versions of the system's collations, so the new server would not even warn. */
constexpr char kIndexCollations[] = R"sql(
WITH used (index, id) AS (
	SELECT indexrelid, unnest(indcollation) FROM pg_index
	UNION SELECT objid, refobjid FROM pg_depend WHERE (classid, refclassid) = ('pg_class'::regclass, 'pg_collation'::regclass))
SELECT format('%s.%I', relnamespace::regnamespace, relname),
	string_agg(CASE collprovider WHEN 'd' THEN {} ELSE {} END, ' ' ORDER BY collname)
FROM used JOIN pg_class i ON i.oid = index JOIN pg_collation c ON c.oid = id, pg_database d
WHERE relkind = 'i' AND relpersistence <> 't' AND datname = current_database()
	AND index IN (SELECT indexrelid FROM pg_index WHERE indisvalid)
GROUP BY 1)sql";

constexpr char kCollationRefreshes[] = R"sql(
SELECT format('ALTER COLLATION %s REFRESH VERSION', oid::regcollation) FROM pg_collation
WHERE CASE WHEN collnamespace <> 'pg_catalog'::regnamespace THEN collversion <> pg_collation_actual_version(oid) END
UNION ALL SELECT format('ALTER DATABASE %I REFRESH COLLATION VERSION', datname) FROM pg_database
WHERE datname = current_database() AND datcollversion <> pg_database_collation_actual_version(oid))sql";

/* A peer takes another timeline than its catalog's for a restored backup (Catalog::watch_timeline).
 * pg_upgrade returns to timeline 1, which must neither raise that alarm nor hide it. */
constexpr char kCurrentTimeline[] = "to_jsonb(left(pg_walfile_name(pg_current_wal_lsn()), 8))";

std::vector<std::string> first_column(const Result &result)
{
	std::vector<std::string> values(result.rows());
	for (int row = 0; row < result.rows(); row++)
		values[row] = result.text(row, 0);
	return values;
}

std::map<std::string, std::string> index_collations(Connection &database, const char *of_default, const char *of_others)
{
	const Result rows = database.command(fmt::format(kIndexCollations, of_default, of_others));
	std::map<std::string, std::string> versions;
	for (int row = 0; row < rows.rows(); row++)
		versions[rows.text(row, 0)] = rows.text(row, 1);
	return versions;
}

void follow_collations(Connection &database, const std::map<std::string, std::string> &before)
{
	for (const auto &index : index_collations(database, "pg_database_collation_actual_version(d.oid)",
											  "pg_collation_actual_version(c.oid)"))
		if (before.contains(index.first) && before.at(index.first) != index.second) {
			spdlog::info("rebuilding the index {}, whose collation has changed", index.first);
			database.command("REINDEX INDEX " + index.first);
		}
	for (const std::string &statement : first_column(database.command(kCollationRefreshes)))
		database.command(statement);
}

std::optional<bool> is_on_known_timeline(Connection &server)
{
	if (server.command("SELECT to_regclass('qdrant_storage.settings')").is_null(0, 0))
		return std::nullopt;
	const Result rows = server.command(
		fmt::format("SELECT value = {} FROM qdrant_storage.settings WHERE name = 'timeline'", kCurrentTimeline));
	return rows.rows() == 0 ? std::nullopt : std::optional(rows.text(0, 0) == "t");
}

/* We are the superuser, and the database's owner may have put functions on the usual path. */
std::unique_ptr<Connection> connect_to_database(const std::string &conninfo, const std::string &name)
{
	auto database = std::make_unique<Connection>(conninfo + " dbname=" + quote_option(name), kNoDeadline);
	database->configure({{"search_path", kCatalogPath}});
	return database;
}

} /* namespace */

CarryOver::CarryOver(const std::string &old_conninfo)
{
	Connection server(old_conninfo, kNoDeadline);
	const Result control = server.command(kFormatQuery), settings = server.command(kFileSettings);
	format_ = {std::stoull(control.text(0, 0)), control.text(0, 1) == "on"};
	old_data_ = control.text(0, 2);
	for (int row = 0; row < settings.rows(); row++)
		settings_.push_back({settings.text(row, 0), settings.text(row, 1), settings.text(row, 2)});
	for (const std::string &name : first_column(server.command("SELECT datname FROM pg_database WHERE datallowconn")))
		collation_versions_[name] =
			index_collations(*connect_to_database(old_conninfo, name), "datcollversion", "collversion");
	is_on_known_timeline_ = is_on_known_timeline(server);
	for (const std::string &slot : first_column(server.command("SELECT slot_name FROM pg_replication_slots")))
		spdlog::warn("the replication slot {} may not survive the upgrade; check it afterwards", slot);
}

void CarryOver::write_configuration(const DataDirectory &target, const Installation &installation) const
{
	const std::string &data = target.data();
	std::string main = files::read_file(data + "/postgresql.conf") + "\n# From before the upgrade:\n", altered;
	for (const Setting &setting : settings_) {
		if (setting.file == old_data_ + "/" + kSettingsFile) {
			if (!main.ends_with(settings_include()))
				main += settings_include();
			continue;
		}
		/* Through a file, since a value may hold a password. */
		const std::string line = setting.name + " = " + quote_option(setting.value) + "\n";
		target.write_owned(data + "/postgresql.auto.conf", line);
		if (process::run({{installation.bin_dir + "/postgres", "-D", data, "-C", "port"}, data, target.user()})
				.status == 0)
			(setting.file.ends_with("/postgresql.auto.conf") ? altered : main) += line;
		else
			spdlog::warn("the setting {} of {} is left out: PostgreSQL {} refuses it", setting.name, setting.file,
						 installation.version);
	}
	target.write_owned(data + "/postgresql.conf", main);
	target.write_owned(data + "/postgresql.auto.conf", altered);
	/* The server's user copies, so that a link cannot make root read another file. */
	const process::Outcome copy =
		process::run({{"/bin/cp", "pg_hba.conf", "pg_ident.conf", data}, old_data_, target.user()});
	if (copy.status != 0)
		throw std::runtime_error(copy.output);
}

void CarryOver::complete(const std::string &new_conninfo) const
{
	for (const auto &[name, versions] : collation_versions_) {
		const std::unique_ptr<Connection> database = connect_to_database(new_conninfo, name);
		follow_collations(*database, versions);
		spdlog::info("analyzing the database {}", name);
		database->command("ANALYZE");
	}
	if (is_on_known_timeline_)
		Connection(new_conninfo, kNoDeadline)
			.command(fmt::format("UPDATE qdrant_storage.settings SET value = {} WHERE name = 'timeline'",
								 *is_on_known_timeline_ ? kCurrentTimeline : R"('"00000000"')"));
}

} /* namespace vecext::postgres */
