/*
 * merge_launcher.cpp: see merge_launcher.h.
 */
#include "pages/merge_launcher.h"

#include <algorithm>
#include <span>

extern "C" {
#include "pgstat.h"
#include "postmaster/bgworker.h"
#include "storage/ipc.h"
#include "storage/latch.h"
#include "storage/lwlock.h"
#include "storage/proc.h"
#include "storage/shmem.h"
#include "storage/spin.h"
#include "tcop/tcopprot.h"
#include "utils/wait_event.h"

PGDLLEXPORT void vecext_merge_launcher_main(Datum argument);
}

#include "pages/merge_worker.h"
#include "pages/placed_files.h"

namespace vecext::pages {

namespace {

constexpr int kMaxRequests = 1024;
constexpr int kMaxWorkers = 64;
/* The launcher looks for itself now and then, should a wake-up be lost. */
constexpr long kNapMilliseconds = 10000;

struct MergeRequests {
	slock_t mutex;
	PGPROC *launcher; /* null while none runs */
	int count;
	MergeRequest requests[kMaxRequests];
};

MergeRequests *shared;

void forget_launcher(int, Datum)
{
	SpinLockAcquire(&shared->mutex);
	shared->launcher = nullptr;
	SpinLockRelease(&shared->mutex);
}

/* A worker of the launcher's. */
struct RunningWorker {
	MergeRequest first;
	BackgroundWorkerHandle *handle;
};

/* Forgets workers that ended. */
void reap(RunningWorker *workers, int *count)
{
	int running = 0;
	for (int i = 0; i < *count; i++) {
		pid_t pid;
		const BgwHandleStatus status = GetBackgroundWorkerPid(workers[i].handle, &pid);
		if (status == BGWH_STOPPED)
			pfree(workers[i].handle);
		else
			workers[running++] = workers[i];
	}
	*count = running;
}

bool is_same_index(const MergeRequest &a, const MergeRequest &b)
{
	return a.database == b.database && a.index == b.index;
}

/* The first request that gets a new worker. Its database is InvalidOid if there is none. */
MergeRequest request_to_serve(std::span<const RunningWorker> workers)
{
	const bool has_room = std::ssize(workers) < max_worker_processes / 4;
	MergeRequest found = {InvalidOid, InvalidOid};
	SpinLockAcquire(&shared->mutex);
	for (int i = 0; i < shared->count && found.database == InvalidOid; i++) {
		const MergeRequest &request = shared->requests[i];
		const auto will_serve = [&](const RunningWorker &worker) {
			return has_room ? is_same_index(worker.first, request) : worker.first.database == request.database;
		};
		if (request.is_urgent || std::ranges::none_of(workers, will_serve))
			found = request;
	}
	SpinLockRelease(&shared->mutex);
	return found;
}

/* Call with the mutex held. Requests keep their order, so that each comes to its turn. */
void remove_request(int place)
{
	MergeRequest *request = &shared->requests[place];
	memmove(request, request + 1, sizeof(MergeRequest) * (--shared->count - place));
}

void forget_request(const MergeRequest &request)
{
	SpinLockAcquire(&shared->mutex);
	for (int i = shared->count - 1; i >= 0; i--)
		if (is_same_index(shared->requests[i], request))
			remove_request(i);
	SpinLockRelease(&shared->mutex);
}

/* A worker is told its first request, which is forgotten whatever becomes of the
 * worker: where the database was dropped meanwhile, none would ever take it. */
void serve(RunningWorker *workers, int *count)
{
	reap(workers, count);
	while (*count < kMaxWorkers) {
		const MergeRequest request = request_to_serve({workers, workers + *count});
		if (request.database == InvalidOid)
			return;
		BackgroundWorkerHandle *handle = start_database_worker(request, MyProcPid);
		if (handle == nullptr)
			return; /* no worker slot is free: the next nap tries again */
		forget_request(request);
		workers[(*count)++] = {request, handle};
	}
}

} /* namespace */

void define_merge_launcher()
{
	if (!process_shared_preload_libraries_in_progress)
		return;

	BackgroundWorker worker = {};
	worker.bgw_flags = BGWORKER_SHMEM_ACCESS;
	worker.bgw_start_time = BgWorkerStart_RecoveryFinished;
	worker.bgw_restart_time = 5;
	snprintf(worker.bgw_library_name, sizeof worker.bgw_library_name, "vecext");
	snprintf(worker.bgw_function_name, sizeof worker.bgw_function_name, "vecext_merge_launcher_main");
	snprintf(worker.bgw_name, BGW_MAXLEN, "vecext merge launcher");
	snprintf(worker.bgw_type, BGW_MAXLEN, "vecext merge launcher");
	if (!IsBinaryUpgrade) /* pg_upgrade drops databases and replaces files, so no worker may use them */
		RegisterBackgroundWorker(&worker);
}

void request_launcher_memory()
{
	RequestAddinShmemSpace(MAXALIGN(sizeof(MergeRequests)));
}

void attach_launcher_memory()
{
	LWLockAcquire(AddinShmemInitLock, LW_EXCLUSIVE);
	bool found;
	shared = static_cast<MergeRequests *>(ShmemInitStruct("vecext merge requests", sizeof(MergeRequests), &found));
	if (!found) {
		memset(static_cast<void *>(shared), 0, sizeof *shared);
		SpinLockInit(&shared->mutex);
	}
	LWLockRelease(AddinShmemInitLock);
}

bool merge_launcher_runs()
{
	if (shared == nullptr)
		return false;
	SpinLockAcquire(&shared->mutex);
	const bool runs = shared->launcher != nullptr;
	SpinLockRelease(&shared->mutex);
	return runs;
}

void request_merge_from_launcher(const MergeRequest &request)
{
	SpinLockAcquire(&shared->mutex);
	int place = 0;
	while (place < shared->count && !is_same_index(shared->requests[place], request))
		place++;
	if (place < shared->count)
		shared->requests[place].is_urgent |= request.is_urgent;
	else if (place < kMaxRequests)
		shared->requests[shared->count++] = request;
	PGPROC *launcher = shared->launcher;
	SpinLockRelease(&shared->mutex);
	if (launcher != nullptr)
		SetLatch(&launcher->procLatch);
}

Oid take_merge_request(Oid database)
{
	if (shared == nullptr)
		return InvalidOid;
	Oid index = InvalidOid;
	SpinLockAcquire(&shared->mutex);
	for (int i = 0; i < shared->count && index == InvalidOid; i++)
		if (shared->requests[i].database == database && !shared->requests[i].is_urgent) {
			index = shared->requests[i].index;
			remove_request(i);
		}
	SpinLockRelease(&shared->mutex);
	return index;
}

} /* namespace vecext::pages */

void vecext_merge_launcher_main(Datum)
{
	using namespace vecext::pages;
	pqsignal(SIGTERM, die);
	BackgroundWorkerUnblockSignals();
	on_shmem_exit(forget_launcher, 0);
	SpinLockAcquire(&shared->mutex);
	shared->launcher = MyProc;
	SpinLockRelease(&shared->mutex);
	RunningWorker workers[kMaxWorkers];
	int count = 0;
	request_visits_everywhere();
	for (;;) {
		serve(workers, &count);
		start_keeper_if_requested();
		(void)WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH, kNapMilliseconds, PG_WAIT_EXTENSION);
		ResetLatch(MyLatch);
		CHECK_FOR_INTERRUPTS();
	}
}
