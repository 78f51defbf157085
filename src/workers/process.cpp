/*
 * process.cpp: see process.h.
 */
#include <algorithm>

#include "workers/process.h"

extern "C" {
#include "access/xlog.h"
#include "catalog/pg_database.h"
#include "miscadmin.h"
#include "postmaster/interrupt.h"
#include "storage/ipc.h"
#include "storage/pmsignal.h"
#include "storage/proc.h"
#include "tcop/tcopprot.h"
#include "utils/guc.h"
}

#include "vecext/platform.h"

#include "pg/as_owner.h"
#include "workers/launcher.h"
#include "workers/shared_state.h"

namespace vecext::workers {

namespace {

/* It gives a process a tenth of the share of others. */
constexpr int kNiceness = 10;

/* For parallel queries, which would otherwise lose their workers to a merge that is only a little faster. */
constexpr int kServerSlotsBesideHelpers = 2;

volatile sig_atomic_t has_got_sigterm = 0;

void on_sigterm(SIGNAL_ARGS)
{
	has_got_sigterm = 1;
	die(postgres_signal_arg);
}

void vacate_slot(int /*code*/, Datum ticket)
{
	with_state([&](SharedState &state) {
		if (Slot *slot = state.budget.find(DatumGetUInt32(ticket)))
			slot->state = SlotState::kExiting;
	});
	wake_launcher();
}

} /* namespace */

BackgroundWorker describe_process(const char *type, const char *function, Oid database, Ticket ticket)
{
	BackgroundWorker worker = {};
	worker.bgw_flags = BGWORKER_SHMEM_ACCESS | BGWORKER_BACKEND_DATABASE_CONNECTION;
	worker.bgw_start_time = BgWorkerStart_ConsistentState;
	worker.bgw_restart_time = BGW_NEVER_RESTART;
	worker.bgw_main_arg = UInt32GetDatum(ticket);
	snprintf(worker.bgw_library_name, sizeof worker.bgw_library_name, "vecext");
	snprintf(worker.bgw_function_name, sizeof worker.bgw_function_name, "%s", function);
	snprintf(worker.bgw_name, BGW_MAXLEN, "%s for database %u", type, database);
	snprintf(worker.bgw_type, BGW_MAXLEN, "%s", type);
	return worker;
}

bool start_helper(const char *function, std::span<const std::byte> order)
{
	Assert(order.size() <= BGW_EXTRALEN);
	if (shared_state() == nullptr)
		return false;
	const int server_slots = free_server_slots();
	Ticket ticket = 0;
	with_state([&](SharedState &state) {
		const Milliseconds now = clock_now();
		state.budget.reap(now);
		const bool has_room = server_slots - state.budget.count(SlotState::kReserved) > kServerSlotsBesideHelpers;
		if (const Slot *slot = has_room ? state.budget.reserve_for_helper(now) : nullptr)
			ticket = slot->ticket;
	});
	if (ticket == 0)
		return false;
	BackgroundWorker helper = describe_process("vecext merge helper", function, MyDatabaseId, ticket);
	helper.bgw_flags |= BGWORKER_CLASS_PARALLEL; /* counts against max_parallel_workers */
	memcpy(helper.bgw_extra, order.data(), order.size());
	if (RegisterDynamicBackgroundWorker(&helper, nullptr))
		return true;
	with_state([&](SharedState &state) {
		if (Slot *slot = state.budget.find(ticket))
			*slot = {};
	});
	return false;
}

/* PostgreSQL does not publish its slots. So this counts the workers that run, and misses those that are
 * starting. A PGPROC may keep the pid of a process that has ended. */
int free_server_slots()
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

void begin_process()
{
	pqsignal(SIGTERM, on_sigterm);
	pqsignal(SIGHUP, SignalHandlerForConfigReload);
	BackgroundWorkerUnblockSignals();
}

bool occupy_slot(Ticket ticket)
{
	if (shared_state() == nullptr)
		return false;
	bool is_reserved = false;
	with_state([&](SharedState &state) {
		Slot *slot = state.budget.find(ticket);
		is_reserved = slot != nullptr;
		if (is_reserved) {
			slot->state = SlotState::kRunning;
			slot->pid = MyProcPid;
		}
	});
	if (is_reserved)
		before_shmem_exit(vacate_slot, UInt32GetDatum(ticket));
	return is_reserved;
}

void connect_to_database(Oid database)
{
	pg::connect_worker(database);
	/* A crash repeats what was not flushed, so no commit waits. Scans must not conflict with serializable ones. */
	constexpr const char *kSettings[][2] = {{"lock_timeout", "0"},
											{"transaction_timeout", "0"},
											{"synchronous_commit", "off"},
											{"zero_damaged_pages", "off"},
											{"default_transaction_isolation", "read committed"}};
	for (const auto &[name, value] : kSettings)
		if (GetConfigOption(name, true, false) != nullptr)
			SetConfigOption(name, value, PGC_SUSET, PGC_S_OVERRIDE);
}

void handle_signals()
{
	CHECK_FOR_INTERRUPTS();
	if (!PostmasterIsAlive())
		proc_exit(1); /* no server starts on these files while one of us is there */
	if (ConfigReloadPending != 0) {
		ConfigReloadPending = 0;
		ProcessConfigFile(PGC_SIGHUP);
	}
}

bool was_terminated()
{
	return has_got_sigterm != 0;
}

bool lower_own_priority()
{
	return platform::set_niceness(kNiceness);
}

/* Replay itself ends the sessions of a database that it drops. */
bool is_database_claimed(Oid database)
{
	if (RecoveryInProgress())
		return false;
	LOCKTAG tag;
	SET_LOCKTAG_OBJECT(tag, InvalidOid, DatabaseRelationId, database, 0);
	if (LockAcquire(&tag, RowExclusiveLock, true, true) == LOCKACQUIRE_NOT_AVAIL)
		return true;
	LockRelease(&tag, RowExclusiveLock, true);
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
	return is_waited_for || is_database_claimed(MyDatabaseId) || !PostmasterIsAlive();
}

} /* namespace vecext::workers */
