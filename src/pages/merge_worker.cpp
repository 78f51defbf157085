/*
 * merge_worker.cpp: see merge_worker.h.
 */
#include "pages/merge_worker.h"

#include <algorithm>
#include <span>

#include "vecext/platform.h"

extern "C" {
#include "access/genam.h"
#include "access/parallel.h"
#include "access/relation.h"
#include "access/xact.h"
#include "access/xlog.h"
#include "catalog/pg_am.h"
#include "catalog/pg_class.h"
#include "catalog/pg_database.h"
#include "commands/defrem.h"
#include "pgstat.h"
#include "postmaster/bgworker.h"
#include "storage/ipc.h"
#include "storage/lmgr.h"
#include "storage/pmsignal.h"
#include "storage/proc.h"
#include "tcop/tcopprot.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"
#include "utils/syscache.h"

PGDLLEXPORT void vecext_merge_worker_main(Datum argument);
}

#include "pages/locks.h"
#include "pages/merge_launcher.h"

namespace vecext::pages {

namespace {

/* How long the one worker of a database stays with an index while others wait. */
constexpr int kMillisecondsPerTurn = 1000;

/* A worker's, so that searches and inserts go first: a tenth of the share of others. */
constexpr int kNiceness = 10;

/* What a worker is told, in bgw_extra. */
struct WorkerOrder {
	Oid database;
	Oid index; /* the first; then what the launcher has requests for */
};
static_assert(sizeof(WorkerOrder) <= BGW_EXTRALEN);

const IndexMethod *methods[2];
size_t method_count;

/* Null unless the relation is an index of ours. */
const IndexMethod *method_of(Relation relation)
{
	for (size_t i = 0; i < method_count; i++)
		if (is_index_of(relation, *methods[i]))
			return methods[i];
	return nullptr;
}

/* Opens an index to merge, without waiting behind DDL; null when it is gone or
 * busy. */
Relation open_for_merge(Oid relid)
{
	if (!ConditionalLockRelationOid(relid, RowExclusiveLock))
		return nullptr;
	Relation index = try_relation_open(relid, NoLock);
	if (index == nullptr) {
		UnlockRelationOid(relid, RowExclusiveLock);
		return nullptr;
	}
	if (method_of(index) != nullptr && index->rd_index->indisready && index->rd_index->indislive)
		return index;
	relation_close(index, RowExclusiveLock);
	return nullptr;
}

/* Ends the worker if its database is claimed. Its rows stay pending until an insertion asks again. */
void leave_claimed_database()
{
	SetCurrentStatementStartTimestamp();
	StartTransactionCommand();
	const bool claimed = database_is_claimed();
	CommitTransactionCommand();
	if (claimed)
		proc_exit(0);
}

/* One transaction of work. False when there is no more for this index. */
bool merge_some(Oid relid)
{
	bool more = false;
	SetCurrentStatementStartTimestamp();
	StartTransactionCommand();
	/* No snapshot: nothing here looks at rows, and one would hold back VACUUM. */
	Relation index = open_for_merge(relid);
	if (index != nullptr) {
		if (ConditionalLockPage(index, kWorkerLock, ExclusiveLock)) {
			more = method_of(index)->merge_in_background(index);
			UnlockPage(index, kWorkerLock, ExclusiveLock);
		}
		relation_close(index, RowExclusiveLock);
	}
	CommitTransactionCommand();
	pgstat_report_activity(STATE_IDLE, nullptr);
	return more;
}

bool start_worker(const WorkerOrder &order, pid_t notify, BackgroundWorkerHandle **handle)
{
	BackgroundWorker worker = database_worker("vecext merge worker", "vecext_merge_worker_main", order.database);
	worker.bgw_notify_pid = notify;
	memcpy(worker.bgw_extra, &order, sizeof order);
	return !IsBinaryUpgrade && RegisterDynamicBackgroundWorker(&worker, handle);
}

} /* namespace */

bool lower_own_priority()
{
	return platform::set_niceness(kNiceness);
}

BackgroundWorker database_worker(const char *type, const char *function, Oid database)
{
	BackgroundWorker worker = {};
	worker.bgw_flags = BGWORKER_SHMEM_ACCESS | BGWORKER_BACKEND_DATABASE_CONNECTION;
	worker.bgw_start_time = BgWorkerStart_RecoveryFinished;
	worker.bgw_restart_time = BGW_NEVER_RESTART;
	snprintf(worker.bgw_library_name, sizeof worker.bgw_library_name, "vecext");
	snprintf(worker.bgw_function_name, sizeof worker.bgw_function_name, "%s", function);
	snprintf(worker.bgw_name, BGW_MAXLEN, "%s for database %u", type, database);
	snprintf(worker.bgw_type, BGW_MAXLEN, "%s", type);
	return worker;
}

/* PostgreSQL does not publish its slots. So this counts the workers that run, and misses those that are
 * starting. A PGPROC may keep the pid of a process that has ended. */
int free_worker_slots()
{
	int slots = max_worker_processes;
	for (const PGPROC &process : std::span(ProcGlobal->allProcs, ProcGlobal->allProcCount)) {
		const pid_t pid = process.pid;
		if (process.procgloballist == &ProcGlobal->bgworkerFreeProcs && pid != 0 &&
			GetBackgroundWorkerTypeByPid(pid) != nullptr)
			slots--;
	}
	return slots;
}

void register_merges(const IndexMethod &method)
{
	Assert(method_count < lengthof(methods));
	methods[method_count++] = &method;
}

BackgroundWorkerHandle *start_database_worker(Oid database, Oid index, pid_t notify)
{
	BackgroundWorkerHandle *handle = nullptr;
	return start_worker({database, index}, notify, &handle) ? handle : nullptr;
}

bool database_is_claimed()
{
	LOCKTAG tag;
	SET_LOCKTAG_OBJECT(tag, InvalidOid, DatabaseRelationId, MyDatabaseId, 0);
	if (LockAcquire(&tag, RowExclusiveLock, false, true) == LOCKACQUIRE_NOT_AVAIL)
		return true;
	LockRelease(&tag, RowExclusiveLock, false);
	return false;
}

/* LockHasWaiters() cannot serve, because it fails for a lock on the fast path. */
bool should_give_way()
{
	LockData *data = GetLockStatusData();
	const std::span<LockInstanceData> locks(data->locks, data->nelements);
	const auto others = std::ranges::partition(locks, [](const LockInstanceData &lock) {
		const auto type = lock.locktag.locktag_type;
		return lock.pid == MyProcPid && (type == LOCKTAG_RELATION || type == LOCKTAG_VIRTUALTRANSACTION);
	});
	const bool is_waited_for = std::ranges::any_of(others, [&](const LockInstanceData &other) {
		const LOCKMASK conflicts = GetLockTagsMethodTable(&other.locktag)->conflictTab[other.waitLockMode];
		return std::any_of(locks.begin(), others.begin(), [&](const LockInstanceData &own) {
			return (own.holdMask & conflicts) != 0 && memcmp(&own.locktag, &other.locktag, sizeof(LOCKTAG)) == 0;
		});
	});
	pfree(data->locks);
	pfree(data);
	return is_waited_for || database_is_claimed() || !PostmasterIsAlive();
}

bool is_ours_alone(Relation index)
{
	return RelationUsesLocalBuffers(index) || CheckRelationLockedByMe(index, AccessExclusiveLock, false);
}

void ask_for_merge(Relation index)
{
	if (RecoveryInProgress() || RelationUsesLocalBuffers(index) || IsParallelWorker())
		return;
	/* A worker at work needs no second one. */
	if (!ConditionalLockPage(index, kWorkerLock, ExclusiveLock))
		return;
	UnlockPage(index, kWorkerLock, ExclusiveLock);
	if (merge_launcher_runs())
		request_merge_from_launcher(MyDatabaseId, RelationGetRelid(index));
	else
		start_worker({MyDatabaseId, RelationGetRelid(index)}, 0, nullptr);
}

} /* namespace vecext::pages */

