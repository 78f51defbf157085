/*
 * failures.cpp: see failures.h.
 */
#include "logging/failures.h"

#include <cxxabi.h>
#include <execinfo.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdlib>
#include <exception>
#include <memory>
#include <utility>

namespace vecext::logging {

namespace {

constexpr unsigned kSecondsForLastWords = 5;

std::string current_failure()
{
	const std::type_info *type = abi::__cxa_current_exception_type();
	if (!type)
		return "std::terminate was called without an exception";
	const std::unique_ptr<char, void (*)(void *)> readable(abi::__cxa_demangle(type->name(), nullptr, nullptr, nullptr),
														   std::free);
	const std::string name = readable ? readable.get() : type->name();
	try {
		throw;
	} catch (const std::exception &error) {
		return std::string(error.what()) + " (" + name + ")";
	} catch (...) {
		return "an exception of type " + name;
	}
}

/* The stack is not unwound. So it shows the throw, but the thread may still hold the log's mutex. */
[[noreturn]] void log_and_abort()
{
	static thread_local bool is_logging = false;
	if (std::exchange(is_logging, true))
		std::abort();
	std::signal(SIGALRM, [](int) { std::abort(); });
	alarm(kSecondsForLastWords);
	std::array<void *, 64> frames{};
	backtrace_symbols_fd(frames.data(), backtrace(frames.data(), frames.size()), STDERR_FILENO);
	spdlog::error("vecextd ends because thread {} failed: {}", gettid(), current_failure());
	std::abort();
}

} /* namespace */

Chore::Chore(std::string name, Failures failures) : name_(std::move(name)), failures_(failures) {}

void Chore::attempt(const std::function<void()> &step) noexcept
{
	try {
		step();
		last_failure_.clear();
	} catch (...) {
		const std::string failure = current_failure();
		const auto level = failures_ == Failures::kExpected ? spdlog::level::debug : spdlog::level::warn;
		if (std::exchange(last_failure_, failure) != failure)
			spdlog::log(level, "{} failed, and will be tried again: {}", name_, failure);
	}
}

void explain_termination()
{
	std::set_terminate(log_and_abort);
}

} /* namespace vecext::logging */
