/*
 * pauses.cpp: see pauses.h.
 */
#include "pg/pauses.h"

#include <ctime>

#include "vecext/pause_signal.h"

#include "pg/compat.h"

extern "C" {
#include "miscadmin.h"
#include "storage/proc.h"
}

namespace vecext::pg {

namespace {

std::chrono::nanoseconds used_cpu_time()
{
	timespec now = {};
	clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
	return std::chrono::seconds(now.tv_sec) + std::chrono::nanoseconds(now.tv_nsec);
}

/* Each lightweight lock holds off interrupts. One is allowed, because a scan nearly always holds a page's lock. That is
 * mostly a shared one, which a checkpoint can have too. */
bool would_hold_up_checkpoint()
{
	return MyProc == nullptr || MyBackendType == B_CHECKPOINTER || CritSectionCount > 0 || InterruptHoldoffCount > 1 ||
		   MyProc->delayChkptFlags != 0;
}

/* A terminal sends the same signal when its window changes. */
void pause_if_safe(int, siginfo_t *sender, void *)
{
	static std::chrono::nanoseconds next_pause;
	if (sender->si_code != SI_USER || would_hold_up_checkpoint() || used_cpu_time() < next_pause)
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
