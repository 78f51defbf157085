/*
 * pauses.cpp: see pauses.h.
 */
#include "pg/pauses.h"

#include <ctime>

#include "vecext/pause_signal.h"

#include "pg/compat.h"

extern "C" {
#include "miscadmin.h"
}

namespace vecext::pg {

namespace {

std::chrono::nanoseconds used_cpu_time()
{
	timespec now = {};
	clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
	return std::chrono::seconds(now.tv_sec) + std::chrono::nanoseconds(now.tv_nsec);
}

/* Each lightweight lock holds off interrupts. A terminal sends the same signal when its window changes. */
void pause_if_safe(int, siginfo_t *sender, void *)
{
	static std::chrono::nanoseconds next_pause;
	if (sender->si_code != SI_USER || MyBackendType == B_CHECKPOINTER || InterruptHoldoffCount > 0 ||
		CritSectionCount > 0 || used_cpu_time() < next_pause)
		return;
	const int saved = errno;
	const timespec time = {0, std::chrono::nanoseconds(kPauseTime).count()};
	nanosleep(&time, nullptr);
	next_pause = used_cpu_time() + kWorkBetweenPauses;
	errno = saved;
}

} /* namespace */

void obey_pause_signal()
{
	struct sigaction action = {};
	action.sa_sigaction = pause_if_safe;
	sigfillset(&action.sa_mask);
	action.sa_flags = SA_SIGINFO | SA_RESTART;
	sigaction(kPauseSignal, &action, nullptr);
}

} /* namespace vecext::pg */
