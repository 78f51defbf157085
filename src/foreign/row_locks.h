/*
 * row_locks.h: FOR UPDATE and its kin. They block nobody. The COMMIT fails instead if a locked point has changed.
 *
 * A lock takes about 100 bytes of memory, until the transaction ends or a rollback to a savepoint discards it.
 */
#pragma once

#include "foreign/remote_read.h"

namespace vecext::foreign {

struct LockedTable;

/* Valid until the transaction ends. `key_column` is empty for none. */
LockedTable *locked_table(Oid table, Oid user, std::string_view key_column);

/* The first version of a point counts. */
void lock_row(LockedTable *table, const StoredVersion &seen, rows::Field key);

bool has_row_locks();

/* The oldest version in which the point was locked, under any name of the table's collection. Null for none. */
const StoredVersion *locked_version(const RemoteTable &table, const PointName &point);

/* ---- for commit.h and transaction.h ---- */

struct LockedPoint {
	const RemoteTable *table;
	const StoredVersion *seen;
	rows::Field key;
};

/* Those that no write guards, table by table, in the current memory context. Ask before the rows are merged. */
std::span<const LockedPoint> unwritten_locks();

/* Raises 40001 unless all locked points are as they were seen. */
void check_row_locks();
void discard_row_locks(SubTransactionId from);
void end_row_locks();

} /* namespace vecext::foreign */
