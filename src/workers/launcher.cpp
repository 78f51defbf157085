/*
 * launcher.cpp: see launcher.h.
 */
#include <algorithm>
#include <utility>

#include "workers/launcher.h"

extern "C" {
#include "access/xact.h"
#include "access/xlog.h"
#include "common/pg_prng.h"
#include "miscadmin.h"
#include "storage/ipc.h"
#include "utils/memutils.h"
#include "utils/wait_event.h"

PGDLLEXPORT void vecext_launcher_main(Datum argument);
}

#include "workers/catalog.h"
#include "workers/job_rules.h"
#include "workers/process.h"
#include "workers/shared_state.h"

namespace vecext::workers {

namespace {

constexpr Milliseconds kNapForExit = 10;    /* of a process whose slot is needed */
constexpr Milliseconds kNapForOthers = 250; /* who have the server's slots, or a database */
constexpr Milliseconds kNapWhileWorking = 1000, kLongestNap = 10000;
constexpr Milliseconds kIdleBeforeEnd = 2000;

bool has_preloaded_launcher;

Duty duties[3];
size_t duty_count;

/* pg_stat_activity must go on showing the placement keeper under its released name. */
BackgroundWorker describe_launcher(Ticket ticket)
{
	BackgroundWorker launcher = describe_process("vecext placement keeper", "vecext_launcher_main", InvalidOid, ticket);
	snprintf(launcher.bgw_name, BGW_MAXLEN, "vecext launcher");
	launcher.bgw_restart_time = 1; /* second; PostgreSQL forgets a worker that ends normally */
	return launcher;
}

/* ---- rounds ---- */

bool is_round_ready(SharedState &state, JobKind kind)
{
	const auto is_waiting = [&](const QueuedJob &queued) { return queued.kind == kind && queued.is_due(clock_now()); };
	return state.rounds[static_cast<int>(kind)].is_due && !(rules_of(kind).needs_primary && RecoveryInProgress()) &&
		   std::ranges::count_if(state.queue.jobs(), is_waiting) < Budget::kMostSlots;
}

/* Queues the jobs of a few more databases. A visit to a template would delay CREATE DATABASE. */
void advance_round(JobKind kind)
{
	constexpr int kDatabasesAtOnce = 64;
	const std::span<const Database> databases = list_databases();
	with_state([&](SharedState &state) {
		Round &round = state.rounds[static_cast<int>(kind)];
		auto next = std::ranges::lower_bound(databases, round.next_database, {}, &Database::id);
		for (int i = 0; i < kDatabasesAtOnce && next != databases.end(); i++, ++next)
			if (next->allows_connections && !next->is_template)
				state.queue.add({kind, next->id, InvalidOid, rules_of(kind).serves_one_index}, clock_now());
		round = next != databases.end() ? Round{true, next->id} : Round{};
	});
}

Milliseconds advance_rounds()
{
	Milliseconds nap = kNoMoreWork;
	for (int number = 0; number < kJobKinds; number++) {
		const auto kind = static_cast<JobKind>(number);
		bool is_ready = false;
		with_state([&](SharedState &state) { is_ready = is_round_ready(state, kind); });
		if (is_ready) {
			advance_round(kind);
			nap = 0;
		}
	}
	return nap;
}

/* ---- workers ---- */

enum class Launch { kStarted, kNothingToStart, kNoServerSlot };

bool is_dropped(Oid database)
{
	return !std::ranges::binary_search(list_databases(), database, {}, &Database::id);
}

/* A worker for a claimed database would only wait for the claim, and keep a slot meanwhile. One for a dropped database
 * would log an error. The catalog is asked only after a claim, because that connects the launcher. */
Launch launch_worker()
{
	Job job = {};
	Ticket ticket = 0;
	bool was_claimed = false;
	with_state([&](SharedState &state) {
		QueuedJob *queued = state.queue.choose(state.budget, nullptr, clock_now());
		if (Slot *slot = queued != nullptr ? state.budget.reserve_for_worker(queued->kind, clock_now()) : nullptr) {
			was_claimed = queued->was_claimed;
			Queue::assign(*queued, slot->ticket);
			job = queued->job();
			ticket = slot->ticket;
		}
	});
	if (ticket == 0)
		return Launch::kNothingToStart;
	const bool is_claimed = is_database_claimed(job.database);
	const bool is_gone = !is_claimed && was_claimed && is_dropped(job.database);
	BackgroundWorker worker =
		describe_process(rules_of(job.kind).backend_type, "vecext_worker_main", job.database, ticket);
	if (!is_claimed && !is_gone && RegisterDynamicBackgroundWorker(&worker, nullptr))
		return Launch::kStarted;
	with_state([&](SharedState &state) {
		QueuedJob &queued = *state.queue.job_of(ticket);
		queued.worker = 0;
		queued.is_wanted = true;
		if (Slot *slot = state.budget.find(ticket))
			*slot = {};
		if (is_claimed)
			state.queue.postpone_database(job.database, clock_now() + kNapForOthers);
		else if (is_gone)
			state.queue.forget_database(job.database);
	});
	return is_claimed || is_gone ? Launch::kStarted : Launch::kNoServerSlot;
}

/* Takes back the jobs of workers that never came, as when the postmaster could not fork. */
void reap_workers(SharedState &state)
{
	state.budget.reap(clock_now());
	const auto is_orphan = [&](const QueuedJob &queued) {
		return queued.worker != 0 && state.budget.find(queued.worker) == nullptr;
	};
	const std::span<QueuedJob> jobs = state.queue.jobs();
	for (auto job = std::ranges::find_if(jobs, is_orphan); job != jobs.end();
		 job = std::ranges::find_if(jobs, is_orphan))
		state.queue.release(*job, Release::kFailed, clock_now());
}

Milliseconds time_until_next_launch(SharedState &state)
{
	const Milliseconds now = clock_now();
	const bool awaits_exit = state.budget.count(SlotState::kExiting) > 0;
	Milliseconds nap = kNoMoreWork;
	for (const QueuedJob &queued : state.queue.jobs()) {
		if (queued.is_waiting() && queued.rest_left(now) > 0)
			nap = Min(nap, queued.rest_left(now));
		else if (queued.is_due(now) && awaits_exit)
			nap = Min(nap, kNapForExit);
		else if (queued.is_wanted || queued.worker != 0)
			nap = Min(nap, kNapWhileWorking);
	}
	return nap;
}

/* Once for each shortage. */
void report_shortage(bool is_short)
{
	constexpr Milliseconds kPatience = 30000;
	static Milliseconds short_since;
	static bool was_short, has_reported;
	if (!is_short || !was_short) {
		short_since = clock_now();
		has_reported = false;
	}
	was_short = is_short;
	if (has_reported || clock_now() - short_since < kPatience)
		return;
	has_reported = true;
	ereport(LOG, (errmsg("the background jobs of vecext wait, because no worker slot is free"),
				  errhint("Raise max_worker_processes.")));
}

Milliseconds launch_workers()
{
	/* Before the launches, so that a rest that ends during them is not slept through. */
	Milliseconds nap = kNoMoreWork;
	with_state([&](SharedState &state) {
		reap_workers(state);
		nap = time_until_next_launch(state);
	});
	Launch launch = Launch::kStarted;
	while (launch == Launch::kStarted)
		launch = launch_worker();
	bool has_workers = false;
	with_state([&](SharedState &state) {
		nap = Min(nap, time_until_next_launch(state));
		has_workers = std::ranges::any_of(state.budget.slots(), &Slot::is_worker);
	});
	report_shortage(launch == Launch::kNoServerSlot && !has_workers);
	return launch == Launch::kNoServerSlot ? Min(nap, kNapForOthers) : nap;
}

/* ---- the process ---- */

void leave_office(int /*code*/, Datum /*argument*/)
{
	with_state([](SharedState &state) {
		if (state.launcher == MyLatch)
			state.launcher = nullptr;
	});
}

/* False if there is another launcher. One that the state does not know has come with the server, or after a crash.
 * The requests of before are lost then, so it looks for work everywhere. */
bool take_office(Ticket ticket)
{
	bool is_unknown = false, is_first = false;
	before_shmem_exit(leave_office, 0);
	with_state([&](SharedState &state) {
		is_unknown = state.launcher_ticket != ticket;
		is_first = state.launcher == nullptr;
		if (is_first) {
			state.lacks_launcher = false;
			state.launcher = MyLatch;
			state.launcher_ticket = ticket;
		}
	});
	if (is_unknown)
		for (const JobKind kind : {JobKind::kLoad, JobKind::kMerge, JobKind::kMeasure})
			request_everywhere(kind);
	return is_first;
}

/* A call either comes before this, or finds no launcher and starts one. */
bool resign()
{
	bool has_resigned = false;
	with_state([&](SharedState &state) {
		has_resigned = !state.is_called;
		if (has_resigned) {
			state.launcher = nullptr;
			state.launcher_ticket = 0;
		}
	});
	return has_resigned;
}

/* The former primary's queue is lost, but the rows that waited in it have been replayed. */
void follow_promotion()
{
	static bool was_standby;
	if (std::exchange(was_standby, RecoveryInProgress()) && !was_standby)
		for (const JobKind kind : {JobKind::kMerge, JobKind::kMeasure})
			request_everywhere(kind);
}

Milliseconds do_all_work()
{
	follow_promotion();
	with_state([](SharedState &state) { state.is_called = false; });
	Milliseconds nap = kNoMoreWork;
	for (const Duty duty : std::span(duties, duty_count))
		nap = std::min(nap, duty());
	nap = std::min(nap, advance_rounds());
	return std::min(nap, launch_workers());
}

/* A wait for a lock of the catalog may have reset the latch, so the flag is read too. */
void sleep_unless_called(Milliseconds nap)
{
	bool is_called = false;
	with_state([&](SharedState &state) { is_called = state.is_called; });
	if (!is_called)
		(void)WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH, nap, PG_WAIT_EXTENSION);
	ResetLatch(MyLatch);
}

void run_launcher()
{
	MemoryContext scratch = AllocSetContextCreate(TopMemoryContext, "vecext launcher", ALLOCSET_DEFAULT_SIZES);
	for (Milliseconds busy_at = clock_now();;) {
		handle_signals();
		MemoryContextSwitchTo(scratch);
		const Milliseconds nap = do_all_work();
		MemoryContextSwitchTo(TopMemoryContext);
		MemoryContextReset(scratch);
		if (nap != kNoMoreWork || has_preloaded_launcher) {
			sleep_unless_called(Min(nap, kLongestNap));
			busy_at = clock_now();
		} else if (clock_now() - busy_at < kIdleBeforeEnd) {
			sleep_unless_called(kIdleBeforeEnd);
		} else if (resign()) {
			return;
		}
	}
}

/* Without a launcher, nobody else would notice that the server has a free slot again. */
void call_missing_launcher(XactEvent event, void * /*argument*/)
{
	constexpr Milliseconds kBetweenTries = 1000;
	static Milliseconds tried_at;
	if (event != XACT_EVENT_COMMIT || shared_state() == nullptr || !shared_state()->lacks_launcher ||
		clock_now() - tried_at < kBetweenTries)
		return;
	tried_at = clock_now();
	call_launcher();
}

} /* namespace */

