/*
 * workspace.cpp: see workspace.h.
 */
#include "postgres/upgrade/workspace.h"

#include <spdlog/spdlog.h>
#include <sys/stat.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "base/files/descriptor.h"
#include "base/files/small_file.h"
#include "base/scheduling/retries.h"

namespace vecext::postgres {

namespace {

namespace fs = std::filesystem;

constexpr char kMarkVariable[] = "VECEXTD_UPGRADE_OF";
constexpr std::chrono::seconds kMarkedProcessTime{60};

bool has_record(const fs::path &path, char separator, const std::string &wanted)
{
	std::ifstream file(path);
	for (std::string record; std::getline(file, record, separator);)
		if (record == wanted)
			return true;
	return false;
}

/* A path alone may also be that of another container's storage. */
std::string mark_of(const std::string &folder)
{
	struct stat found {};
	files::checked(stat(folder.c_str(), &found), "examine", folder);
	return fmt::format("{}:{}", found.st_dev, found.st_ino);
}

/* Returns one of them, or 0. After SIGQUIT, a postmaster ends its children and waits for them. */
pid_t signal_marked(const std::string &mark)
{
	pid_t found = 0;
	for (const fs::directory_entry &entry : fs::directory_iterator("/proc")) {
		const auto pid = static_cast<pid_t>(strtol(entry.path().filename().c_str(), nullptr, 10));
		if (pid > 0 && pid != getpid() && has_record(entry.path() / "environ", '\0', mark)) {
			kill(pid, has_record(entry.path() / "comm", '\n', "postgres") ? SIGQUIT : SIGKILL);
			found = pid;
		}
	}
	return found;
}

void rename_durably(const std::string &from, const std::string &to)
{
	fs::rename(from, to);
	files::sync_parent(to);
}

/* Each major version has its own folder in a tablespace. pg_upgrade refuses one that exists. */
void remove_tablespace_folders(const std::string &data, const std::string &live_data)
{
	std::string version;
	if (!(std::ifstream(data + "/PG_VERSION") >> version) || has_record(live_data + "/PG_VERSION", '\n', version))
		return;
	std::error_code absent;
	for (const fs::directory_entry &link : fs::directory_iterator(data + "/pg_tblspc", absent))
		for (const fs::directory_entry &folder : fs::directory_iterator(link, absent))
			if (folder.path().filename().string().starts_with("PG_" + version + "_"))
				fs::remove_all(folder);
}

} /* namespace */

UpgradeWorkspace::UpgradeWorkspace(const std::string &directory) : base_(fs::weakly_canonical(fs::absolute(directory)))
{
}

void UpgradeWorkspace::mark_children() const
{
	setenv(kMarkVariable, mark_of(base_).c_str(), 1);
}

void UpgradeWorkspace::end_marked_processes() const
{
	const auto give_up = std::chrono::steady_clock::now() + kMarkedProcessTime;
	/* One look can miss a process that is just starting a program. */
	for (int quiet_looks = 0; quiet_looks < 2; scheduling::pause_for(std::chrono::milliseconds(50))) {
		const pid_t left = signal_marked(kMarkVariable + ("=" + mark_of(base_)));
		quiet_looks = left == 0 ? quiet_looks + 1 : 0;
		if (left != 0 && std::chrono::steady_clock::now() > give_up)
			throw std::runtime_error(fmt::format("process {} of an upgrade in {} does not end", left, base_));
	}
}

void UpgradeWorkspace::commit(const std::string &old_version) const
{
	rename_durably(path() + "/data", path() + "/checked");
	rename_durably(data(), kept(old_version));
	settle();
}

void UpgradeWorkspace::settle() const
{
	if (fs::exists(path())) {
		end_marked_processes();
		if (!fs::exists(data()) && fs::exists(path() + "/checked"))
			rename_durably(path() + "/checked", data());
		/* Half-removed files must not pass for checked ones. */
		if (fs::exists(path() + "/checked"))
			rename_durably(path() + "/checked", path() + "/data");
		if (fs::exists(path() + "/data"))
			spdlog::info("removing the files of an unfinished upgrade of PostgreSQL");
		remove_tablespace_folders(path() + "/data", data());
		fs::remove_all(path());
	}
	if (!fs::exists(data()))
		refuse_misplaced_data();
}

/* Somebody has gone only half of the way back. An empty database would hide that. */
void UpgradeWorkspace::refuse_misplaced_data() const
{
	std::error_code absent;
	for (const fs::directory_entry &entry : fs::directory_iterator(base_, absent))
		if (std::string version; std::ifstream(entry.path() / "PG_VERSION") >> version && entry.path() == kept(version))
			throw std::runtime_error(
				fmt::format("{} is missing, but {} exists. Rename the folder that you want to use to "
							"data, or move all such folders away to start empty",
							data(), kept(version)));
}

} /* namespace vecext::postgres */
