/*
 * unknown_fields.h: tells the operator about the fields of requests that have no effect here.
 *
 * Such a request is served, as Qdrant serves it. Clients choose the names, so the lines of the
 * log are bounded in rate and length, and so is the memory.
 */
#pragma once

#include <chrono>
#include <functional>
#include <mutex>
#include <set>
#include <string>
#include <string_view>

namespace vecext::api {

/* Thread-safe. */
class UnknownFields {
public:
	using Clock = std::chrono::steady_clock;

	static constexpr size_t kLinesPerMinute = 20;
	static constexpr size_t kRememberedNames = 4096; /* then all are forgotten */
	static constexpr size_t kLongestName = 200;      /* bytes; the end counts */

	explicit UnknownFields(std::function<void(const std::string &)> write_line) : write_line_(std::move(write_line)) {}

	/* Writes a line unless the name had one. A name over the rate gets its line when it comes again. */
	void note(std::string_view name, std::string_view request, Clock::time_point now = Clock::now());

private:
	const std::function<void(const std::string &)> write_line_;
	std::mutex mutex_;
	std::set<std::string, std::less<>> named_;
	Clock::time_point minute_end_;
	size_t lines_ = 0; /* in this minute */
};

/* The one that writes warnings to the log. */
UnknownFields &unknown_fields();

} /* namespace vecext::api */
