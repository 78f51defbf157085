/*
 * merge_worker.h: merging the pending segment in the background.
 *
 * The inserter that takes an index past its pending_limit asks for a merge. Where
 * the library is preloaded, the launcher (merge_launcher.h) has it done by a
 * worker of the database; else the inserter starts a dynamic background worker for
 * the index. Workers merge in short transactions until the segment is below half
 * the limit, and end. They leave an index to VACUUM, and a database to whoever waits
 * for it to have no sessions. At most one works on an index (kWorkerLock). None is started
 * in recovery, for temporary tables, or when max_worker_processes leaves no room:
 * then VACUUM, a merge by hand or, far beyond the limit, inserters do the work.
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "postmaster/bgworker.h"
#include "utils/rel.h"
}

#include "pages/index_method.h"
#include "pages/merge_launcher.h"

namespace vecext::pages {

/* In _PG_init: lets workers serve the indexes of an access method. */
void register_merges(const IndexMethod &method);

/* Whether somebody waits for the sessions of this database to end, to drop, rename or
 * copy it. PostgreSQL asks only autovacuum to, and gives up after five seconds. */
bool database_is_claimed();

/* Whether a worker should drop a long job: the server has died, the database is claimed, or somebody waits for a
 * relation that the worker has locked, or for its transaction. It reads the whole lock table. */
bool should_give_way();

/* Whether no worker could open the index: it is a temporary one, or this transaction has
 * locked it, as it does when it makes the index or empties the table. */
bool is_ours_alone(Relation index);

/* Asks for a merge; returns at once, whether or not somebody will do it. */
void ask_for_merge(Relation index);

/* The description of a worker that connects to a database and is not restarted. `type` is its backend_type. */
BackgroundWorker database_worker(const char *type, const char *function, Oid database);

/* About how many more background workers the server can start. */
int free_worker_slots();

/* Lets searches and inserts go before this process. False if it is to be tried again later. */
bool lower_own_priority();

/* Whether this is a merge worker with low priority that has lately got less than a quarter of a processor. */
bool is_worker_starved();

/* A process cannot raise its priority again. So the worker ends after this transaction, and one with normal priority
 * takes its place. False if there is no slot for that one. */
bool ask_for_successor();

/* Starts a worker that merges an index and then serves the requests of its database;
 * null when there is no room for one. `notify` is told when it starts and ends. */
BackgroundWorkerHandle *start_database_worker(const MergeRequest &request, pid_t notify);

} /* namespace vecext::pages */
