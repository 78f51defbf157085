/*
 * placement_keeper.h: the one worker of a server that sends the loader to databases and keeps
 * pinned pages in shared buffers.
 *
 * It belongs to no database and holds no lock, pin or snapshot while it waits. It keeps a page by
 * raising its usage count once in each round of the clock, so an idle server gives it no work. It
 * ends when nothing is pinned or due, except on a standby, where it watches for replayed changes.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pages {

/* In _PG_init: a preloaded library has a keeper as soon as the server accepts connections. */
void define_placement_keeper();

/* Does nothing if no worker slot is free. */
void start_placement_keeper();

} /* namespace vecext::pages */
