/*
 * merge_job.h: merging pending rows in the background.
 *
 * The inserter that takes an index past its pending_limit asks for a merge. A worker (src/workers) then merges in
 * short transactions until the pending rows are below half the limit. It leaves an index to VACUUM. There is none in
 * recovery, for temporary tables, or without a free worker slot. Then VACUUM, a merge by hand or, far beyond the limit,
 * inserters do the work.
 */
#pragma once

#include "pages/index_method.h"

namespace vecext::pages {

/* In _PG_init: lets workers serve the indexes of both access methods. */
void define_merge_job(const IndexMethod &first, const IndexMethod &second);

/* Whether no worker could open the index: it is a temporary one, or this transaction has
 * locked it, as it does when it makes the index or empties the table. */
bool is_ours_alone(Relation index);

/* Returns at once, whether or not somebody will do it. With a pause, the merge waits until such calls have ceased for
 * that long. */
void ask_for_merge(Relation index, uint32 pause_milliseconds = 0);

/* Whether a merge waits for such a pause now. */
bool is_merge_put_off(Relation index);

/* For searches. A backend asks once a second at most, because the worker may be unable to do anything. On a server
 * without slots for workers, it calls autovacuum. */
void remind_of_merge(Relation index);

} /* namespace vecext::pages */
