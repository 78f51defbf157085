/*
 * database_watch.h: notices that this peer's PostgreSQL is down or frozen. To other peers that
 * looks like a long statement, which they would wait for.
 */
#pragma once

#include "replication/scheduler.h"

namespace vecext::replication {

class DatabaseWatch {
public:
	using Probe = std::function<bool()>; /* whether it answers; may block */

	/* Stop the scheduler before it ends. */
	DatabaseWatch(Scheduler &scheduler, std::chrono::milliseconds timeout)
		: scheduler_(scheduler), most_misses_(timeout / kPeriod)
	{
	}

	/* Once. `while_down` is called every second that it is down, and must not block. */
	void start(Probe probe, Scheduler::Work while_down)
	{
		probe_ = std::move(probe);
		while_down_ = std::move(while_down);
		tick();
	}

	/* It has not answered for the timeout. Any thread may ask. */
	bool is_down() const { return misses_ > most_misses_; }

private:
	static constexpr std::chrono::seconds kPeriod{1};

	/* It counts ticks, not time, so that a pause of this process proves nothing. */
	void tick()
	{
		misses_++;
		if (is_down())
			while_down_();
		if (!is_probing_.exchange(true))
			scheduler_.post({Lane::kProbes}, [this] {
				if (probe_())
					misses_ = 0;
				is_probing_ = false;
			});
		scheduler_.at(std::chrono::steady_clock::now() + kPeriod, [this] { tick(); });
	}

	Scheduler &scheduler_;
	const int64_t most_misses_;
	Probe probe_;
	Scheduler::Work while_down_;
	std::atomic<int64_t> misses_ = 0;
	std::atomic<bool> is_probing_ = false;
};

} /* namespace vecext::replication */
