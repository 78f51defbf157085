/*
 * merge_worker.cpp: see merge_worker.h.
 */
#include "pages/merge_worker.h"

#include <algorithm>
#include <ctime>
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
#include "pg/as_owner.h"

namespace vecext::pages {

namespace {

/* How long a worker stays with an index while others wait. */
constexpr int kMillisecondsPerTurn = 1000;

/* A worker's, so that searches and inserts go first: a tenth of the share of others. */
constexpr int kNiceness = 10;

static_assert(sizeof(MergeRequest) <= BGW_EXTRALEN, "a worker gets its first request there");

/* This process, if it is a merge worker. */
struct {
	bool is_nice, has_lowered, wants_successor;
	/* What is_worker_starved() last found, and when. */
	bool is_starved;
	TimestampTz looked_at;
	std::clock_t cpu_used;
} this_worker;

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

bool start_worker(const MergeRequest &order, pid_t notify, BackgroundWorkerHandle **handle)
{
	BackgroundWorker worker = database_worker("vecext merge worker", "vecext_merge_worker_main", order.database);
	worker.bgw_notify_pid = notify;
	memcpy(worker.bgw_extra, &order, sizeof order);
	return !IsBinaryUpgrade && RegisterDynamicBackgroundWorker(&worker, handle);
}

bool send_request(const MergeRequest &request)
{
	if (!merge_launcher_runs())
		return start_worker(request, 0, nullptr);
	request_merge_from_launcher(request);
	return true;
}

/* Merges an index for one turn. Returns the index for the next, or InvalidOid if the worker is to end. */
Oid take_merge_turn(Oid index)
{
	const TimestampTz end = TimestampTzPlusMilliseconds(GetCurrentTimestamp(), kMillisecondsPerTurn);
	do {
		leave_claimed_database();
		CHECK_FOR_INTERRUPTS();
		if (!PostmasterIsAlive())
			proc_exit(1); /* no server starts on these files while one of us is there */
		if (this_worker.is_nice && !this_worker.has_lowered)
			this_worker.has_lowered = lower_own_priority();
		const bool more = merge_some(index);
		if (this_worker.wants_successor && send_request({MyDatabaseId, index, true}))
			return InvalidOid;
		if (!more)
			return take_merge_request(MyDatabaseId);
	} while (GetCurrentTimestamp() < end);
	const Oid next = take_merge_request(MyDatabaseId);
	if (next == InvalidOid || next == index)
		return index;
	request_merge_from_launcher({MyDatabaseId, index});
	return next;
}

} /* namespace */

bool is_worker_starved()
{
	constexpr int kMillisecondsPerLook = 1000;
	const TimestampTz now = GetCurrentTimestamp();
	if (this_worker.is_nice && TimestampDifferenceExceeds(this_worker.looked_at, now, kMillisecondsPerLook)) {
		static_assert(CLOCKS_PER_SEC == USECS_PER_SEC);
		const std::clock_t cpu_used = std::clock();
		this_worker.is_starved = cpu_used - this_worker.cpu_used < (now - this_worker.looked_at) / 4;
		this_worker.cpu_used = cpu_used;
		this_worker.looked_at = now;
	}
	return this_worker.is_starved;
}

bool ask_for_successor()
{
	this_worker.wants_successor = merge_launcher_runs() || free_worker_slots() > 0;
	return this_worker.wants_successor;
}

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

BackgroundWorkerHandle *start_database_worker(const MergeRequest &request, pid_t notify)
{
	BackgroundWorkerHandle *handle = nullptr;
	return start_worker(request, notify, &handle) ? handle : nullptr;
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
	send_request({MyDatabaseId, RelationGetRelid(index)});
}

} /* namespace vecext::pages */

void vecext_merge_worker_main(Datum)
{
	using namespace vecext::pages;
	MergeRequest order = {};
	memcpy(&order, MyBgworkerEntry->bgw_extra, sizeof order);
	pqsignal(SIGTERM, die);
	pqsignal(SIGHUP, SIG_IGN);
	BackgroundWorkerUnblockSignals();
	vecext::pg::connect_worker(order.database);
	/* A crash repeats a merge that was not flushed: nothing is lost by not waiting. */
	SetConfigOption("synchronous_commit", "off", PGC_USERSET, PGC_S_SESSION);
	this_worker.is_nice = !order.is_urgent;
	this_worker.looked_at = GetCurrentTimestamp();
	for (Oid index = order.index; index != InvalidOid;)
		index = take_merge_turn(index);
	proc_exit(0);
}
