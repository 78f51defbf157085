/*
 * merge_room.h: the setting vecext.merge_min_free_space.
 *
 * A merge can enlarge an index long after its rows were accepted. It can also wait, because
 * searches find pending rows. So it need not be the writer that fills a disk.
 *
 * The SQL function vecext_has_room() lets the triggers of a single node's views leave the same space free. A server
 * that starts with the setting also obeys vecext/session_pause.h.
 */
#pragma once

#include <cstdint>

namespace vecext::pages {

void define_merge_room(); /* in _PG_init */

/* Whether a merge may go on, and write so many new pages. */
bool has_room_to_merge(uint64_t new_pages = 0);

} /* namespace vecext::pages */
