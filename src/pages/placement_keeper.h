/*
 * placement_keeper.h: the launcher's duty (src/workers) that keeps pinned pages in shared buffers, and asks for the
 * visits that no session asks for.
 *
 * It keeps a page by raising its usage count once in each round of the clock, so an idle server gives it no work. It
 * lets the launcher end when nothing is pinned or due, except on a standby, where it watches for replayed changes.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pages {

/* In _PG_init. */
void define_placement_keeper();

} /* namespace vecext::pages */
