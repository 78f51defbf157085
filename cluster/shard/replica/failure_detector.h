/*
 * failure_detector.h: the failed calls to one replica since its last success. It decides when to call
 * again and when to give the replica up. These times affect delays, never safety.
 */
#pragma once

#include "shard/replica/messages.h"

namespace vecext::replica {

class FailureDetector {
public:
	static constexpr std::chrono::seconds kLongestBusy{60};

	void add(Failure failure, Time now)
	{
		if (count_ == 0 || failure.kind != last_.kind) {
			count_ = 0;
			first_at_ = now;
		}
		count_++;
		last_ = std::move(failure);
		last_at_ = now;
	}

	bool empty() const { return count_ == 0; }
	const Failure &last() const { return last_; }
	bool has_failed_since(Time time) const { return !empty() && last_at_ >= time; }

	bool is_conclusive() const
	{
		switch (last_.kind) {
		case Failure::kRefused:
			return count_ >= 2; /* the first call may have used a connection to an earlier process */
		case Failure::kBusy:
			return last_at_ - first_at_ >= kLongestBusy;
		case Failure::kUnsent:
			return false;
		default:
			return true;
		}
	}

	Time next_try(bool is_urgent) const
	{
		if (empty())
			return Time::min();
		return last_at_ + (count_ == 1 ? kFirstPause : is_urgent ? kUrgentPause : kIdlePause);
	}

private:
	static constexpr std::chrono::milliseconds kFirstPause{10}, kUrgentPause{100}, kIdlePause{1000};

	Failure last_;
	uint64_t count_ = 0; /* of the same kind in a row */
	Time first_at_, last_at_;
};

} /* namespace vecext::replica */
