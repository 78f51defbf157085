/*
 * worker.h: the process that runs jobs, as its turns see it.
 *
 * A worker serves one kind of job in one database. It runs its job in turns, each in a transaction, and then takes
 * the next such job. After each second it offers its slot, and ends if the queue prefers another database or kind.
 * However it ends, an unfinished job goes back into the queue.
 */
#pragma once

#include "workers/job.h"

namespace vecext::workers {

/* Whether this process is a worker for that kind. */
bool is_worker_for(JobKind kind);

/* Ends the worker if should_give_way() of process.h says so. A worker whose job is not pressing also ends once a merge
 * or copy has had no worker for three seconds. Call it often in a long turn; it looks ten times a second. */
void give_way_if_asked();

/* Whether another job waits for this worker's slot. */
bool is_slot_wanted();

/* Whether this is a worker with low priority that has lately got less than a quarter of a processor. */
bool is_worker_starved();

/* A process cannot raise its priority again. So the worker ends after this turn, and one with normal priority takes
 * its job. */
void ask_for_successor();

} /* namespace vecext::workers */
