/*
 * precedence.h: lets searches go first on a machine that they share with updates.
 *
 * While searches go on, backends of updates, the pool's long workers, and the server's own
 * processes, such as the worker that merges and the checkpointer, keep to half of the machine's
 * cores; sessions of others and parallel workers are left alone. Niceness alone decides who
 * gets more of a core, not who gets it at once: a search that wakes up waits until the
 * kernel's next tick for one who computes. For a server of this machine; what the
 * system does not allow is left undone.
 */
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <set>
#include <vector>

#include "base/scheduling/periodic_task.h"
#include "postgres/pool.h"

namespace vecext::postgres {

class Precedence {
public:
	/* `pool`: of searches. `cores`: all that may be used, the half that is left to
	 * searches first. `server`: the process whose children serve, while it is known to
	 * run, else -1. */
	Precedence(std::shared_ptr<Pool> pool, std::vector<int> cores, std::function<pid_t()> server);
	~Precedence(); /* everybody may use all cores again */

	Precedence(const Precedence &) = delete;
	Precedence &operator=(const Precedence &) = delete;

	/* While it lives, the calling thread, which has much to do for no search, keeps to
	 * the same cores, if searches go on when it begins. */
	class StepAside {
	public:
		explicit StepAside(const Precedence &precedence);
		~StepAside();
		StepAside(const StepAside &) = delete;
		StepAside &operator=(const StepAside &) = delete;

	private:
		std::vector<int> before_; /* empty: it did not */
	};

private:
	void look(std::chrono::steady_clock::time_point now);
	void move_aside();
	void let_back();

	const std::shared_ptr<Pool> pool_;
	const std::vector<int> aside_;
	const std::function<pid_t()> server_;
	std::atomic<bool> searches_go_on_{false};
	uint64_t searches_ = 0, updates_ = 0; /* so many had begun when last looked */
	std::chrono::steady_clock::time_point last_search_{}, last_update_{};
	std::set<pid_t> moved_;
	scheduling::PeriodicTask task_;
};

} /* namespace vecext::postgres */
