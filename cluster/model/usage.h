/*
 * usage.h: what requests have used, for `usage` in answers and for the metrics.
 */
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace vecext::model {

struct HardwareUsage {
	uint64_t microseconds = 0;
	uint64_t payload_bytes_read = 0, payload_bytes_written = 0;
	uint64_t vector_bytes_read = 0, vector_bytes_written = 0;

	HardwareUsage &operator+=(const HardwareUsage &other)
	{
		microseconds += other.microseconds;
		payload_bytes_read += other.payload_bytes_read, payload_bytes_written += other.payload_bytes_written;
		vector_bytes_read += other.vector_bytes_read, vector_bytes_written += other.vector_bytes_written;
		return *this;
	}
};

/* While it lives, it collects what its thread reports. Each API has one around a handler. */
class RequestUsage {
public:
	RequestUsage() : outer_(std::exchange(current(), this)) {}
	RequestUsage(const RequestUsage &) = delete;
	RequestUsage &operator=(const RequestUsage &) = delete;
	~RequestUsage() { current() = outer_; }

	/* Both do nothing outside of a request. */
	static void report(const HardwareUsage &used)
	{
		if (RequestUsage *usage = current())
			usage->hardware_ = usage->hardware_.value_or(HardwareUsage()) += used;
	}

	static void report_tokens(const std::string &model, uint64_t tokens)
	{
		if (RequestUsage *usage = current(); usage && tokens > 0)
			usage->tokens_[model] += tokens;
	}

	const std::optional<HardwareUsage> &hardware() const { return hardware_; }
	const std::map<std::string, uint64_t> &tokens() const { return tokens_; } /* of inference, by model */

private:
	static RequestUsage *&current()
	{
		thread_local RequestUsage *usage = nullptr;
		return usage;
	}

	RequestUsage *const outer_;
	std::optional<HardwareUsage> hardware_;
	std::map<std::string, uint64_t> tokens_;
};

} /* namespace vecext::model */
