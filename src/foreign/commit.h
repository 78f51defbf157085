/*
 * commit.h: sends a transaction's pending rows just before its COMMIT.
 *
 * A server keeps one request whole. A COMMIT that needs more, or relies on points that it does not write, first takes
 * the reservations of reservations.h. It checks all while it holds them, and only then writes.
 *
 * The rows are those of commit_rows.h. Some go to session_writes.h, and the others to batches.h.
 */
#pragma once

namespace vecext::foreign {

/* Raises 40003 if it fails after some points may have been written. */
void send_pending_rows();

/* True only within that call. */
bool is_sending_pending_rows();

} /* namespace vecext::foreign */
