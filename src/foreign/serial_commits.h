/*
 * serial_commits.h: makes the wrapper's SERIALIZABLE reads known to PostgreSQL's own check of serializability.
 *
 * On a single node, that check covers the writers of views. But other sessions have answered the wrapper's reads. So
 * a transaction declares itself a reader of the collection's tables, before the wrapper repeats its reads
 * (serial_reads.h). It then conflicts with each writer whose commit that repetition may miss. If the node's own
 * transaction writes the commit, that does so with vecext_serial_read() (cluster/collection/rows/row_transaction.h).
 *
 * A cycle can also run through a collection and the database's own tables. The wrapper's reads and writes take effect
 * at their COMMIT. So each COMMIT tells PostgreSQL that it follows the earlier ones with which it shares a written point.
 * They meet at predicate locks on made-up pages of the collection's view, or of the foreign table if there is no view.
 */
#pragma once

#include <array>

#include "foreign/ids.h"
#include "foreign/options.h"

namespace vecext::foreign {

/* For the wrapper's own transaction. `tables` has the Oids of those that lie behind the foreign table. Raises 40001.
 * It keeps no lock on them, so that the repetition cannot queue behind DDL that waits for this transaction. */
void declare_read_through(const List *tables);

/* Some points by the hashes of their ids, or all points. PostgreSQL would turn many more locks into one for the view. */
struct TouchedPoints {
	std::array<uint32, 12> hashes{};
	uint32 count = 0;
	bool is_all = false;

	void add(const IdBytes &id);
};

enum class Touch : uint8_t { kRead, kWrite };

/* At the COMMIT of a SERIALIZABLE transaction. Raises 40001. PostgreSQL then counts the transaction as a writer, and so
 * does not assume that it has read only from its snapshot. */
void declare_touch(Oid foreign_table, const RemoteTable &remote, Touch touch, const TouchedPoints &points);

/* Whether the transaction is SERIALIZABLE, and was not READ ONLY at its first statement. */
bool is_checked_as_writer();

/* Whether this SERIALIZABLE transaction has read or written a table of this database. */
bool uses_tables_serially();

/* Whether it has read a single node's view, which other databases can write too. */
bool has_read_views();

/* The wrapper reads and writes at the COMMIT, but tables and views were read under the snapshot. PostgreSQL would miss a
 * cycle through both, so any overwritten read raises 40001. */
void refuse_overwritten_reads();

} /* namespace vecext::foreign */
