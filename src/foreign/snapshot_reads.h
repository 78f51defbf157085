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

/* The points of these ascending ids as the snapshot has them, by their rank(), in the current memory context. Unset if
 * the transaction has not read the collection's tables, under any name or server. On a single node, every transaction
 * with one snapshot counts as a reader.
 *
 * It locks the tables for a moment. So hold no reservation: DDL would wait for vecextd, and we would wait for DDL. */
std::optional<std::span<const StoredVersion>> versions_in_snapshot(const RemoteTable &table,
																   std::span<const IdBytes> ids);

/* Raises 40001 unless the points are still as they were then. */
void require_same_versions(const RemoteTable &table, std::span<const StoredVersion> then,
						   std::span<const StoredVersion> now);

/* A SERIALIZABLE transaction makes such reads only by a plan from another level, and serial_reads.h cannot repeat
 * them. Raises 40001 then, and renews the plans. */
void refuse_serial_snapshot_reads();

/* For transaction.h. */
void end_snapshot_reads();

} /* namespace vecext::foreign */
