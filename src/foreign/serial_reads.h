/*
 * serial_reads.h: the requests by which a transaction above READ COMMITTED has read, with digests of their answers.
 *
 * A SERIALIZABLE COMMIT repeats them while it has the turns of their collections. If all answers are the same, the
 * whole transaction could have run at that moment. That covers aggregates and new points too.
 *
 * REPEATABLE READ relies on first_reads.h, which knows only the points that a read has returned. So its COMMIT repeats
 * the requests that came before the first read of an overwritten point, and looks only for that point's effect.
 *
 * A repeated search may find other points although nothing has changed. So SERIALIZABLE treats it in that second way,
 * and also reads the versions of its points again. Each takes about 70 bytes. The requests take work_mem, and then a
 * temporary file. All reads outlast a rollback to a savepoint.
 */
#pragma once

#include "foreign/remote_read.h"

#include "foreign/client.h"

namespace vecext::foreign {

struct SerialTable;

/* Valid until the transaction ends. `key_column` is empty for none. */
SerialTable *serial_table(Oid table, Oid user, std::string_view key_column);

/* Each row of the answer has so many fields. */
void note_answer(SerialTable *table, const Request &request, int fields, rows::Read kind, std::string_view answer);

/* A moment of the transaction. It grows with each noted answer, and is 0 before the first. */
int64 end_of_noted_answers();

/* For a point that a search has returned. */
void note_found(SerialTable *table, const StoredVersion &seen);

/* Each start or restart of a scan counts. */
void count_serial_scan();
int serial_scans();

/* ---- for commit.h and transaction.h ---- */

/* `first_read` is the moment when the transaction began to read the point. True if the commit must look for the
 * point's effect on an earlier answer. */
bool note_overwritten(const RemoteTable &table, const IdBytes &id, int64 first_read);

/* The next three do nothing below SERIALIZABLE. */

/* Names the collections to reservations.h. */
void want_turns_of_reads();

/* In place of that, for a transaction that sends no rows. The repetition could otherwise see the same part of another
 * commit again. */
void await_turns_of_reads();

/* Makes this transaction a reader of this database's tables of the collections that no reservation holds. It comes
 * before the repetition (serial_commits.h). */
void declare_unreserved_reads();

/* Raises 40001 if an answer has changed in a way that counts. An aggregate does not show which point has changed it,
 * so there each overwritten one that is stored counts. */
void repeat_serial_reads();

void end_serial_reads(bool is_abort);

} /* namespace vecext::foreign */
