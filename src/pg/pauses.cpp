/*
 * pauses.cpp: see pauses.h.
 *
 * CHECK_FOR_INTERRUPTS has no hook, and a scan of dead rows reaches none of the executor's. But one interrupt only
 * writes to the log, and the log has a hook. So the signal asks for the report of pg_log_backend_memory_contexts().
 * The hook waits at its first line, and drops all its lines.
 */
#include "pg/pauses.h"

#include <fcntl.h>
#include <unistd.h>
#include <utility>

#include "vecext/session_pause.h"

extern "C" {
#include "miscadmin.h"
#include "replication/walsender.h"
#include "storage/proc.h"
#include "utils/guc.h"
}

namespace vecext::pg {

namespace {

constexpr long kPollMicroseconds = 2000;

volatile sig_atomic_t is_asked = false; /* the pending report is ours */
volatile sig_atomic_t is_waiting = false;
volatile sig_atomic_t hidden_level = 0; /* of log_min_messages, until the report begins */
bool is_own_report = false;

/* The checkpointer and its like have no database. They go on, as do the senders that let the log be removed. */
void ask_for_report(int)
{
	if (!OidIsValid(MyDatabaseId) || am_walsender || is_waiting)
		return;
	if (log_min_messages > ERROR) /* a message that is not logged reaches no hook */
		hidden_level = std::exchange(log_min_messages, LOG);
	is_asked = true;
	LogMemoryContextPending = true;
	InterruptPending = true;
}

bool is_locked(int folder)
{
	struct flock lock = {};
	lock.l_type = F_WRLCK;
	return fcntl(folder, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
}

bool is_interrupted()
{
	return ProcDiePending || (QueryCancelPending && QueryCancelHoldoffCount == 0);
}

/* It raises no error. The report's next check for interrupts does that. */
void wait_for_end_of_pause()
{
	const bool delays_checkpoint = MyProc == nullptr || MyProc->delayChkptFlags != 0;
	const int folder = delays_checkpoint ? -1 : open(kPauseFolder, O_RDONLY | O_CLOEXEC);
	if (folder < 0)
		return;
	while (is_locked(folder) && !is_interrupted())
		pg_usleep(kPollMicroseconds);
	close(folder);
}

bool is_from(const char *origin, const char *wanted)
{
	return origin != nullptr && strcmp(origin, wanted) == 0;
}

} /* namespace */

bool pause_at_report(const ErrorData *message)
{
	if (is_from(message->funcname, "ProcessLogMemoryContextInterrupt")) {
		is_own_report = is_asked;
		is_waiting = is_asked;
		if (hidden_level != 0)
			log_min_messages = hidden_level;
		hidden_level = 0;
		if (is_waiting)
			wait_for_end_of_pause();
		is_asked = LogMemoryContextPending && is_asked;
		is_waiting = false;
	}
	return is_own_report && message->elevel == LOG_SERVER_ONLY && is_from(message->filename, "mcxt.c");
}

void obey_session_pauses()
{
	struct sigaction action = {};
	action.sa_handler = ask_for_report;
	action.sa_flags = SA_RESTART;
	sigaction(kPauseSignal, &action, nullptr);
}

} /* namespace vecext::pg */
