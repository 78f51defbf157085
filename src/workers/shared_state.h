/*
 * shared_state.h: what sessions, the launcher and the workers share, in 22 kB of PostgreSQL's main shared memory.
 *
 * One LWLock guards all of it. Only PostgreSQL's BackgroundWorkerLock is taken under it. The state ends with the
 * server, and is empty after a crash.
 */
#pragma once

#include <atomic>

#include "workers/queue.h"

extern "C" {
#include "storage/latch.h"
#include "storage/lwlock.h"
}

namespace vecext::workers {

/* How far request_everywhere() has got for one kind. */
struct Round {
	bool is_due;
	Oid next_database;
};

struct SharedState {
	LWLock lock;
	bool is_ready;

	Latch *launcher;                  /* null while none runs */
	Ticket launcher_ticket;           /* of the one that is registered; 0 if sessions must register one */
	bool is_called;                   /* the launcher must look at its work again before it sleeps or ends */
	std::atomic<bool> lacks_launcher; /* none could be registered for the last call; it is read without the lock */
	bool has_complained;              /* that max_worker_processes is too low */

	Round rounds[kJobKinds];
	Budget budget;
	Queue queue;
};

/* The two steps in which a preloaded library gets the memory. */
void request_shared_state();
void create_shared_state();

/* Null if the library is not preloaded and the spare shared memory is used up. It raises no error. */
SharedState *shared_state();

/* Runs work(state) under the lock. The state must exist, and `work` must neither wait nor raise an error. */
template <class Work> void with_state(Work work)
{
	SharedState &state = *shared_state();
	LWLockAcquire(&state.lock, LW_EXCLUSIVE);
	work(state);
	LWLockRelease(&state.lock);
}

} /* namespace vecext::workers */
