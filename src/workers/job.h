/*
 * job.h: the work that sessions leave to background workers, and how they ask for it (README.md).
 */
#pragma once

#include "pg/compat.h"

namespace vecext::workers {

enum class JobKind : uint8 {
	kCopy,    /* builds the packed copies of a database, and refreshes them on a standby */
	kMerge,   /* merges the pending rows of an index */
	kLoad,    /* loads the cached and pinned indexes of a database */
	kMeasure, /* measures the recall of an index */
};
constexpr int kJobKinds = 4;

struct Job {
	JobKind kind;
	Oid database;
	Oid index = InvalidOid; /* invalid for the kinds that serve a whole database */
	bool sweeps = false;    /* nobody asked for this index: the job visits every index, in the order of their OIDs */
};

enum class TurnEnd : uint8 {
	kDone,
	kMore,
	kBusy,   /* another session is in the way, so the job is tried again later */
	kInVain, /* the job is over, and a repetition must wait longer each time */
};

/* Does a part of a job, in a transaction that has no snapshot yet. It must not queue for the lock of a relation. A
 * long turn calls give_way_if_asked() of worker.h. An error ends the worker, and the job is tried a few more times. */
using TurnFunction = TurnEnd (*)(const Job &job);

/* In _PG_init. */
void define_job(JobKind kind, TurnFunction take_turn);

/* Queues a job, unless it is queued already. A job that is running runs once more. This never waits and raises no
 * error, so a commit may call it. Without a free worker slot the job stays in the queue. */
void request(const Job &job);

/* The same, but the job rests until such requests have paused for that long. A running job begins to rest at the end
 * of its time slice. A plain request ends the rest, and is not put off again before it has had its turn. */
void request_after_pause(const Job &job, uint32 milliseconds);

/* Whether the job still rests because of request_after_pause(). */
bool is_put_off(const Job &job);

/* Queues a job for all databases except templates. A kind that serves single indexes sweeps them. */
void request_everywhere(JobKind kind);

/* Whether a job of this kind is waiting or running. */
bool has_jobs(JobKind kind);

} /* namespace vecext::workers */