void vecext_merge_worker_main(Datum)
{
	using namespace vecext::pages;
	WorkerOrder order;
	memcpy(&order, MyBgworkerEntry->bgw_extra, sizeof order);
	pqsignal(SIGTERM, die);
	pqsignal(SIGHUP, SIG_IGN);
	BackgroundWorkerUnblockSignals();
	bool lowered = lower_own_priority();
	BackgroundWorkerInitializeConnectionByOid(order.database, InvalidOid, 0);
	/* A crash repeats a merge that was not flushed: nothing is lost by not waiting. */
	SetConfigOption("synchronous_commit", "off", PGC_USERSET, PGC_S_SESSION);
	for (Oid index = order.index; index != InvalidOid; index = take_merge_request(order.database)) {
		const TimestampTz end = TimestampTzPlusMilliseconds(GetCurrentTimestamp(), kMillisecondsPerTurn);
		bool more;
		do {
			leave_claimed_database();
			CHECK_FOR_INTERRUPTS();
			if (!PostmasterIsAlive())
				proc_exit(1); /* no server starts on these files while one of us is there */
			lowered = lowered || lower_own_priority();
			more = merge_some(index);
		} while (more && (!merge_launcher_runs() || GetCurrentTimestamp() < end));
		if (more)
			request_merge_from_launcher(order.database, index);
	}
	proc_exit(0);
}
