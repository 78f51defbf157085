/*
 * main.cpp: vecextd. Reads the settings, runs a node until SIGTERM or SIGINT.
 *
 * Exit status: 0 after a signal, 1 when it cannot start, 2 for a wrong command line,
 * 101 when the cluster refuses it as a peer. --health-check and --upgrade-postgres give 0 or 1.
 */
#include <malloc.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iostream>
#include <optional>
#include <random>
#include <string>
#include <thread>

#include "address_file.h"
#include "config/load.h"
#include "config/version.h"
#include "consensus/options.h"
#include "health_check.h"
#include "logging/failures.h"
#include "logging/log.h"
#include "node.h"
#include "postgres/storage_owner.h"
#include "postgres/upgrade/upgrade.h"
#include "postgres/upgrade/workspace.h"

extern char **environ;

namespace vecext {
namespace {

/* Few arenas and early returns to the system: requests and answers come and go in
 * sizes up to megabytes on every thread, and would be kept for each otherwise. A usual upsert stays
 * below the size from which each block is mapped anew and costs a fault for each page. */
void bound_memory()
{
	mallopt(M_ARENA_MAX, 4);
	mallopt(M_MMAP_THRESHOLD, 4 << 20);
	mallopt(M_TRIM_THRESHOLD, 8 << 20);
}

/* The name of all our sessions in PostgreSQL, by which one sidecar sees another
 * that uses the same database (Catalog::refuse_other_sidecars). The number leaves room
 * for a trace's id within the 63 bytes of a name. */
void name_sessions()
{
	std::random_device random;
	std::uniform_int_distribution<uint64_t> of_17_digits(0, 99'999'999'999'999'999);
	const std::string name = "vecextd node " + std::to_string(of_17_digits(random));
	setenv("PGAPPNAME", name.c_str(), 1);
}

/* gRPC's own resolver waits for a name server even if /etc/hosts has the name. */
void resolve_names_as_the_system_does()
{
	setenv("GRPC_DNS_RESOLVER", "native", 0);
}

sigset_t ending_signals()
{
	sigset_t signals;
	sigemptyset(&signals);
	sigaddset(&signals, SIGTERM);
	sigaddset(&signals, SIGINT);
	return signals;
}

void refuse_unsupported(const config::Flags &flags)
{
	for (const std::string &flag : flags.unsupported)
		throw config::ConfigError(flag + " is not supported by this version of vecextd");
}

void warn_of_ignored(const config::Loaded &loaded)
{
	for (const std::string &warning : loaded.warnings)
		spdlog::warn("{}", warning);
	if (loaded.settings.storage.recovery_mode)
		spdlog::warn("recovery mode: {}", *loaded.settings.storage.recovery_mode);
}

/* Tells supervisors that start-up has finished. The working directory may well be read-only. */
void write_init_file()
{
	const char *path = getenv("QDRANT_INIT_FILE_PATH");
	const std::string file = path ? path : ".qdrant-initialized";
	if (!std::ofstream(file, std::ios::trunc) && path)
		spdlog::warn("cannot write {}", file);
}

/* While it lives, a signal ends the process at once with the status that `last_step` returns.
 * The kernel tells PostgreSQL. */
class EndOnSignal {
public:
	EndOnSignal(const sigset_t &signals, const std::function<int()> &last_step)
		: thread_([signals, last_step](const std::stop_token &stop) {
			  const timespec tick{0, 50'000'000};
			  while (!stop.stop_requested())
				  if (sigtimedwait(&signals, nullptr, &tick) > 0)
					  _exit(last_step());
		  })
	{
	}

private:
	std::jthread thread_;
};

sigset_t with_child_signal(sigset_t signals)
{
	sigaddset(&signals, SIGCHLD);
	return signals;
}

/* As process 1 of a container, the main thread inherits all orphans. PostgreSQL and etcd are
 * children of other threads, which wait for them. */
void reap_orphans()
{
	while (waitpid(-1, nullptr, WNOHANG | __WNOTHREAD) > 0) {
	}
}

/* A second signal, while requests end, ends the process at once. */
int await_signal(const sigset_t &signals)
{
	const sigset_t awaited = with_child_signal(signals);
	int received = 0;
	while (sigwait(&awaited, &received) == 0 && received == SIGCHLD)
		reap_orphans();
	if (getpid() == 1) /* it gets only the signals that it handles */
		for (const int ending : {SIGTERM, SIGINT})
			signal(ending, [](int number) { _exit(128 + number); });
	pthread_sigmask(SIG_UNBLOCK, &signals, nullptr);
	return received;
}

void serve(const config::Settings &settings, const sigset_t &signals)
{
	/* A start may take minutes of recovery. */
	std::optional<EndOnSignal> start(std::in_place, signals, [] { return 0; });
	Node node(settings);
	start.reset();
	std::optional<AddressFile> addresses(std::in_place, settings.storage.storage_path, node.addresses());
	write_init_file();
	spdlog::info("vecextd {} is ready (API of Qdrant {})", config::kVersion, config::kApiVersion);
	if (const char *message = getenv("VECEXT_READY_MESSAGE"); message && *message)
		spdlog::info("{}", message);
	const int received = await_signal(signals);
	spdlog::info("signal {}: finishing requests", received);
	addresses.reset();
	node.stop();
	spdlog::info("stopped");
}

void upgrade_postgres(const config::Settings &settings, const std::string &old_bin_dir, const sigset_t &signals)
{
	if (!settings.postgres.url.empty())
		throw config::ConfigError("--upgrade-postgres is for the embedded server, but postgres.url names another");
	const std::string &storage = settings.storage.storage_path;
	const auto server = embedded_server_options(settings, postgres::storage_user(storage, settings.postgres.user));
	const postgres::UpgradeWorkspace workspace(server.directory);
	if (!std::filesystem::exists(workspace.base()))
		throw config::ConfigError("there is no database in " + workspace.base() +
								  "; use the server's --config-path, variables and working directory");
	const postgres::StorageLock lock(storage);
	const EndOnSignal interruption(signals, [&] {
		std::cerr << "vecextd: the upgrade was interrupted; run it again" << std::endl;
		workspace.end_marked_processes();
		return 1;
	});
	postgres::upgrade_server(server, old_bin_dir);
}

int run(int argc, char **argv)
{
	std::optional<int> exit_status;
	const config::Flags flags = config::parse_flags(argc, argv, exit_status);
	if (exit_status)
		return *exit_status;
	if (flags.health_check) {
		check_health(config::load(flags, environ).settings);
		return 0;
	}

	bound_memory();
	name_sessions();
	resolve_names_as_the_system_does();

	const sigset_t signals = ending_signals(), blocked = with_child_signal(signals);
	pthread_sigmask(SIG_BLOCK, &blocked, nullptr);
	signal(SIGPIPE, SIG_IGN);

	const config::Loaded loaded = config::load(flags, environ);
	logging::set_up(loaded.settings.logger);
	logging::explain_termination();
	warn_of_ignored(loaded);
	refuse_unsupported(flags);
	if (flags.upgrade_postgres)
		upgrade_postgres(loaded.settings, flags.old_bin_dir, signals);
	else
		serve(loaded.settings, signals);
	return 0;
}

} /* namespace */
} /* namespace vecext */

int main(int argc, char **argv)
{
	try {
		return vecext::run(argc, argv);
	} catch (const std::exception &error) {
		std::cerr << "vecextd: " << error.what() << std::endl;
		return dynamic_cast<const vecext::consensus::JoinRefused *>(&error)
				   ? vecext::consensus::JoinRefused::kExitStatus
				   : 1;
	}
}
