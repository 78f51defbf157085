/*
 * disk_room.h: keeps SQL from filling the disk of vecextd's embedded server. PostgreSQL stops if its WAL has no room.
 *
 * Each session guards itself, because only it knows whether its statement adds data. vecext.merge_min_free_space is
 * the space to keep.
 *
 *  - A statement that adds rows or objects is refused if it begins in that space.
 *  - It is cancelled if it reaches far into that space. So is one that builds an index or writes temporary files.
 *  - After a write to a large object, each later statement of that transaction counts as one that adds rows.
 *
 * Other reads, DELETE, VACUUM and DROP run, unless their triggers add rows. vecextd guards its own sessions and tables.
 * The triggers of its views call the SQL function vecext_has_room().
 *
 * PostgreSQL has no hook for a growing file. So a timer of CPU time looks at the disk, which wakes no idle session.
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "catalog/objectaccess.h"
}

namespace vecext::guards {

/* Both can raise disk_full. The first is for a table in which a statement is about to insert or update rows. */
void require_room_for_rows(Oid table);
/* For object_access_hook. Its lookups of names also start the timer. */
void require_room_for_access(ObjectAccessType access, Oid catalog, Oid id, const void *argument);

} /* namespace vecext::guards */
