/*
 * gate.h: how many workers look for requests at a time.
 *
 * As many as there are cores: each goes from request to request without sleeping while
 * there are any, and those that wait, wait in the kernel. More would only take turns
 * on the cores, each with cold caches. A worker whose request takes long, which most of
 * all means that it waits, is not counted until it comes back, so that another takes its
 * place: slow requests keep quick ones waiting for a few milliseconds at most. One that
 * knows that it will wait, as updates do for the disk, says so and is replaced at once.
 * Where many are slow, which wait for a disk, say, the gate stands open for a while.
 */
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <mutex>
#include <vector>

#include "base/files/descriptor.h"
#include "base/scheduling/slow_turns.h"

namespace vecext::scheduling {

class Gate {
public:
	/* `workers`: their number, each named by its own below that. */
	Gate(unsigned workers, unsigned width);

	/* Returns when the worker may look for a request, or false once the gate is
	 * closed. */
	bool enter(unsigned worker);

	/* Around a request. After it the worker is to enter() again. */
	void begin(unsigned worker);
	void end(unsigned worker);

	/* Within a request that from now on waits, or nearly. */
	void step_out(unsigned worker);

	/* For good. */
	void close();

private:
	struct Worker {
		bool counted = false;
		std::atomic<int64_t> since{0}; /* when its request began, of the steady clock; 0: it has none */
	};

	void wait_outside(unsigned worker);
	bool let_in(unsigned worker);
	bool stands_open() const; /* with mutex_ held */
	void discount_slow();
	void call_next_if_nobody_looks();
	void watch_later();
	void set_timer(std::chrono::nanoseconds from_now) const;

	const unsigned width_;
	std::vector<Worker> workers_;
	std::mutex mutex_;
	std::atomic<unsigned> counted_{0}; /* changed with mutex_ held */
	std::atomic<unsigned> looking_{0}; /* for requests */
	std::atomic<unsigned> begun_{0};   /* requests */
	SlowTurns slow_;
	std::mutex watching_; /* held by the one of those outside who looks whether another is slow */
	std::atomic<bool> is_set_{false}, closed_{false};
	const files::Descriptor timer_;
};

} /* namespace vecext::scheduling */
