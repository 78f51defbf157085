/*
 * library.cpp: starts gRPC's library and takes over its log.
 */
#include "peer/rpc/library.h"

#include <absl/synchronization/mutex.h>
#include <grpc/grpc.h>
#include <grpc/support/log.h>
#include <spdlog/spdlog.h>

#include <array>
#include <atomic>
#include <mutex>

#include "peer/rpc/call.h"

namespace vecext::rpc {

namespace {

/* A peer with a wrong certificate fails many handshakes a second, so each line of the
 * library's source warns only now and then. */
bool may_warn(unsigned line)
{
	static std::array<std::atomic<Clock::time_point>, 251> quiet_until;
	std::atomic<Clock::time_point> &until = quiet_until[line % quiet_until.size()];
	const auto now = Clock::now();
	if (now < until.load())
		return false;
	until = now + std::chrono::seconds(10);
	return true;
}

void log_library_message(gpr_log_func_args *message)
{
	const bool warns = message->severity == GPR_LOG_SEVERITY_ERROR && may_warn(message->line);
	spdlog::log(warns ? spdlog::level::warn : spdlog::level::debug, "grpc: {}", message->message);
}

} /* namespace */

void set_up_library()
{
	static std::once_flag once;
	std::call_once(once, [] {
		/* Debian builds Abseil with this debugging aid on. It takes about a quarter of a call's CPU time. */
		absl::SetMutexDeadlockDetectionMode(absl::OnDeadlockCycle::kIgnore);
		gpr_set_log_function(log_library_message);
		grpc_init();
	});
}

std::string address_of(const std::string &host, uint16_t port)
{
	const bool is_ipv6 = host.find(':') != std::string::npos;
	return (is_ipv6 ? "[" + host + "]" : host) + ":" + std::to_string(port);
}

} /* namespace vecext::rpc */
