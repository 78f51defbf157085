/*
 * upgrade.cpp: see upgrade.h.
 */
#include "postgres/upgrade/upgrade.h"

#include <spdlog/spdlog.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "base/process/named_user.h"
#include "postgres/disk_reserve.h"
#include "postgres/upgrade/carry_over.h"
#include "postgres/upgrade/workspace.h"

namespace vecext::postgres {

namespace {

namespace fs = std::filesystem;

constexpr uint64_t kNewServerBytes = 96 << 20; /* its catalogs and its log */
constexpr size_t kMostFindingBytes = 4000;

/* PGHOST and its kin are meant for other servers. A role's or database's limits are meant for applications. */
void reset_client_environment()
{
	std::vector<std::string> names;
	for (char **entry = environ; *entry; entry++)
		if (const std::string_view text = *entry; text.starts_with("PG"))
			names.emplace_back(text.substr(0, text.find('=')));
	for (const std::string &name : names)
		unsetenv(name.c_str());
	setenv("PGOPTIONS",
		   "-c statement_timeout=0 -c lock_timeout=0 -c idle_session_timeout=0"
		   " -c default_transaction_read_only=off -c search_path=pg_catalog",
		   1);
}

/* pg_upgrade only names the files that hold its reasons, and those are removed with the workspace. */
std::string findings_in(const std::string &folder)
{
	std::string findings;
	std::error_code absent;
	for (const fs::directory_entry &entry : fs::recursive_directory_iterator(folder, absent)) {
		const fs::path kind = entry.path().extension();
		std::ifstream file(entry.path());
		for (std::string line; (kind == ".txt" || kind == ".log") && std::getline(file, line);)
			for (const char *sign : {"ERROR:", "FATAL:", "PANIC:", "error:", "unrecognized"})
				if (kind == ".txt" || line.find(sign) != std::string::npos) {
					findings.append(entry.path().filename()).append(": ").append(line).append("\n");
					break;
				}
	}
	findings.resize(std::min(findings.size(), kMostFindingBytes));
	/* 15.20 writes this option of columns, and 18.6 does not know it yet. */
	if (findings.find("unrecognized parameter \"pg_attver\"") != std::string::npos)
		findings +=
			"The old PostgreSQL has a fix that the new one lacks. Update the new one to its latest minor release.";
	return findings;
}

bool is_plain_subfolder(const std::string &folder, const std::string &parent)
{
	struct stat inner {
	}, outer{};
	return lstat(folder.c_str(), &inner) == 0 && stat(parent.c_str(), &outer) == 0 && S_ISDIR(inner.st_mode) &&
		   inner.st_dev == outer.st_dev;
}

class Upgrade {
public:
	Upgrade(EmbeddedServer::Options server, Installation from, Installation to)
		: server_(std::move(server)), workspace_(server_.directory), from_(std::move(from)), to_(std::move(to))
	{
	}

	void run() const
	{
		check_paths();
		check_room();
		reset_client_environment();
		workspace_.mark_children();
		try {
			const CarryOver carried = read_old_server();
			make_new_files(carried);
			try_new_server(carried);
		} catch (const std::exception &error) {
			workspace_.settle();
			throw std::runtime_error(fmt::format("{}\nThe upgrade has failed. The database stays with PostgreSQL {}.",
												 error.what(), from_.version));
		}
		workspace_.commit(from_.version);
	}

private:
	void check_paths() const
	{
		const std::string data = workspace_.data();
		for (const std::string &path : {data, from_.bin_dir, to_.bin_dir})
			if (const size_t at = path.find_first_of("\"'`$\\\n"); at != std::string::npos)
				throw std::runtime_error(
					fmt::format("pg_upgrade would pass the {} in {} to a shell. Rename the folder for the upgrade",
								path[at], path));
		/* pg_upgrade needs the real paths. This throws, with the cure, if its user cannot enter them. */
		const auto user = process::unprivileged_user(server_.user, "PostgreSQL");
		process::run({{from_.bin_dir + "/postgres", "--version"}, workspace_.base(), user});
		if (const std::string kept = workspace_.kept(from_.version); fs::exists(fs::symlink_status(kept)))
			throw std::runtime_error(kept + " exists, but the old files need that name. Move it away");
		if (!is_plain_subfolder(data, workspace_.base()))
			throw std::runtime_error(data + " is a link or a mount point, so it cannot be replaced. Link or mount " +
									 workspace_.base() + " instead");
		for (const char *file : {"/standby.signal", "/recovery.signal"})
			if (fs::exists(data + file))
				throw std::runtime_error(data + file + " exists. Finish the recovery before the upgrade");
		if (fs::is_symlink(data + "/pg_wal"))
			spdlog::warn("{}/pg_wal is a link, but will be a plain folder after the upgrade", data);
	}

