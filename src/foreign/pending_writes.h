/*
 * pending_writes.h: the rows that a transaction has written. They are sent in order just before its COMMIT.
 *
 * They take work_mem, and then a temporary file. A rollback discards them, also one to a savepoint.
 */
#pragma once

#include <string_view>

#include "pg/compat.h"

namespace vecext::foreign {

/* Valid until the transaction ends. */
struct WriteTarget;

/* `head` is a write of vecext/row_format.h without its rows. */
const WriteTarget *write_target(Oid table, Oid user, std::string_view head);

void add_pending_row(const WriteTarget *target, std::string_view row);

/* Raises 0A000 if a read with that snapshot should see pending rows of the table's collection. */
void refuse_read_after_write(Oid table, Snapshot snapshot);

} /* namespace vecext::foreign */
