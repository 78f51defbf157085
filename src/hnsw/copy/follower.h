/*
 * follower.h: the background worker that builds a standby's copies, and applies what replay changes.
 *
 * A database has at most one. Searches start it, and it ends when it has had no work for two seconds.
 * It keeps no snapshot, and locks an index only for one short turn at a time (build.h).
 */
#pragma once

#include "hnsw/copy/directory.h"

namespace vecext::hnsw {

/* Returns at once, whether or not a worker will come. `entry` is the index's. */
void ask_for_follower(Relation index, CopyEntry &entry);

} /* namespace vecext::hnsw */