	void check_room() const
	{
		const DiskSpace disk = DiskSpace::at(workspace_.base());
		const uint64_t needed = WalFiles(workspace_.data()).table_bytes() + kNewServerBytes + disk.headroom();
		if (disk.total > 0 && disk.free < needed)
			throw std::runtime_error(
				fmt::format("the upgrade copies the database and needs {} MB in {}, but {} MB are free", needed >> 20,
							workspace_.base(), disk.free >> 20));
	}

	EmbeddedServer::Options server_in(const std::string &directory, const Installation &installation) const
	{
		EmbeddedServer::Options options = server_;
		options.directory = directory;
		options.bin_dir = installation.bin_dir;
		return options;
	}

	/* This also recovers from a crash, and ends with the clean shutdown that pg_upgrade needs. */
	CarryOver read_old_server() const
	{
		spdlog::info("step 1 of 4: reading the settings with PostgreSQL {} in {}", from_.version, from_.bin_dir);
		EmbeddedServer server(server_in(workspace_.base(), from_));
		return CarryOver(server.start());
	}

	void make_new_files(const CarryOver &carried) const
	{
		spdlog::info("step 2 of 4: creating a database with PostgreSQL {} in {}", to_.version, to_.bin_dir);
		const DataDirectory target(workspace_.path(), to_, process::unprivileged_user(server_.user, "PostgreSQL"),
								   kDefaultPort, carried.format());
		carried.write_configuration(target, to_);
		ServerSettings settings = server_.settings;
		settings.max_wal_mb = WalFiles(target.data()).fitting_megabytes();
		target.write_settings(settings);
		run_pg_upgrade(target);
	}

	void run_pg_upgrade(const DataDirectory &target) const
	{
		spdlog::info("step 3 of 4: copying {} MB with pg_upgrade", WalFiles(workspace_.data()).table_bytes() >> 20);
		const std::string port = std::to_string(kDefaultPort);
		/* Background workers must not touch half-moved indexes. The new server's first log files have names that
		 * the archive already holds. */
		const process::Outcome outcome = process::run_with_user_name(
			{{to_.bin_dir + "/pg_upgrade", "--username=postgres", "--old-bindir=" + from_.bin_dir,
			  "--new-bindir=" + to_.bin_dir, "--old-datadir=" + workspace_.data(), "--new-datadir=" + target.data(),
			  "--socketdir=" + target.socket(), "--old-port=" + port, "--new-port=" + port,
			  "--old-options=-c max_worker_processes=0", "--new-options=-c max_worker_processes=0 -c archive_mode=off"},
			 workspace_.path(),
			 target.user(),
			 SIGKILL});
		if (outcome.status != 0)
			throw std::runtime_error("pg_upgrade ended with " + process::describe_status(outcome.status) + ":\n" +
									 outcome.output + findings_in(target.data() + "/pg_upgrade_output.d"));
	}

	void try_new_server(const CarryOver &carried) const
	{
		spdlog::info("step 4 of 4: trying the new database");
		EmbeddedServer server(server_in(workspace_.path(), to_));
		carried.complete(server.start());
	}

	const EmbeddedServer::Options server_;
	const UpgradeWorkspace workspace_;
	const Installation from_, to_;
};

void log_way_back(const UpgradeWorkspace &workspace, const std::string &current)
{
	for (int version = std::stoi(current) - 1; version > 0; version--)
		if (const std::string kept = workspace.kept(std::to_string(version)); fs::exists(kept)) {
			spdlog::info("when all works, delete the old files: rm -r {}", process::shell_word(kept));
			spdlog::info(
				"to go back and lose all later writes, stop vecextd and run: cd {} && mv -T data data.{} && mv "
				"-T data.{} data",
				process::shell_word(workspace.base()), current, version);
			return;
		}
}

} /* namespace */

void upgrade_server(EmbeddedServer::Options server, const std::string &old_bin_dir)
{
	const UpgradeWorkspace workspace(server.directory);
	workspace.settle();
	const std::string version = DataDirectory::version_in(server.directory);
	if (version.empty() || version.size() > 3 || version.find_first_not_of("0123456789") != std::string::npos)
		throw std::runtime_error(workspace.data() + "/PG_VERSION is missing or damaged");
	const Installation target = find_upgrade_target(server.bin_dir, version);
	if (target.version == version) {
		spdlog::info("nothing to upgrade: the database has PostgreSQL {}, and {}", version,
					 server.bin_dir.empty() ? "no newer one is installed" : "postgres.bin_dir names that version");
	} else {
		server.tcp = {};
		Upgrade(std::move(server), find_upgrade_source(old_bin_dir, version), target).run();
		spdlog::info("the database was upgraded from PostgreSQL {} to {}", version, target.version);
	}
	log_way_back(workspace, target.version);
}

} /* namespace vecext::postgres */
