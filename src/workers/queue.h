/*
 * queue.h: the jobs of all databases, in the order in which they get their turn.
 *
 * Invariants:
 *   1. A job has one entry, from its request until its last rest is long over.
 *   2. A wanted job is lost only if more pairs of a database and a kind have work than the queue has entries.
 *      Before that, the jobs of such a pair are folded into one sweep.
 *
 * The queue is a part of the shared state (shared_state.h), whose lock the caller holds. A pointer to an entry is
 * valid until the queue changes.
 */
#pragma once

#include "workers/budget.h"

namespace vecext::workers {

struct QueuedJob {
	Oid database;
	Oid index; /* a sweep goes on with the first index from here */
	Milliseconds rests_until;
	Ticket worker; /* 0 unless it is running */
	JobKind kind;
	uint8 setbacks; /* since its last progress; each makes the next rest four times as long */
	bool sweeps : 1;
	bool is_wanted : 1;          /* a run is owed that has not begun */
	bool is_urgent : 1;          /* it gets a new worker, which keeps normal priority */
	bool was_busy : 1;           /* it rests because another session was in its way */
	bool was_claimed : 1;        /* its database was, so that may be gone */
	bool is_put_off : 1 = false; /* it rests until its requests pause */

	Job job() const { return {kind, database, index, sweeps}; }
	bool is_waiting() const { return is_wanted && worker == 0; }
	/* 0 if it does not rest. */
	Milliseconds rest_left(Milliseconds now) const;
	/* Whether a worker could begin it now. */
	bool is_due(Milliseconds now) const;
};

/* Why a worker lets go of its job. The first four are those of TurnEnd. */
enum class Release : uint8 { kDone, kMore, kBusy, kInVain, kFailed, kStarved };

/* Zero bytes are an empty queue. */
class Queue {
public:
	static constexpr uint32 kMostJobs = 1024;

	std::span<QueuedJob> jobs() { return {jobs_, count_}; }

	/* False if this has changed nothing for the launcher. */
	bool add(const Job &job, Milliseconds now, Milliseconds pause = 0);

	bool is_put_off(const Job &job, Milliseconds now);

	/* The job that should get the next free slot; null if none may have it. `leaving` is a worker that offers its own
	 * slot, or null. */
	QueuedJob *choose(Budget &budget, const Slot *leaving, Milliseconds now);

	/* The first job that a running worker could go on with; null if there is none. */
	QueuedJob *first_for(const Job &last, Milliseconds now);

	/* Whether a merge or a copy is due while no worker of its kind runs. */
	bool starves_pressing_job(Budget &budget, Milliseconds now);

	static void assign(QueuedJob &queued, Ticket worker);
	QueuedJob *job_of(Ticket worker);

	/* A job that is still wanted goes to the back, and an urgent one to the front. */
	void release(QueuedJob &queued, Release reason, Milliseconds now);

	/* For a database that somebody has claimed. */
	void postpone_database(Oid database, Milliseconds until);
	/* Its running jobs stay. */
	void forget_database(Oid database);

private:
	template <class Predicate> void remove_if(Predicate predicate);
	bool make_room(Milliseconds now);
	void fold_into_sweep(QueuedJob &queued);

	uint32 count_;
	QueuedJob jobs_[kMostJobs];
};

} /* namespace vecext::workers */
