/*
 * first_reads.h: the versions in which a REPEATABLE READ or SERIALIZABLE transaction has first seen its points.
 *
 * Shards share no snapshot, so these versions stand in for it: they guard the transaction's writes. Like a snapshot,
 * they outlast a rollback to a savepoint. A point takes about 100 bytes. Each table remembers a million ids.
 */
#pragma once

#include "foreign/remote_read.h"

namespace vecext::foreign {

/* Whether the transaction has such a level, and may write or has written. */
bool remembers_reads();

struct ReadTable;

/* Valid until the transaction ends. `key_column` is empty for none. Raises 25000 in a parallel worker. */
ReadTable *read_table(Oid table, Oid user, std::string_view key_column);

/* `moment` is the number of open scans so far (shard_snapshots.h), without the one that returns the point. */
void note_read(ReadTable *table, const StoredVersion &seen, int64 moment);

/* The same for a row of an UPDATE or a DELETE. That carries its own version, so it is no loss if there is no room. */
void note_target(ReadTable *table, const StoredVersion &seen, int64 moment);

/* Before a scan of these points. Its rows would not tell of points that are absent, aggregated or filtered out, so this
 * looks up the ids that are new. With shard keys it notes only stored points, and shard_snapshots.h guards the rest. */
void note_named_ids(ReadTable *table, const IdsUnderKeys &named);

/* The same before a scan that writes or locks. Raises 40001 if one of the points has changed since its first read.
 * Returns their present versions. */
std::span<const StoredVersion> confirm_named_ids(ReadTable *table, const IdsUnderKeys &named);

/* ---- for commit.h ---- */

bool has_first_reads(const RemoteTable &table); /* under any name of its collection */

struct FirstRead {
	const StoredVersion *stored = nullptr;
	bool was_absent = false;
	int64 moment = PG_INT64_MAX; /* when it was first met, or found absent */
};

/* No member is set for a point that was not read. Raises 54000 if that is not known, and 40001 if two tables
 * have seen it in different versions. */
FirstRead first_read_of(const RemoteTable &table, const PointName &point);

[[noreturn]] void refuse_changed_point(const RemoteTable &table, const IdBytes &id); /* 40001 */

/* For transaction.h. */
void end_first_reads();

} /* namespace vecext::foreign */
