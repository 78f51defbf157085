/*
 * merge_room.h: the setting vecext.merge_min_free_space.
 *
 * A merge can enlarge an index long after its rows were accepted. It can also wait, because
 * searches find pending rows. So it need not be the writer that fills a disk.
 */
#pragma once

#include <cstdint>

namespace vecext::pages {

void define_merge_room(); /* in _PG_init */

uint64_t bytes_to_keep();
/* On the disk of the data directory. It is UINT64_MAX if the setting is off, or if the disk does not tell. */
uint64_t free_disk_bytes();

/* Whether a merge may go on, and write so many new pages. */
bool has_room_to_merge(uint64_t new_pages = 0);

} /* namespace vecext::pages */
