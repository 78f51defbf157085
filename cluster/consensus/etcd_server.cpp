/*
 * etcd_server.cpp: see etcd_server.h. README.md gives the reasons for the flags.
 */
#include "consensus/etcd_server.h"

#include <simdjson.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <sstream>

#include "base/process/bundle.h"
#include "consensus/bolt_file.h"
#include "consensus/etcd_names.h"
#include "logging/log.h"

namespace vecext::consensus {

namespace {

using std::chrono::steady_clock;

constexpr std::chrono::milliseconds kFirstRestartPause{100}, kLongestRestartPause{30000};
constexpr std::chrono::seconds kLastingRun{3};
constexpr uintmax_t kRoomToStart = 128 << 20; /* two files of its log */
constexpr char kVersionFile[] = "etcd-version";

bool is_program(const std::string &path)
{
	return access(path.c_str(), X_OK) == 0 && std::filesystem::is_regular_file(path);
}

std::string find_etcd(const std::string &wanted)
{
	if (!wanted.empty()) {
		if (!is_program(wanted))
			throw std::runtime_error("cluster.etcd_bin: " + wanted + " is not a program");
		return std::filesystem::absolute(wanted);
	}
	if (const std::string bundle = process::bundle_directory();
		!bundle.empty() && is_program(bundle + "/lib/vecext/etcd"))
		return bundle + "/lib/vecext/etcd";
	const char *path = getenv("PATH");
	std::istringstream directories(std::string("/usr/bin:") + (path ? path : ""));
	for (std::string directory; std::getline(directories, directory, ':');)
		if (directory.starts_with('/') && is_program(directory + "/etcd"))
			return directory + "/etcd";
	throw std::runtime_error("a cluster needs etcd: install the package etcd-server, or set cluster.etcd_bin");
}

/* Nothing of our environment: etcd would obey ETCD_* and the proxy variables. */
std::vector<std::string> etcd_environment()
{
#ifdef __aarch64__
	return {"ETCD_UNSUPPORTED_ARCH=arm64"}; /* version 3.4 refuses to run without it */
#else
	return {};
#endif
}

/* Keeps the line that best explains an end of the process. */
class EtcdLog {
public:
	void read_to_end(int output)
	{
		std::string pending;
		std::array<char, 8192> chunk;
		for (ssize_t got; (got = read(output, chunk.data(), chunk.size())) != 0;) {
			if (got < 0 && errno != EINTR)
				break;
			pending.append(chunk.data(), got > 0 ? static_cast<size_t>(got) : 0);
			for (size_t end; (end = pending.find('\n')) != std::string::npos; pending.erase(0, end + 1))
				take(pending.substr(0, end));
		}
	}

	const std::string &cause() const { return cause_; }

private:
	/* etcd warns many times a second while a peer is down, so its lines are for debugging only. */
	void take(const std::string &line)
	{
		log_->debug("{}", line);
		simdjson::dom::object json;
		if (parser_.parse(line).get(json) != simdjson::SUCCESS) {
			if (cause_.empty()) /* the first line of a panic or of a usage text */
				cause_ = line;
			return;
		}
		const auto text = [&](const char *name) {
			std::string_view value;
			return json[name].get(value) == simdjson::SUCCESS ? std::string(value) : std::string();
		};
		const std::string what = text("msg"), why = text("error");
		if (text("level") != "warn" || what == "failed to verify flags")
			cause_ = why.empty() ? what : what + ": " + why;
	}

