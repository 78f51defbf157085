/*
 * slow_turns.h: when it no longer pays to take turns on the cores.
 *
 * Requests (base/scheduling/gate.h) and statements (base/scheduling/seats.h) take turns, as many at a
 * time as there are cores. One that takes longer than kLong makes room for another. Where
 * many do, which wait for a disk, say, all may go at once for a while.
 *
 * Not locked: who uses it does that.
 */
#pragma once

#include <chrono>
#include <cstdint>

namespace vecext::scheduling {

class SlowTurns {
public:
	using Time = std::chrono::steady_clock::time_point;

	/* A search takes a tenth of it; disks and long scans go beyond. */
	static constexpr auto kLong = std::chrono::milliseconds(4);

	/* `begun`: turns since ever; `slow`: that were found to take long since the last call. */
	void count(unsigned begun, unsigned slow, Time now)
	{
		slow_ += slow;
		const unsigned lately = begun - begun_before_;
		const bool are_many = slow_ >= kMany && slow_ * kShare >= lately;
		if (are_many)
			until_ = now + kPause;
		if (are_many || lately >= kMany * kShare) {
			slow_ = 0;
			begun_before_ = begun;
		}
	}

	/* Whether turns are off now. */
	bool are_many(Time now) const { return now < until_; }

private:
	/* So many slow ones, and a fourth of all, end the turns for so long. */
	static constexpr unsigned kMany = 16, kShare = 4;
	static constexpr auto kPause = std::chrono::seconds(1);

	unsigned slow_ = 0, begun_before_ = 0;
	Time until_{};
};

} /* namespace vecext::scheduling */
