/*
 * pauses.cpp: see pauses.h.
 *
 * CHECK_FOR_INTERRUPTS has no hook, and a scan of dead rows reaches none of the executor's. But one interrupt only
 * writes to the log, and the log has a hook. So the signal asks for the report of pg_log_backend_memory_contexts().
 * The hook waits at its first line, and drops all its lines.
 */
#include "pg/pauses.h"

#include <fcntl.h>
#include <pthread.h>
#include <sys/statvfs.h>
#include <utility>

#include "vecext/session_pause.h"

extern "C" {
#include "catalog/pg_authid_d.h"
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
bool is_embedded = false;
int folder = -1; /* kPauseFolder; the postmaster does not open it */

/* Safe in a signal handler. If the free space is unknown, only a pause counts. */
bool must_wait()
{
	const int saved_errno = errno;
	struct statvfs disk = {};
	struct flock lock = {};
	lock.l_type = F_WRLCK;
	lock.l_start = fstatvfs(folder, &disk) == 0 ? uint64{disk.f_bavail} * disk.f_frsize : PG_INT64_MAX - 1;
	lock.l_len = 1;
	const bool is_locked = fcntl(folder, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
	errno = saved_errno;
	return is_locked;
}

/* The checkpointer and its like have no database. They go on, as do the senders that let the log be removed. */
void ask_for_report(int)
{
	if (!OidIsValid(MyDatabaseId) || am_walsender || is_waiting || !must_wait())
		return;
	if (log_min_messages > ERROR) /* a message that is not logged reaches no hook */
		hidden_level = std::exchange(log_min_messages, LOG);
	is_asked = true;
	LogMemoryContextPending = true;
	InterruptPending = true;
}

/* Each child of the postmaster asks for itself, since a notice goes to one process. Where the kernel refuses, the
 * signals of vecextd remain. */
void watch_segments()
{
	if (folder >= 0)
		return;
	folder = open(kPauseFolder, O_RDONLY | O_CLOEXEC);
#ifdef F_NOTIFY
	if (fcntl(folder, F_SETSIG, kPauseSignal) == 0)
		fcntl(folder, F_NOTIFY, DN_CREATE | DN_MULTISHOT);
#endif
}

bool is_interrupted()
{
	return ProcDiePending || (QueryCancelPending && QueryCancelHoldoffCount == 0);
}

/* A session that is starting has no name yet. */
bool may_be_brake()
{
	return !IsNormalProcessingMode() ||
		   (strcmp(application_name, kUnpausedApplication) == 0 && GetAuthenticatedUserId() == BOOTSTRAP_SUPERUSERID);
}

/* It raises no error. The report's next check for interrupts does that. */
void wait_for_end_of_pause()
{
	if (MyProc == nullptr || MyProc->delayChkptFlags != 0 || may_be_brake())
		return;
	while (must_wait() && !is_interrupted())
		pg_usleep(kPollMicroseconds);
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
	if (!process_shared_preload_libraries_in_progress || getenv(kPauseVariable) == nullptr)
		return;
	is_embedded = true;
	pthread_atfork(nullptr, nullptr, watch_segments);
	struct sigaction action = {};
	action.sa_handler = ask_for_report;
	action.sa_flags = SA_RESTART;
	sigaction(kPauseSignal, &action, nullptr);
}

bool is_embedded_server()
{
	return is_embedded;
}

} /* namespace vecext::pg */
