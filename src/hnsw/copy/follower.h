/*
 * follower.h: the background worker that builds the copies that searches ask for. On a standby it also applies
 * what replay changes. Unlike the merge worker it has normal priority, because a busy server needs copies most.
 *
 * A database has at most one. Searches start it, and it ends when it has no work, on a standby after two seconds.
 * It keeps no snapshot, and locks an index only for one short turn at a time (build.h).
 */
#pragma once

#include "hnsw/copy/directory.h"

namespace vecext::hnsw {

/* Returns at once, whether or not a worker will come. `entry` is the index's. */
void ask_for_follower(Relation index, CopyEntry &entry);

} /* namespace vecext::hnsw */
