/*
 * shard_snapshots.h: finds out whether another transaction has changed a point that this one overwrites.
 *
 * first_reads.h knows only the points that a read has named or returned. But a filter, a search or an aggregate also
 * depends on the others. So before the first such *open scan*, the transaction takes a snapshot of the PostgreSQL of
 * each shard's leader. The COMMIT asks the leaders which transactions wrote the points, and those must be in the
 * snapshot. This is PostgreSQL's own rule for REPEATABLE READ.
 *
 * Both requests are linearizable, so every replica that a scan can reach has all that the snapshot shows.
 * Snapshots outlast a rollback to a savepoint. A server before 0.5.0 has none, and then nothing is checked.
 */
#pragma once

#include "foreign/remote_read.h"

namespace vecext::foreign {

/* Before each scan that names no points. Returns the shard keys that the scan covers, as IdsUnderKeys has them.
 * `key_column` is empty for none. It raises an error if the collection is unknown or forbidden. After another failure,
 * a COMMIT that needs the missing snapshot is refused. */
std::span<const uint64> begin_open_scan(Oid table, Oid user, std::string_view key_column, const ReadRequest &scan);

/* How many the transaction has begun. It serves as a clock. */
int64 open_scans();

/* A number for each running PostgreSQL that leads one of the collection's shards, ascending, in the current memory
 * context. Empty for a server before 0.5.0. */
std::span<const uint64> leaders_of(const RemoteTable &table);

/* ---- for commit.h and transaction.h ---- */

/* `first_read` is the number of other open scans that had begun when the transaction first read the point. True if
 * the point needs the check, because one of them may have depended on it. */
bool note_overwritten(const RemoteTable &table, const PointName &point, int64 first_read);

/* Raises 40001 if such a point was written after the snapshot, or if its shard has a new leader. */
void check_overwritten_points();

/* The same for the points that a repeated search of that table has found. It sorts them. */
void check_found_again(Oid table, Oid user, std::span<PointName> points);

void end_shard_snapshots();

} /* namespace vecext::foreign */
