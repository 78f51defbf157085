/*
 * serial_reads.h: the requests by which a SERIALIZABLE transaction has read, with digests of their answers.
 *
 * The COMMIT repeats them while it has the turns of their collections. If all answers are the same, the whole
 * transaction could have run at that moment. That covers aggregates and new points too.
 *
 * A repeated search may find other points although nothing has changed. So it fails only if a point that it returned
 * has changed, or if it now finds one that is newer than the transaction's snapshot (shard_snapshots.h). A returned
 * point takes about 70 bytes. The requests take work_mem, and then a temporary file. All reads outlast a rollback to a
 * savepoint.
 */
#pragma once

#include "foreign/remote_read.h"

#include "foreign/client.h"

namespace vecext::foreign {

struct SerialTable;

/* Valid until the transaction ends. `key_column` is empty for none. */
SerialTable *serial_table(Oid table, Oid user, std::string_view key_column);

struct AnswerShape {
	int fields;    /* of each row */
	int key_place; /* among them, or -1 */
	bool is_search;
};

/* `ids` is empty unless the request names its points. */
void note_answer(SerialTable *table, const Request &request, std::span<const IdBytes> ids, AnswerShape shape,
				 std::string_view answer);

/* After any read that has succeeded, even a search without rows. */
void note_serial_read(SerialTable *table);

/* For a point that a search has returned. */
void note_found(SerialTable *table, const StoredVersion &seen);

/* Each start or restart of a scan counts. */
void count_serial_scan();
int serial_scans();

/* ---- for commit.h and transaction.h ---- */

/* Names the collections to reservations.h. */
void want_turns_of_reads();

/* In place of that, for a transaction that sends no rows. The repetition could otherwise see the same part of another
 * commit again. */
void await_turns_of_reads();

/* Tells PostgreSQL of the collections that were read, and raises 40001. It comes before the repetition
 * (serial_commits.h). */
void declare_serial_reads();

/* Raises 40001 if an answer or a point of a search has changed. */
void repeat_serial_reads();

void end_serial_reads(bool is_abort);

} /* namespace vecext::foreign */
