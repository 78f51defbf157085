/*
 * retries.h: repeats a request that failed for a passing reason.
 */
#pragma once

#include <chrono>
#include <thread>

#include "base/http_client/client.h"

namespace vecext::http_client {

/* Six attempts, with pauses that add up to about three seconds. */
class Retries {
public:
	explicit Retries(const std::atomic<bool> *stop) : stop_(stop) {}

	/* False when the caller should give up instead. */
	bool pause()
	{
		if (failures_ == kMostFailures || (stop_ && *stop_))
			return false;
		std::this_thread::sleep_for(kFirstPause * (1 << failures_++));
		return true;
	}

	void note_progress() { failures_ = 0; }

private:
	static constexpr int kMostFailures = 5;
	static constexpr std::chrono::milliseconds kFirstPause{100};

	const std::atomic<bool> *stop_;
	int failures_ = 0;
};

inline bool is_passing_status(long status)
{
	return status == 429 || status == 500 || (status >= 502 && status <= 504);
}

} /* namespace vecext::http_client */
