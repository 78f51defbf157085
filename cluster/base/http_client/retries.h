/*
 * retries.h: repeats a request that failed for a passing reason.
 */
#pragma once

#include <chrono>
#include <thread>

#include "base/http_client/client.h"
#include "model/text.h"

namespace vecext::http_client {

/* Pauses double from 0.1 s up to 15 s. Five add up to 3 s, and ten to 55 s. */
class Retries {
public:
	explicit Retries(const std::atomic<bool> *stop, unsigned most = 5, model::Deadline deadline = {})
		: stop_(stop), most_(most), deadline_(deadline)
	{
	}

	/* False when the caller should give up instead. A pause that would outlast the deadline does not begin. */
	bool pause(std::chrono::milliseconds at_least = {})
	{
		using Clock = std::chrono::steady_clock;
		const auto usual = std::min(kFirstPause * (1 << std::min(failures_, 10U)), kLongestPause);
		const Clock::time_point end = Clock::now() + std::max(usual, at_least);
		if (failures_ == most_ || end >= deadline_.time)
			return false;
		failures_++;
		while (!is_given_up() && Clock::now() < end)
			std::this_thread::sleep_until(std::min(end, Clock::now() + kFirstPause));
		return !is_given_up();
	}

	void note_progress() { failures_ = 0; }

private:
	static constexpr std::chrono::milliseconds kFirstPause{100}, kLongestPause{15'000};

	bool is_given_up() const { return (stop_ && *stop_) || deadline_.is_over(); }

	const std::atomic<bool> *stop_;
	unsigned most_, failures_ = 0;
	model::Deadline deadline_;
};

inline bool is_passing_status(long status)
{
	return status == 408 || status == 429 || status == 500 || (status >= 502 && status <= 504);
}

/* 0 unless the header Retry-After has a number. */
inline std::chrono::seconds retry_after(const Response &response)
{
	return std::chrono::seconds(model::parse_number<uint32_t>(response.header("retry-after")).value_or(0));
}

} /* namespace vecext::http_client */
