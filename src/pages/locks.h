/*
 * locks.h: the heavyweight locks (LockPage) of an index, in the order in which they are taken.
 * Their block numbers are only names. Each access method lists its buffer locks after them.
 *
 *   1. kWorkerLock   the one background merge worker; nobody waits for it
 *   2. kVacuumLock   VACUUM; others only test it, by vacuum_goes_on()
 *   3. kWriterLock   exclusive: whoever merges or removes rows; shared: whoever keeps them out
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pages {

constexpr BlockNumber kWriterLock = 0, kWorkerLock = 1, kVacuumLock = 2;

/* Whether another session holds the lock exclusively. It does not wait. */
bool is_held_by_another(Relation index, BlockNumber lock);

/* Whether VACUUM is at work on the index. That can take hours, and it merges pending
 * rows itself. Ask before you wait for kWriterLock. */
bool vacuum_goes_on(Relation index);

/* Waits for kWriterLock and takes it exclusively. False when VACUUM is at work. */
bool lock_writer_unless_vacuum(Relation index);

/* Waits for kWriterLock, but first until no VACUUM is at work: PostgreSQL cancels an
 * autovacuum that somebody waits for. */
void lock_writer_after_vacuum(Relation index, LOCKMODE mode);

/* Sleeps between two attempts at a lock; can be cancelled. */
void nap(long milliseconds);

} /* namespace vecext::pages */
