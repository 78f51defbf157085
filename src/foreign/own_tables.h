/*
 * own_tables.h: refuses what cannot work when a transaction reaches a collection both through the wrapper and through
 * the tables of this database.
 *
 * Rows of the wrapper wait in the session until COMMIT, and vecextd sees the tables' rows only after it. The refusals
 * raise 0A000. They apply to every server that reaches this database's node or cluster.
 */
#pragma once

#include "foreign/options.h"

extern "C" {
#include "executor/execdesc.h"
}

namespace vecext::foreign {

/* The Oids of the tables below the collection's view in this database. */
List *own_tables_of(const RemoteTable &table);

/* The same, if the transaction may have read them. On a peer, their view must be among `views_read`, a list of Oids.
 * A single node's views bypass this library, so they always count. */
List *tables_in_snapshot(const RemoteTable &table, const List *views_read);

/* Whether the collection lies in this database, which is that of a single node. */
bool is_on_own_node(const RemoteTable &table);

/* Whether this transaction has locked them for writing, on a single node. */
bool has_written_own_tables(const RemoteTable &table);

/* Before the executor starts: a single node's tables would not show the pending rows. */
void refuse_tables_behind_pending_rows(const QueryDesc *query);

/* Before a scan by that command: vecextd would not show what earlier commands wrote to a single node's tables. */
void refuse_scan_behind_own_tables(const RemoteTable &table, CommandId command);

/* Before rows are sent: vecextd would wait for this transaction's locks, while the transaction waits for vecextd. */
void refuse_own_locks(const RemoteTable &table);

} /* namespace vecext::foreign */