void define_duty(Duty duty)
{
	Assert(duty_count < lengthof(duties));
	duties[duty_count++] = duty;
}

void define_launcher()
{
	has_preloaded_launcher = process_shared_preload_libraries_in_progress && !IsBinaryUpgrade;
	if (has_preloaded_launcher) {
		BackgroundWorker launcher = describe_launcher(1);
		RegisterBackgroundWorker(&launcher);
	} else if (!IsBinaryUpgrade) {
		RegisterXactCallback(call_missing_launcher, nullptr);
	}
}

void wake_launcher()
{
	Latch *launcher = nullptr;
	with_state([&](SharedState &state) {
		state.is_called = true;
		launcher = state.launcher;
	});
	if (launcher != nullptr)
		SetLatch(launcher);
}

/* The ticket is random, so that a launcher from before a crash cannot have it. */
bool call_launcher()
{
	if (IsBinaryUpgrade || shared_state() == nullptr)
		return false;
	wake_launcher();
	bool is_registered = false;
	const Ticket ticket = pg_prng_uint32(&pg_global_prng_state) | 1;
	with_state([&](SharedState &state) {
		is_registered = state.launcher_ticket != 0;
		if (!is_registered && !has_preloaded_launcher)
			state.launcher_ticket = ticket;
	});
	if (is_registered || has_preloaded_launcher)
		return is_registered || free_server_slots() > 0;
	BackgroundWorker launcher = describe_launcher(ticket);
	if (RegisterDynamicBackgroundWorker(&launcher, nullptr))
		return true;
	with_state([&](SharedState &state) {
		if (state.launcher_ticket == ticket) {
			state.launcher_ticket = 0;
			state.lacks_launcher = true;
		}
	});
	return false;
}

} /* namespace vecext::workers */

void vecext_launcher_main(Datum argument)
{
	using namespace vecext::workers;
	begin_process();
	if (shared_state() != nullptr && take_office(DatumGetUInt32(argument)))
		run_launcher();
	proc_exit(0);
}
