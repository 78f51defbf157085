/*
 * view_writer.h: writes a transaction's pending rows to a single node's own tables, inside that transaction.
 *
 * It calls the function of the view's trigger (cluster/collection/catalog/view_writes.h), so PostgreSQL treats the rows
 * as those of any writer of the view. Users' triggers and defaults on the view do not apply.
 *
 * It works as the view's owner, and checks no key. So the foreign server must have accepted the rows in a dry run.
 * But a server's owner chooses who answers that. So a server is *trusted* only if its owner may write the view. Another
 * one must prove that it can write the collection (cluster/auth/write_proof.h), and kOwnServer answers its dry run.
 */
#pragma once

#include "foreign/pending_writes.h"
#include "foreign/remote_read.h"

namespace vecext::foreign {

/* The trusted server whose dry run lets a ViewWriter act for that table. Null if there is none, if the key may not write,
 * or if the collection does not lie in this database. It takes requests. */
const Endpoint *judge_of_view_writes(const RemoteTable &table);

struct ViewWriter;

/* It holds the locks of a view's writer until the transaction ends. So send no request afterwards: that could queue
 * behind DDL which waits for those locks. One writer can be open at a time, and an error closes it. */
ViewWriter *open_view_writer(const RemoteTable &table);

/* Both raise 40001 unless the transaction's snapshot has the point as it was read, and nobody has changed it since. */
void lock_in_view(ViewWriter *writer, const StoredVersion &seen);
void write_to_view(ViewWriter *writer, const PendingRow &row);

void close_view_writer(ViewWriter *writer);

} /* namespace vecext::foreign */
