/*
 * worker.cpp: see worker.h.
 */
#include <algorithm>
#include <ctime>

#include "workers/worker.h"

extern "C" {
#include "access/xact.h"
#include "miscadmin.h"
#include "pgstat.h"
#include "storage/ipc.h"
#include "utils/memutils.h"

PGDLLEXPORT void vecext_worker_main(Datum argument);
}

#include "workers/catalog.h"
#include "workers/job_rules.h"
#include "workers/process.h"
#include "workers/shared_state.h"

namespace vecext::workers {

namespace {

/* How long a worker keeps its job and its slot while others wait. */
constexpr Milliseconds kTimeSlice = 1000;

TurnFunction turn_functions[kJobKinds];

/* This process, if it is a worker. */
struct {
	Ticket ticket;
	Job job;
	bool is_connected, is_nice, has_lowered, wants_successor;
	bool has_progressed;        /* with this job */
	std::span<Oid> sweep_order; /* of a sweep, in TopMemoryContext; its data is null before the first turn */
} this_worker;

/* ---- the queue ---- */

void begin_job(const QueuedJob &queued)
{
	this_worker.job = queued.job();
	this_worker.has_progressed = false;
}

void release_job(SharedState &state, Release reason)
{
	QueuedJob *queued = state.queue.job_of(this_worker.ticket);
	if (queued == nullptr)
		return;
	queued->index = this_worker.job.index;
	if (this_worker.has_progressed)
		queued->setbacks = 0;
	state.queue.release(*queued, reason, clock_now());
}

bool is_own_kind_of_job(const QueuedJob &queued)
{
	return queued.kind == this_worker.job.kind && queued.database == this_worker.job.database && !queued.is_urgent;
}

/* Whether the queue would give this worker's slot to a job that needs another process. */
bool prefers_another_worker(SharedState &state)
{
	const QueuedJob *next = state.queue.choose(state.budget, state.budget.find(this_worker.ticket), clock_now());
	return next != nullptr && !is_own_kind_of_job(*next);
}

enum class Slice { kRunning, kOver };

/* False if the worker is to end. */
bool change_job(TurnEnd end, Slice slice)
{
	static_assert(static_cast<int>(TurnEnd::kInVain) == static_cast<int>(Release::kInVain));
	bool has_job = false;
	with_state([&](SharedState &state) {
		release_job(state, static_cast<Release>(end));
		if (slice == Slice::kOver && prefers_another_worker(state))
			return;
		if (QueuedJob *next = state.queue.first_for(this_worker.job, clock_now())) {
			Queue::assign(*next, this_worker.ticket);
			begin_job(*next);
			has_job = true;
		}
	});
	return has_job;
}

/* A worker that could not connect would fail for the other jobs of its database too. It may have been dropped. */
void release_job_at_exit(int code, Datum /*argument*/)
{
	const bool has_failed = code != 0 && !was_terminated();
	with_state([&](SharedState &state) {
		release_job(state, has_failed                    ? Release::kFailed
						   : this_worker.wants_successor ? Release::kStarved
														 : Release::kBusy);
		if (has_failed && !this_worker.is_connected)
			state.queue.forget_database(this_worker.job.database);
	});
}

/* If so, it tells the launcher, which may not look before the database is gone. */
bool is_own_database_claimed()
{
	if (!is_database_claimed(MyDatabaseId))
		return false;
	with_state([](SharedState &state) { state.queue.postpone_database(MyDatabaseId, clock_now()); });
	return true;
}

/* ---- turns ---- */

/* A sweep leaves out an index that is busy. Whoever uses that index asks for it again. */
TurnEnd take_turn_of_sweep(TurnFunction take_turn)
{
	Job &job = this_worker.job;
	std::span<Oid> &order = this_worker.sweep_order;
	if (order.data() == nullptr || job.index == InvalidOid) {
		if (order.data() != nullptr)
			pfree(order.data());
		MemoryContext transaction = MemoryContextSwitchTo(TopMemoryContext);
		order = list_indexes();
		MemoryContextSwitchTo(transaction);
	}
	const auto next = std::ranges::lower_bound(order, job.index);
	if (next == order.end())
		return TurnEnd::kDone;
	job.index = *next;
	if (take_turn(job) == TurnEnd::kMore)
		return TurnEnd::kMore;
	job.index++;
	return next + 1 != order.end() ? TurnEnd::kMore : TurnEnd::kDone;
}

TurnEnd take_turn()
{
	const TurnFunction function = turn_functions[static_cast<int>(this_worker.job.kind)];
	if (this_worker.is_nice && !this_worker.has_lowered)
		this_worker.has_lowered = lower_own_priority();
	SetCurrentStatementStartTimestamp();
	StartTransactionCommand();
	const TurnEnd end = this_worker.job.sweeps ? take_turn_of_sweep(function) : function(this_worker.job);
	CommitTransactionCommand();
	pgstat_report_stat(false);
	pgstat_report_activity(STATE_IDLE, nullptr);
	this_worker.has_progressed |= end == TurnEnd::kMore;
	return end;
}

void run_jobs()
{
	const bool shares_time = !rules_of(this_worker.job.kind).keeps_worker;
	for (Milliseconds slice_began = clock_now();;) {
		handle_signals();
		if (is_own_database_claimed())
			return;
		const TurnEnd end = take_turn();
		if (this_worker.wants_successor)
			return;
		const Slice slice = clock_now() - slice_began >= kTimeSlice ? Slice::kOver : Slice::kRunning;
		if (end == TurnEnd::kMore && (slice == Slice::kRunning || !shares_time))
			continue;
		if (!change_job(end, slice))
			return;
		if (slice == Slice::kOver)
			slice_began = clock_now();
	}
}

/* ---- giving way ---- */

bool has_starved_pressing_job()
{
	constexpr Milliseconds kPatience = 3000;
	static Milliseconds starving_since;
	static bool was_starving;
	bool is_starving = false;
	with_state([&](SharedState &state) { is_starving = state.queue.starves_pressing_job(state.budget, clock_now()); });
	if (!was_starving)
		starving_since = clock_now();
	was_starving = is_starving;
	return is_starving && clock_now() - starving_since >= kPatience;
}

} /* namespace */

void define_job(JobKind kind, TurnFunction take_turn)
{
	turn_functions[static_cast<int>(kind)] = take_turn;
}

bool is_worker_for(JobKind kind)
{
	return this_worker.ticket != 0 && this_worker.job.kind == kind;
}

void give_way_if_asked()
{
	constexpr Milliseconds kBetweenLooks = 100;
	static Milliseconds looked_at;
	Assert(this_worker.ticket != 0);
	if (clock_now() - looked_at < kBetweenLooks)
		return;
	looked_at = clock_now();
	if (is_own_database_claimed() || should_give_way() ||
		(!rules_of(this_worker.job.kind).is_pressing && has_starved_pressing_job()))
		proc_exit(0);
}

bool is_slot_wanted()
{
	bool is_wanted = false;
	with_state([&](SharedState &state) { is_wanted = prefers_another_worker(state); });
	return is_wanted;
}

bool is_worker_starved()
{
	constexpr Milliseconds kBetweenLooks = 1000;
	static Milliseconds looked_at = static_cast<Milliseconds>(MyStartTimestamp / 1000);
	static std::clock_t cpu_used_then;
	static bool is_starved;
	if (const Milliseconds passed = clock_now() - looked_at; this_worker.is_nice && passed >= kBetweenLooks) {
		const std::clock_t cpu_used = std::clock();
		is_starved = (cpu_used - cpu_used_then) / (CLOCKS_PER_SEC / 1000) < passed / 4;
		cpu_used_then = cpu_used;
		looked_at += passed;
	}
	return is_starved;
}

void ask_for_successor()
{
	this_worker.wants_successor = true;
}

} /* namespace vecext::workers */

void vecext_worker_main(Datum argument)
{
	using namespace vecext::workers;
	begin_process();
	const Ticket ticket = DatumGetUInt32(argument);
	if (!occupy_slot(ticket))
		proc_exit(0);
	this_worker.ticket = ticket;
	before_shmem_exit(release_job_at_exit, 0);
	with_state([&](SharedState &state) {
		const QueuedJob &queued = *state.queue.job_of(ticket);
		begin_job(queued);
		this_worker.is_nice = rules_of(queued.kind).is_nice && !queued.is_urgent;
	});
	connect_to_database(this_worker.job.database);
	this_worker.is_connected = true;
	run_jobs();
	proc_exit(0);
}
