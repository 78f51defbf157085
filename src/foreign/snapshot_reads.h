/*
 * snapshot_reads.h: guards the writes of a transaction that reads this database's tables of a collection under one
 * snapshot.
 *
 * A single node's views and a peer's local reads (local_reads.h) bypass the wrapper, so first_reads.h does not know
 * them. But the snapshot still shows the versions that they saw.
 */
#pragma once

#include "foreign/remote_read.h"

namespace vecext::foreign {

/* For a peer. `table` is the view's foreign table. Does nothing unless remembers_reads(). */
void note_snapshot_read(Oid table);

/* Under any name and server of the collection. On a single node, every transaction with one snapshot counts. */
bool has_snapshot_reads(const RemoteTable &table);

/* After such a read, raises 40001 unless the points of these ascending ids are still as the snapshot has them. */
void check_snapshot_reads(const RemoteTable &table, std::string_view key_column, std::span<const IdBytes> ids);

/* A SERIALIZABLE transaction makes such reads only by a plan from another level, and serial_reads.h cannot repeat
 * them. Raises 40001 then, and renews the plans. */
void refuse_serial_snapshot_reads();

/* For transaction.h. */
void end_snapshot_reads();

} /* namespace vecext::foreign */
