/*
 * locks.h: all locks of an index, in the order in which they are taken.
 *
 * Heavyweight locks (LockPage). They are held for a batch of work, not for a transaction.
 * Their block numbers are only names. Scans take none.
 *
 *   1. kWorkerLock   the one background merge worker; nobody waits for it
 *   2. kVacuumLock   VACUUM; others only test it, by vacuum_goes_on()
 *   3. kGraphLock    exclusive: the one writer of the graph, which is a merge, a direct
 *                    insertion or VACUUM; shared: hnsw_check()
 *
 * Buffer content locks. A scan holds one at a time.
 *
 *   4. the metapage
 *   5. pending pages, in the order of the chain
 *   6. node and upper pages; only the writer holds two: a record's and the one below it
 *   7. value pages
 *
 * A page that a hint or the free space map names may be of any kind, so it is locked only
 * if that needs no waiting. A new page may be locked out of order: nothing leads to it yet.
 *
 * The launcher's spinlock (merge_launcher.cpp) belongs to no index. No lock is taken under it.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::hnsw {

constexpr BlockNumber kGraphLock = 0, kWorkerLock = 1, kVacuumLock = 2;

/* Whether VACUUM is at work on the index. That can take hours, and it merges pending
 * rows itself: to be asked before one waits for kGraphLock, by all who need not. */
bool vacuum_goes_on(Relation index);

/* Takes kGraphLock after those who have it for a moment. False when VACUUM is at work. */
bool lock_graph_unless_vacuum(Relation index);

/* Waits for kGraphLock, but first until no VACUUM is at work: PostgreSQL cancels an
 * autovacuum that somebody waits for. */
void lock_graph_after_vacuum(Relation index, LOCKMODE mode);

/* For who asks again and again instead of waiting for a lock; can be cancelled. */
void nap(long milliseconds);

/* Pins a page and locks it exclusively. */
inline Buffer lock_for_change(Relation index, BlockNumber block)
{
	const Buffer buffer = ReadBuffer(index, block);
	LockBuffer(buffer, BUFFER_LOCK_EXCLUSIVE);
	return buffer;
}

} /* namespace vecext::hnsw */
