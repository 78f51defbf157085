/*
 * merge_launcher.h: background merges when the library is preloaded.
 *
 * With shared_preload_libraries = 'vecext' a launcher runs from server start. An
 * inserter that takes an index past its pending_limit leaves a request in shared
 * memory and wakes it; the launcher starts dynamic workers, which serve the requests of
 * their database one after the other and end. Each database with requests gets one. It
 * gets more for its other indexes, until workers fill a quarter of max_worker_processes.
 *
 * The launcher returns after every crash, so it also has placed indexes loaded (placed_files.h).
 *
 * Shared memory (MergeRequests) is guarded by a spinlock held for a few
 * instructions. A full request table loses nothing but time: the index asks again
 * with later inserts.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pages {

struct MergeRequest {
	Oid database, index;
	bool is_urgent = false; /* it gets a new worker, which keeps normal priority */
};

/* In _PG_init: registers the launcher when preloading. */
void define_merge_launcher();

/* The two steps in which a preloaded library gets shared memory. */
void request_launcher_memory();
void attach_launcher_memory();

/* Whether a launcher runs that takes requests. */
bool merge_launcher_runs();

/* Leaves a request for the launcher; a repeated one counts once. */
void request_merge_from_launcher(const MergeRequest &request);

/* For a worker: takes a request of its database off the table; InvalidOid when
 * there is none left that is not urgent. */
Oid take_merge_request(Oid database);

} /* namespace vecext::pages */
