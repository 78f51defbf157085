/*
 * inspect.h: opening an index for the functions that look into it, such as
 * hnsw_check and inverted_stats.
 *
 * They may be called by the owner of the index and by members of
 * pg_read_all_stats. They run as the table's owner (pg/as_owner.h).
 */
#pragma once

#include "pages/index_method.h"
#include "pg/as_owner.h"

namespace vecext::pages {

struct InspectedIndex {
	Relation heap;
	Relation index;
	LOCKMODE lock;
	pg::OwnerScope *as_owner; /* null after open_described() */
};

/* Locks table and index and checks kind, ownership and validity. The caller must not read the index's expressions or
 * its predicate, because that can run the owner's functions. */
InspectedIndex open_described(Oid index, const IndexMethod &method, LOCKMODE lock = AccessShareLock);

/* The same as the table's owner, so that those may run. Finding a safe path for a user's function takes milliseconds. */
InspectedIndex open_inspected(Oid index, LOCKMODE lock, const IndexMethod &method);

/* Restores the user and closes; the locks stay until the transaction ends. */
void close_inspected(const InspectedIndex &inspected);

/* Opens an index with RowExclusiveLock for a merge by hand. Only its owner may do that. */
Relation open_to_merge(Oid relid, const IndexMethod &method);

/* Whether there may be a row at `tid` of a heap. */
bool line_pointer_in_use(Relation heap, const ItemPointerData &tid);

/* Reads a page into `copy` (BLCKSZ bytes, aligned) under a share lock. */
void copy_page(Relation index, BlockNumber block, BufferAccessStrategy strategy, char *copy);

} /* namespace vecext::pages */
