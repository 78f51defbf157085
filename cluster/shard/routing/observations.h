/*
 * observations.h: what a peer has learned from its calls to the replicas of one shard.
 *
 * They guide choices only; no result depends on them. Safe to use from many threads.
 */
#pragma once

#include <array>
#include <chrono>
#include <map>
#include <mutex>
#include <optional>

#include "model/cluster_state.h"

namespace vecext::shard {

class Observations {
public:
	using Clock = std::chrono::steady_clock;

	/* Every reply carries the shard's number of points. It is kept for a second. */
	void note_points(uint64_t points, Clock::time_point now);
	std::optional<uint64_t> points(Clock::time_point now) const;

	enum class End : uint8_t {
		kAnswered,
		kOvertaken, /* another replica answered first, so this read would have taken longer */
		kFailed,
		kUntimed, /* the caller was busy, or did not need the answer */
	};
	void begin_read(model::PeerId peer);
	void end_read(model::PeerId peer, End end, Clock::time_point begun, Clock::time_point now);

	/* The seconds that one more read should take. Old evidence fades, so a slow peer gets another try. */
	double cost(model::PeerId peer, Clock::time_point now) const;

	bool has_just_failed(model::PeerId peer, Clock::time_point now) const;

	/* The 95th percentile of the peer's last answers; zero before the first. */
	Clock::duration slow_answer(model::PeerId peer) const;

private:
	static constexpr size_t kKeptAnswers = 64;

	struct Replica {
		double average_at(Clock::time_point now) const;

		unsigned under_way = 0;
		double average = 0; /* seconds */
		Clock::time_point averaged{}, shunned_until{};
		std::array<Clock::duration, kKeptAnswers> durations{}; /* a ring */
		size_t answers = 0;
	};

	mutable std::mutex mutex_;
	mutable std::map<model::PeerId, Replica> replicas_;
	uint64_t points_ = 0;
	Clock::time_point points_expire_{};
};

} /* namespace vecext::shard */
