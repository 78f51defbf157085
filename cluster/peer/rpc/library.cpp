/*
 * library.cpp: starts gRPC's library and takes over its log.
 */
#include "peer/rpc/library.h"

#include <absl/synchronization/mutex.h>
#include <grpc/grpc.h>
#include <spdlog/spdlog.h>
#if __has_include(<grpcpp/version_info.h>)
#include <grpcpp/version_info.h>
#endif

/* From 1.65 on, gRPC writes to Abseil's log. */
#if GRPC_CPP_VERSION_MINOR >= 65
#include <absl/log/globals.h>
#include <absl/log/initialize.h>
#include <absl/log/log_sink.h>
#include <absl/log/log_sink_registry.h>
#else
#include <grpc/support/log.h>
#endif

#include <array>
#include <atomic>
#include <mutex>
#include <string_view>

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

void log_library_message(bool is_error, int line, std::string_view text)
{
	const bool warns = is_error && may_warn(static_cast<unsigned>(line));
	spdlog::log(warns ? spdlog::level::warn : spdlog::level::debug, "grpc: {}", text);
}

#if GRPC_CPP_VERSION_MINOR >= 65
class LibraryLog final : public absl::LogSink {
public:
	void Send(const absl::LogEntry &entry) override
	{
		log_library_message(entry.log_severity() >= absl::LogSeverity::kError, entry.source_line(),
							{entry.text_message().data(), entry.text_message().size()});
	}
};

void take_over_log()
{
	absl::InitializeLog();
	absl::SetStderrThreshold(absl::LogSeverityAtLeast::kFatal);
	absl::AddLogSink(new LibraryLog()); /* the library's threads may log until the process ends */
}
#else
void take_over_log()
{
	gpr_set_log_function([](gpr_log_func_args *message) {
		log_library_message(message->severity == GPR_LOG_SEVERITY_ERROR, message->line, message->message);
	});
}
#endif

} /* namespace */

void set_up_library()
{
	static std::once_flag once;
	std::call_once(once, [] {
		/* Debian builds Abseil with this debugging aid on. It takes about a quarter of a call's CPU time. */
		absl::SetMutexDeadlockDetectionMode(absl::OnDeadlockCycle::kIgnore);
		take_over_log();
		grpc_init();
	});
}

std::string address_of(const std::string &host, uint16_t port)
{
	const bool is_ipv6 = host.find(':') != std::string::npos;
	return (is_ipv6 ? "[" + host + "]" : host) + ":" + std::to_string(port);
}

} /* namespace vecext::rpc */
