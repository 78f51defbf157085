/*
 * etcd_server.h: this peer's etcd process: started, restarted when it ends, and killed with us.
 *
 * It listens on two Unix sockets in its working directory and has no TCP port. One thread runs
 * it from start() to stop(), because the death signal follows the thread that forked.
 */
#pragma once

#include <condition_variable>
#include <filesystem>
#include <mutex>
#include <thread>

#include "consensus/directory.h"
#include "consensus/etcd_version.h"
#include "consensus/options.h"

namespace vecext::consensus {

class EtcdServer {
public:
	/* The names of all members, for an etcd that has no log yet; none for a new cluster. It is
	 * called before each run. */
	using Members = std::function<std::vector<std::string>()>;

	struct Failures {
		unsigned count = 0; /* of short runs in a row; 0 once a run has lasted */
		std::string last{};
	};

	/* Throws std::runtime_error if etcd is not installed, or too old. */
	EtcdServer(const Options &options, const Directory &directory);
	~EtcdServer(); /* stops */

	/* Does not wait. It may follow stop(). */
	void start(const std::string &member, Members members);
	void stop();
	bool is_started();

	Failures failures() const;
	bool lacks_room() const; /* on its disk, to start */

	/* While it is stopped. Throws std::runtime_error if the installed etcd must not open the data. Each run
	 * checks this too, since a package manager can replace the program at any time. */
	void check_version();
	/* Notes on disk that the running version works with the data. Cheap to repeat, and does not throw. */
	void record_version();

	/* Whether the member has a Raft log. One that lost its log must never vote again. */
	bool has_log() const;
	void discard_data() const; /* while it is stopped */

private:
	EtcdVersion installed_version();
	void require_fit(const EtcdPast &past);
	void supervise(const std::string &member, const Members &members);
	std::string run_once(const std::string &member, const std::vector<std::string> &members);
	process::ChildSpec child_spec(const std::string &member, const std::vector<std::string> &members) const;

	const Directory &directory_;
	const std::string program_;
	const std::chrono::milliseconds tick_;

	std::mutex versions_; /* guards the next three */
	std::filesystem::file_time_type program_time_;
	EtcdVersion installed_, recorded_;

	std::mutex control_; /* held by start() and stop() */
	mutable std::mutex mutex_;
	std::condition_variable stop_wanted_;
	bool stopping_ = false;
	pid_t pid_ = -1; /* while it has not been waited for */
	std::chrono::steady_clock::time_point began_;
	Failures failures_;
	std::thread supervisor_;
};

} /* namespace vecext::consensus */
