/*
 * disk_room.h: keeps SQL from filling the disk of vecextd's embedded server. PostgreSQL stops if its WAL has no room.
 *
 * Each session guards itself, because only it knows whether its statement adds data. vecext.merge_min_free_space is
 * the space to keep.
 *
 *  - A statement that adds rows or objects is refused if it begins in that space.
 *  - It is cancelled if it reaches far into that space. So is one that writes temporary files.
 *
 * Other reads, DELETE, VACUUM and DROP always run. vecextd guards its own sessions and tables. The triggers of its
 * views call the SQL function vecext_has_room().
 *
 * PostgreSQL has no hook for a growing file. So a timer of CPU time looks at the disk, which wakes no idle session.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::guards {

/* For the start of any statement that uses the executor or COPY. */
void watch_disk();

/* For a table in which a statement is about to insert or update rows. It raises disk_full. */
void require_room_for_rows(Oid table);

/* For a new relation or large object. It raises disk_full, but not for the internal copy that VACUUM FULL makes. */
void require_room_for_object(bool is_internal);

} /* namespace vecext::guards */