	std::shared_ptr<spdlog::logger> log_ = logging::target("etcd");
	simdjson::dom::parser parser_;
	std::string cause_;
};

} /* namespace */

EtcdServer::EtcdServer(const Options &options, const Directory &directory)
	: directory_(directory), program_(find_etcd(options.etcd_bin)), tick_(options.tick)
{
	require_fit({});
}

EtcdServer::~EtcdServer()
{
	stop();
}

void EtcdServer::start(const std::string &member, Members members)
{
	const std::lock_guard control(control_), lock(mutex_);
	stopping_ = false;
	failures_ = {};
	supervisor_ = std::thread([this, member, members = std::move(members)] { supervise(member, members); });
}

/* All that etcd has acknowledged is in its log. On SIGTERM it would wait for peers that may be gone. */
void EtcdServer::stop()
{
	const std::lock_guard control(control_);
	{
		const std::lock_guard lock(mutex_);
		stopping_ = true;
		if (pid_ > 0)
			kill(pid_, SIGKILL);
	}
	stop_wanted_.notify_all();
	if (supervisor_.joinable())
		supervisor_.join();
}

bool EtcdServer::is_started()
{
	const std::lock_guard control(control_);
	return supervisor_.joinable();
}

EtcdServer::Failures EtcdServer::failures() const
{
	const std::lock_guard lock(mutex_);
	return pid_ > 0 && steady_clock::now() - began_ > kLastingRun ? Failures{} : failures_;
}

bool EtcdServer::lacks_room() const
{
	std::error_code unknown;
	return std::filesystem::space(directory_.path(), unknown).available < kRoomToStart;
}

EtcdVersion EtcdServer::installed_version()
{
	const std::lock_guard lock(versions_);
	const auto time = std::filesystem::last_write_time(program_);
	if (time != program_time_ || !installed_.is_known()) {
		const std::string output =
			process::run({{program_, "--version"}, "/", directory_.user(), SIGKILL, etcd_environment()}).output;
		installed_ = EtcdVersion::found_in(output.substr(std::min(output.size(), output.find("etcd Version:"))));
		program_time_ = time;
	}
	return installed_;
}

void EtcdServer::require_fit(const EtcdPast &past)
{
	const EtcdVersion version = installed_version();
	if (const std::optional<std::string> obstacle = obstacle_to(version, past))
		throw std::runtime_error(fmt::format("etcd {} ({}) is refused, and has not touched the data: {}",
											 version.text(), program_, *obstacle));
}

void EtcdServer::check_version()
{
	const std::string agreed = read_bolt_value(directory_.path_of("data/member/snap/db"), "cluster", "clusterVersion");
	const std::string last_run = directory_.has(kVersionFile) ? directory_.read(kVersionFile) : "";
	require_fit({EtcdVersion::found_in(agreed), EtcdVersion::found_in(last_run)});
}

void EtcdServer::record_version()
{
	const std::lock_guard lock(versions_);
	try {
		if (recorded_ != installed_)
			directory_.replace(kVersionFile, installed_.text() + "\n");
		recorded_ = installed_;
	} catch (const std::runtime_error &error) {
		spdlog::debug("etcd's version is not recorded yet: {}", error.what());
	}
}

bool EtcdServer::has_log() const
{
	return directory_.has("data/member/wal");
}

void EtcdServer::discard_data() const
{
	directory_.remove("data");
}

void EtcdServer::supervise(const std::string &member, const Members &members)
{
	for (auto pause = kFirstRestartPause;; pause = std::min(2 * pause, kLongestRestartPause)) {
		const auto began = steady_clock::now();
		std::string end;
		try {
			end = run_once(member, members());
		} catch (const std::exception &error) {
			end = std::string("cannot start: ") + error.what();
		}
		std::unique_lock lock(mutex_);
		if (stopping_)
			return;
		if (steady_clock::now() - began > kLastingRun) {
			pause = kFirstRestartPause;
			failures_ = {};
		}
		failures_ = {failures_.count + 1, "etcd in " + directory_.path() + " " + end};
		spdlog::warn("{}; it is started again in {} ms", failures_.last, pause.count());
		if (stop_wanted_.wait_for(lock, pause, [this] { return stopping_; }))
			return;
	}
}

/* Returns how it ended. */
std::string EtcdServer::run_once(const std::string &member, const std::vector<std::string> &members)
{
	check_version();
	if (!has_log()) /* this version makes the data */
		record_version();
	directory_.remove(socket_file(kClientName));
	directory_.remove(socket_file(member));
	EtcdLog log;

	/* Under the lock, so that stop() finds either no process or its pid. */
	std::unique_lock lock(mutex_);
	if (stopping_)
		return {};
	const process::Child child = process::spawn(child_spec(member, members));
	pid_ = child.pid;
	began_ = steady_clock::now();
	lock.unlock();

	log.read_to_end(child.output);
	close(child.output);
	siginfo_t ended{}; /* WNOWAIT keeps the pid from being reused while stop() may still signal it */
	while (waitid(P_PID, static_cast<id_t>(child.pid), &ended, WEXITED | WNOWAIT) != 0 && errno == EINTR) {
	}

	lock.lock();
	int status = 0;
	waitpid(child.pid, &status, 0);
	pid_ = -1;
	/* A removed member ends with status 0. The store soon hears of the removal and calls stop(). */
	if (status == 0)
		stop_wanted_.wait_for(lock, kLastingRun, [this] { return stopping_; });
	return "ended with " + process::describe_status(status) + (log.cause().empty() ? "" : ": " + log.cause());
}

process::ChildSpec EtcdServer::child_spec(const std::string &member, const std::vector<std::string> &members) const
{
	std::string cluster = member + "=" + socket_url(member);
	for (const std::string &other : members)
		if (other != member)
			cluster += "," + other + "=" + socket_url(other);
	std::vector<std::string> arguments{
		program_,
		"--name=" + member,
		"--data-dir=data",
		"--listen-client-urls=" + socket_url(kClientName),
		"--advertise-client-urls=" + socket_url(kClientName),
		"--listen-peer-urls=" + socket_url(member),
		"--initial-advertise-peer-urls=" + socket_url(member),
		"--initial-cluster=" + cluster,
		std::string("--initial-cluster-state=") + (members.empty() ? "new" : "existing"),
		"--pre-vote",
		"--strict-reconfig-check=false",
		"--heartbeat-interval=" + std::to_string(tick_.count()),
		"--election-timeout=" + std::to_string(10 * tick_.count()),
		"--snapshot-count=5000",
		"--max-txn-ops=4096",
		"--max-request-bytes=10485760",
		"--logger=zap",
		"--log-outputs=stderr",
		"--log-level=warn",
	};
	return {std::move(arguments), directory_.path(), directory_.user(), SIGKILL, etcd_environment()};
}

} /* namespace vecext::consensus */
