/*
 * serial_commits.h: makes the wrapper's SERIALIZABLE reads known to PostgreSQL's own check of serializability.
 *
 * On a single node, that check covers the writers of views. But other sessions have answered the wrapper's reads. So
 * a transaction declares itself a reader of the collection's tables, before the wrapper repeats its reads
 * (serial_reads.h). It then conflicts with each writer whose commit that repetition may miss. The transaction that
 * writes the commit does so with vecext_serial_read() (cluster/collection/rows/row_transaction.h).
 *
 * Write skew can also run through a collection and the database's own tables. So the wrapper's readers and writers of
 * a collection meet at a predicate lock on its view, or on the foreign table if there is no view.
 */
#pragma once

#include "foreign/options.h"

namespace vecext::foreign {

/* For the wrapper's own transaction. `tables` has the Oids of those that lie behind the foreign table. Raises 40001. */
void declare_read_through(Oid foreign_table, const List *tables);

/* At the COMMIT of a SERIALIZABLE transaction. Both raise 40001. */
void declare_collection_read(Oid foreign_table, const RemoteTable &remote);
void declare_collection_write(Oid foreign_table, const RemoteTable &remote);

} /* namespace vecext::foreign */
