/*
 * parallel.cpp: see parallel.h.
 */
#include "base/scheduling/parallel.h"

#include <sys/resource.h>
#include <unistd.h>

#include <future>

#include "base/scheduling/adds_rows.h"
#include "base/scheduling/caller.h"
#include "base/scheduling/lanes.h"
#include "base/scheduling/memory_account.h"
#include "base/scheduling/seats.h"
#include "base/scheduling/thread_pool.h"

namespace vecext::scheduling {

namespace {

void run_with_pool(ThreadPool &pool, size_t helpers, const std::function<void()> &run)
{
	const std::vector<int> cores = usable_cores();
	std::vector<std::future<void>> ends;
	ends.reserve(helpers);
	try {
		while (ends.size() < helpers) {
			const auto end = std::make_shared<std::promise<void>>();
			pool.post([&cores, &run, end, claims = Caller::claims(), adds = AddsRows::holds(),
					   stage = MemoryStage::current(), worker = Worker::current()] {
				const Caller caller(claims);
				const AddsRows adds_rows(adds);
				const MemoryStage lent(stage);
				keep_on(0, cores);
				Worker::current() = worker;
				run();
				Worker::current() = nullptr;
				end->set_value();
			});
			ends.push_back(end->get_future());
		}
	} catch (const std::exception &) { /* the threads that we have do all the work */
	}
	run();
	for (const std::future<void> &end : ends)
		end.wait();
}

} /* namespace */

/* A thread cannot raise its priority again, so a caller with a lower one gets threads of its own. */
void run_with_helpers(size_t helpers, const std::function<void()> &run)
{
	static ThreadPool shared; /* without a limit, so that no call waits for another */
	if (getpriority(PRIO_PROCESS, 0) == getpriority(PRIO_PROCESS, static_cast<id_t>(getpid())))
		return run_with_pool(shared, helpers, run);
	ThreadPool own;
	run_with_pool(own, helpers, run);
}

} /* namespace vecext::scheduling */
