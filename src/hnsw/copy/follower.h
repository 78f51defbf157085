/*
 * follower.h: the background job that builds the copies that searches ask for. On a standby it also applies what
 * replay changes.
 *
 * One job serves all copies of a database. It ends when it has no work, on a standby after two seconds. It keeps no
 * snapshot, and locks an index only for one short turn at a time (build.h).
 */
#pragma once

#include "hnsw/copy/directory.h"

namespace vecext::hnsw {

/* In _PG_init. */
void define_follower();

/* Returns at once, whether or not a worker will come. `entry` is the index's. */
void ask_for_follower(Relation index, CopyEntry &entry);

} /* namespace vecext::hnsw */
