/*
 * transaction.h: ties pending writes and row locks to the session's transaction.
 */
#pragma once

struct QueryDesc;

namespace vecext::foreign {

/* Call it before a transaction first keeps either. */
void follow_transaction();

/* Before the executor starts. A parallel worker lacks the pending rows, and any function may read a collection.
 * So a transaction with such rows runs its plans without workers. */
void keep_pending_rows_visible(QueryDesc *query);

} /* namespace vecext::foreign */
