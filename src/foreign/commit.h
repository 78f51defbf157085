/*
 * commit.h: sends a transaction's pending rows just before its COMMIT.
 *
 * If no read has followed a write, they go in their order. Otherwise the writes of each point are first merged, since
 * a second change would no longer find the version that the first has read.
 *
 * A server keeps one request whole. A COMMIT that needs more, or relies on points that it does not write, first takes
 * the reservations of reservations.h. It checks all while it holds them, and only then writes.
 *
 * A SERIALIZABLE transaction in a single node's own database writes the rows itself (view_writer.h). Otherwise its
 * COMMIT would be two transactions of PostgreSQL, and a rival could come between them.
 */
#pragma once

namespace vecext::foreign {

/* Raises 40003 if it fails after some points may have been written. */
void send_pending_rows();

/* True only within that call. */
bool is_sending_pending_rows();

} /* namespace vecext::foreign */
