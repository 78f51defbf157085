/*
 * serial_commits.h: makes the wrapper's SERIALIZABLE reads known to PostgreSQL's own check of serializability.
 *
 * On a single node, that check covers the writers of views. But other sessions have answered the wrapper's reads. So
 * a transaction declares itself a reader of the collection's tables, before the wrapper repeats its reads
 * (serial_reads.h). It then conflicts with each writer whose commit that repetition may miss. The transaction that
 * writes the commit does so with vecext_serial_read() (cluster/collection/rows/row_transaction.h).
 */
#pragma once

#include "pg/compat.h"

namespace vecext::foreign {

/* For the wrapper's own transaction. `tables` has the Oids of those that lie behind the foreign table. Raises 40001. */
void declare_read_through(Oid foreign_table, const List *tables);

} /* namespace vecext::foreign */
