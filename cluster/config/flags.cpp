/*
 * flags.cpp: the command line, with the flags that Qdrant has.
 */
#include <CLI/CLI.hpp>

#include <iostream>

#include "config/load.h"
#include "config/version.h"

namespace vecext::config {

namespace {

void note_if_given(const CLI::App &app, const char *flag, Flags &flags)
{
	if (app.count(flag) > 0)
		flags.unsupported.emplace_back(flag);
}

/* A path may have colons, but a collection's name has none. */
std::optional<StartupSnapshots::OfCollection> snapshot_of_flag(const std::string &text)
{
	const size_t colon = text.rfind(':');
	if (colon == std::string::npos || colon == 0 || colon + 1 == text.size())
		return std::nullopt;
	return StartupSnapshots::OfCollection{text.substr(0, colon), text.substr(colon + 1)};
}

} /* namespace */

Flags parse_flags(int argc, char **argv, std::optional<int> &exit_status)
{
	Flags flags;
	std::vector<std::string> snapshots;
	bool ignored = false;
	CLI::App app{"vecextd: Qdrant's API on PostgreSQL", "vecextd"};
	app.set_version_flag("-V,--version", std::string("vecextd ") + kVersion + " (API of Qdrant " + kApiVersion + ")");
	app.add_option("--config-path", flags.config_path, "Configuration file, read after all others");
	app.add_option("--postgres-url", flags.postgres_url, "Connection string of a PostgreSQL to use instead of our own");
	app.add_flag("--disable-telemetry", ignored, "Report nothing, as this server does anyway");
	/* An empty --bootstrap, as from an unset shell variable, would found a second cluster. */
	const auto not_empty = [](const std::string &text) {
		return std::string(text.empty() ? "the address is empty" : "");
	};
	app.add_option("--uri", flags.uri,
				   "Address at which other peers reach this one, as http://host:6335 (or QDRANT_URI)")
		->check(not_empty);
	app.add_option("--bootstrap", flags.bootstrap, "Address of a peer of the cluster to join (or QDRANT_BOOTSTRAP)")
		->check(not_empty);
	app.add_flag("--reinit", flags.reinit,
				 "Once: continue a cluster that has lost its majority, or return to one with --bootstrap");
	app.add_option("--snapshot,--collection-snapshot", snapshots,
				   "PATH:NAME restores a collection from a snapshot; may be repeated")
		->check(
			[](const std::string &text) { return snapshot_of_flag(text) ? "" : "expected PATH:NAME, not " + text; });
	app.add_option("--storage-snapshot", flags.snapshots.storage,
				   "Restore all collections and aliases of a full snapshot")
		->check([](const std::string &text) { return std::string(text.empty() ? "the path is empty" : ""); });
	app.add_flag("-f,--force-snapshot", flags.snapshots.force, "Let these snapshots replace existing collections");
	app.add_flag("--health-check", flags.health_check, "Exit with 0 if the server with this configuration is ready");
	app.add_flag("--upgrade-postgres", flags.upgrade_postgres,
				 "Move the embedded database to a newer PostgreSQL, and exit")
		->excludes("--health-check", "--reinit", "--snapshot", "--storage-snapshot");
	app.add_option("--old-bin-dir", flags.old_bin_dir, "Programs of the PostgreSQL that made the data")
		->needs("--upgrade-postgres");
	app.add_flag("--stacktrace", ignored, "Show the stacks of a running server");
	try {
		app.parse(argc, argv);
	} catch (const CLI::ParseError &error) {
		/* 2 for a wrong command line, as Qdrant has it. */
		exit_status = app.exit(error) == 0 ? 0 : 2;
	}
	for (const std::string &text : snapshots)
		if (const auto snapshot = snapshot_of_flag(text))
			flags.snapshots.collections.push_back(*snapshot);
	note_if_given(app, "--stacktrace", flags);
	return flags;
}

} /* namespace vecext::config */
