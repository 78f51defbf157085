/*
 * data_directory.cpp: initdb and settings.
 */
#include "postgres/data_directory.h"

#include <signal.h>
#include <spdlog/spdlog.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <functional>
#include <stdexcept>
#include <thread>
#include <vector>

#include "base/files/small_file.h"
#include "base/process/bundle.h"
#include "base/process/named_user.h"
#include "base/scheduling/retries.h"
#include "postgres/disk_reserve.h"

namespace vecext::postgres {

namespace {

namespace fs = std::filesystem;

constexpr char kUnfinished[] = ".new-";
constexpr size_t kLongestSocketPath = 107;
/* A server that was told to stop at once kills what is left of it after 5 s. */
constexpr std::chrono::seconds kFormerServerTime{30};

[[noreturn]] void fail(const std::string &text)
{
	throw std::runtime_error("embedded PostgreSQL: " + text);
}

std::string first_word(const std::string &path)
{
	std::ifstream file(path);
	std::string word;
	file >> word;
	return word;
}

std::string megabytes(uint64_t count)
{
	return std::to_string(count) + "MB";
}

/* Index builds get an eighth of the memory, since there is seldom more than one at a time. */
std::map<std::string, std::string> settings_by_memory(const ServerSettings &settings)
{
	const uint64_t memory_mb = settings.memory_bytes >> 20;
	const uint64_t maintenance = settings.maintenance_work_mem_mb ? settings.maintenance_work_mem_mb
																  : std::clamp<uint64_t>(memory_mb / 8, 64, 8192);
	return {{"shared_buffers", megabytes(shared_buffer_megabytes(settings))},
			{"maintenance_work_mem", megabytes(maintenance)},
			{"effective_cache_size", megabytes(std::max<uint64_t>(memory_mb / 4 * 3, 128))}};
}

/* A small log must be recycled as fast as it is written, so its checkpoints are not spread out.
 * A large one is not recycled, because PostgreSQL never removes a segment that it keeps for the future. */
std::map<std::string, std::string> settings_by_disk(const ServerSettings &settings, const DiskSpace &disk)
{
	constexpr uint64_t kSmallWalMegabytes = 256, kUsualMinWalMegabytes = 80;
	std::map<std::string, std::string> all{{"max_wal_size", megabytes(settings.max_wal_mb)},
										   {"vecext.merge_min_free_space", megabytes(disk.headroom() >> 20)}};
	/* A vacuum first merges the pending lists of text indexes, which takes room. So they shrink with the log. */
	constexpr uint64_t kPendingKilobytesPerWalMegabyte = 8, kLeastPendingKilobytes = 64;
	const uint64_t pending = std::max(settings.max_wal_mb * kPendingKilobytesPerWalMegabyte, kLeastPendingKilobytes);
	if (settings.max_wal_mb <= kSmallWalMegabytes)
		all.insert({{"gin_pending_list_limit", std::to_string(pending) + "kB"},
					{"min_wal_size", megabytes(std::min(settings.max_wal_mb, kUsualMinWalMegabytes))},
					{"checkpoint_completion_target", "0"},
					{"checkpoint_warning", "0"}});
	else
		all["wal_recycle"] = "off";
	return all;
}

/* Searches and updates have a pool each; PostgreSQL keeps three for superusers, and
 * somebody may want to look in. */
constexpr uint64_t kOtherConnections = 10;

void check_connections(const ServerSettings &settings, const std::string &most)
{
	const uint64_t needed = 2 * uint64_t{settings.connections} + kOtherConnections;
	if (std::strtoull(most.c_str(), nullptr, 10) < needed)
		fail("postgres.settings.max_connections is " + most + ", but postgres.pool_size " +
			 std::to_string(settings.connections) + " needs " + std::to_string(needed) +
			 ": so many for searches, as many for updates, and " + std::to_string(kOtherConnections) + " others");
}

std::map<std::string, std::string> all_settings(const ServerSettings &settings, const DiskSpace &disk)
{
	const unsigned cores = std::max(std::thread::hardware_concurrency(), 1u);
	std::map<std::string, std::string> all = settings_by_memory(settings);
	all.merge(settings_by_disk(settings, disk));
	all.insert({
		{"shared_preload_libraries", "vecext"},  /* the launcher of merges */
		{"session_preload_libraries", "vecext"}, /* local reads need it, also if that list is replaced */
		{"max_connections",                      /* attached tables have two more pools */
		 std::to_string(std::max<uint64_t>(100, 4 * uint64_t{settings.connections} + 2 * kOtherConnections))},
		{"max_locks_per_transaction", "256"}, /* a collection of many shards is made in one transaction */
		{"max_worker_processes", std::to_string(8 + cores)},
		{"max_parallel_maintenance_workers", std::to_string(std::max(cores / 2, 1u))},
		{"checkpoint_timeout", "15min"},
		{"wal_init_zero", "off"}, /* a load writes its log once, not twice */
		{"random_page_cost", "1.1"},
		{"jit", "off"}, /* our statements are short */
		{"lc_messages", "C"},
		{"log_destination", "stderr"},
		{"logging_collector", "off"},
		{"log_line_prefix", ""},
		{"log_checkpoints", "off"},
		{"log_min_error_statement", "panic"}, /* statements hold whole vectors */
	});
	/* The storage may come from a system with tzdata. Debian's PostgreSQL knows only GMT without. */
	if (std::error_code error;
		!process::bundle_directory().empty() && !fs::exists("/usr/share/zoneinfo/Etc/UTC", error)) {
		spdlog::warn("the time zone is GMT, because the system has no tzdata");
		all.insert({{"timezone", "GMT"}, {"log_timezone", "GMT"}});
	}
	for (const auto &[name, value] : settings.others)
		all[name] = value;
	if (settings.kept_wal != KeptWal::kAll)
		all["wal_keep_size"] = "0";
	if (settings.kept_wal == KeptWal::kNone)
		all["max_slot_wal_keep_size"] = megabytes(settings.max_wal_mb / 2);
	check_connections(settings, all.at("max_connections"));
	return all;
}

/* Each time, since pg_upgrade takes no settings over. */
void include_settings(const std::string &path)
{
	const std::string include = settings_include();
	std::ifstream file(path);
	for (std::string line; std::getline(file, line);)
		if (line + "\n" == include)
			return;
	if (!(std::ofstream(path, std::ios::app) << '\n' << include).flush())
		fail(path + " cannot be written");
}

void remove_unfinished(const std::string &directory)
{
	std::error_code ignored;
	for (const auto &entry : fs::directory_iterator(directory, ignored))
		if (entry.path().filename().string().starts_with(std::string("data") + kUnfinished))
			fs::remove_all(entry.path(), ignored);
}

/* PostgreSQL's processes stay in their data directory. */
bool is_server_process(const fs::path &process, const std::string &data)
{
	std::error_code error;
	if (fs::read_symlink(process / "cwd", error) != fs::path(data) || error)
		return false;
	return fs::read_symlink(process / "exe", error).filename().string().starts_with("postgres");
}

std::vector<pid_t> server_processes(const std::string &data)
{
	std::vector<pid_t> found;
	std::error_code ignored;
	for (const auto &entry : fs::directory_iterator("/proc", ignored)) {
		const pid_t pid = static_cast<pid_t>(strtol(entry.path().filename().c_str(), nullptr, 10));
		if (pid > 0 && is_server_process(entry.path(), data))
			found.push_back(pid);
	}
	return found;
}

} /* namespace */

std::string settings_include()
{
	return "include_if_exists = " + quote_option(kSettingsFile) + "\n";
}

std::string quote_option(const std::string &value)
{
	std::string out = "'";
	for (const char c : value) {
		if (c == '\'' || c == '\\')
			out += '\\';
		out += c;
	}
	return out + "'";
}

/* Searches walk packed copies, and the kernel caches all pages anyway. So a new server needs few buffers.
 * They cannot grow before the next start, and then leave room to pin the indexes that exist. */
uint64_t shared_buffer_megabytes(const ServerSettings &settings)
{
	if (settings.shared_buffers_mb > 0)
		return settings.shared_buffers_mb;
	const uint64_t memory_mb = settings.memory_bytes >> 20;
	const auto wanted = std::max<uint64_t>({settings.table_bytes >> 20, memory_mb / 32, 512});
	return std::min(wanted, std::max<uint64_t>(memory_mb / 4, 64));
}

std::string DataDirectory::version_in(const std::string &directory)
{
	return first_word(directory + "/data/PG_VERSION");
}

DataDirectory::DataDirectory(const std::string &directory, const Installation &installation,
							 const std::optional<process::User> &user, uint16_t port, const DataFormat &format)
	: socket_name_("/.s.PGSQL." + std::to_string(port)), user_(user)
{
	std::error_code error;
	base_ = fs::weakly_canonical(fs::absolute(directory), error).string();
	data_ = base_ + "/data";
	socket_ = base_ + "/socket";
	make_private(base_);
	is_behind_closed_folder_ = user_ && !process::can_enter(*user_, base_);
	if (!fs::exists(data_ + "/PG_VERSION", error))
		make(installation, format);
	check_version(installation);
	mend_mode();
	/* libpq takes a comma for the end of a host, and has no way to quote it. */
	if (socket_.size() + socket_name_.size() > kLongestSocketPath || socket_.find(',') != std::string::npos)
		socket_ = "/tmp/vecext-" + std::to_string(user_ ? user_->uid : getuid()) + "-" +
				  std::to_string(std::hash<std::string>()(data_));
	make_private(socket_);
}

DataDirectory::~DataDirectory()
{
	rmdir(socket_.c_str());
}

std::string DataDirectory::for_server(const std::string &path) const
{
	return is_behind_closed_folder_ && path.starts_with(base_ + "/")
			   ? process::kPassedDirectory + path.substr(base_.size())
			   : path;
}

process::ChildSpec DataDirectory::child(std::vector<std::string> arguments, const std::string &directory) const
{
	return {.arguments = std::move(arguments),
			.directory = is_behind_closed_folder_ ? base_ : directory,
			.user = user_,
			.passes_directory = is_behind_closed_folder_};
}

void DataDirectory::make(const Installation &installation, const DataFormat &format) const
{
	remove_unfinished(base_);
	/* A name of our own: an initdb of a killed process may still be tidying up. */
	const std::string fresh = data_ + kUnfinished + std::to_string(getpid());
	std::error_code error;
	const uint64_t segment =
		format.wal_segment_mb ? format.wal_segment_mb : wal_segment_megabytes(DiskSpace::at(base_).total);
	std::vector<std::string> command({installation.bin_dir + "/initdb", "--pgdata=" + for_server(fresh),
									  "--username=postgres", "--auth=trust", "--encoding=UTF8", "--locale=C.UTF-8",
									  "--wal-segsize=" + std::to_string(segment)});
	if (format.has_checksums)
		command.emplace_back("--data-checksums");
	else if (is_newer(installation, "17"))
		command.emplace_back("--no-data-checksums");
	const process::Outcome outcome = process::run_with_user_name(child(command, base_));
	if (outcome.status != 0)
		fail("initdb ended with " + process::describe_status(outcome.status) + ":\n" + outcome.output);
	fs::rename(fresh, data_, error);
	if (error)
		fail(data_ + ": " + error.message());
}

void DataDirectory::check_version(const Installation &installation) const
{
	const std::string version = first_word(data_ + "/PG_VERSION");
	if (version != installation.version)
		fail(data_ + " was made by PostgreSQL " + version + ", but " + installation.bin_dir + " has PostgreSQL " +
			 installation.version + "; install PostgreSQL " + version + " or name it in postgres.bin_dir" +
			 (is_newer(installation, version)
				  ? ". With both versions installed, `vecextd --upgrade-postgres` moves the data to the newer one"
				  : ""));
}

/* PostgreSQL accepts only 0700 and 0750. Kubernetes makes a volume writable for its fsGroup. */
void DataDirectory::mend_mode() const
{
	struct stat found {};
	if (lstat(data_.c_str(), &found) == 0 && S_ISDIR(found.st_mode) && (found.st_mode & (S_IWGRP | S_IRWXO)) != 0)
		make_private(data_);
}

/* For the server's user alone. */
void DataDirectory::make_private(const std::string &directory) const
{
	if (mkdir(directory.c_str(), 0700) != 0 && errno != EEXIST)
		fail(directory + ": " + strerror(errno));
	own(directory);
	struct stat found {};
	if (lstat(directory.c_str(), &found) != 0 || !S_ISDIR(found.st_mode) ||
		found.st_uid != (user_ ? user_->uid : geteuid()))
		fail(directory + " is no directory of our own");
	if (chmod(directory.c_str(), 0700) != 0)
		fail(directory + ": " + strerror(errno));
}

void DataDirectory::own(const std::string &path) const
{
	if (user_ && lchown(path.c_str(), user_->uid, user_->gid) != 0)
		fail("cannot give " + path + " to user " + user_->name + ": " + strerror(errno));
}

void DataDirectory::write_settings(const ServerSettings &settings) const
{
	const std::string path = data_ + "/" + kSettingsFile;
	std::string text = "# Written by vecextd at each start. Use postgres.settings of its configuration,\n"
					   "# or ALTER SYSTEM, which goes before this file.\n";
	for (const auto &[name, value] : all_settings(settings, DiskSpace::at(data_)))
		text.append(name).append(" = ").append(quote_option(value)).append("\n");
	write_owned(path, text, 0644);
	include_settings(data_ + "/postgresql.conf");
}

void DataDirectory::write_owned(const std::string &path, const std::string &text, mode_t mode) const
{
	try {
		files::replace_file(path, text, mode);
	} catch (const std::system_error &error) {
		fail(path + " cannot be written: " + error.code().message());
	}
	own(path);
}

/* A postmaster that dies takes its backends with it as soon as they wait for
 * something; one that computes for hours would keep the next server out. */
void DataDirectory::end_orphans() const
{
	const pid_t postmaster = static_cast<pid_t>(strtol(first_word(data_ + "/postmaster.pid").c_str(), nullptr, 10));
	const std::vector<pid_t> processes = server_processes(data_);
	if (std::find(processes.begin(), processes.end(), postmaster) != processes.end())
		return;
	for (const pid_t pid : processes)
		kill(pid, SIGQUIT);
}

void DataDirectory::remove_stale_locks() const
{
	const std::string of_data = data_ + "/postmaster.pid", of_socket = socket_ + socket_name_ + ".lock";
	if (!fs::exists(of_data) && !fs::exists(of_socket))
		return;
	/* Without CAP_SYS_PTRACE, even root cannot see where another user's process runs. */
	const std::string holder = "/proc/" + first_word(of_data);
	const bool may_hide =
		first_word(holder + "/comm") == "postgres" && access((holder + "/cwd").c_str(), F_OK) != 0 && errno == EACCES;
	if (may_hide || !server_processes(data_).empty())
		return;
	fs::remove(of_data);
	fs::remove(of_socket);
}

void DataDirectory::await_former_server() const
{
	scheduling::Retries looks(std::chrono::steady_clock::now() + kFormerServerTime);
	for (std::vector<pid_t> left; !(left = server_processes(data_)).empty();) {
		end_orphans();
		if (!looks.pause_or_expire())
			fail("process " + std::to_string(left.front()) + " still runs in " + data_);
	}
}

} /* namespace vecext::postgres */
