/*
 * locks.h: all locks of an index, in the order in which they are taken.
 *
 * Heavyweight locks (LockPage). They are held for a batch of work, not for a transaction.
 * Their block numbers are only names. Scans wait for none. On a standby they may take
 * kGraphLock if it is free, to refresh a packed copy.
 *
 *   0. kMeasureLock  whoever measures the curves of recall; a worker only tests it
 *   1. kWorkerLock   the one background merge worker; nobody waits for it
 *   2. kVacuumLock   VACUUM; others only test it, by vacuum_goes_on()
 *   3. kGraphLock    exclusive: the one writer of the graph, which is a merge, a direct
 *                    insertion or VACUUM, or whoever builds or refreshes a packed copy; shared: hnsw_check()
 *      kProgressLock   any merge, or a turn of a copy's build, under kGraphLock; inserts only test it
 *      kBulkMergeLock  a bulk merge, under both; inserts only test it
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
 * The locks of placement (pages/placed_files.h) are taken last.
 *
 * The scheduler's lock (workers/shared_state.h) and the spinlock of the copies' directory (copy/directory.h)
 * belong to no index. No lock of an index is taken under them.
 */
#pragma once

#include "pages/locks.h"

namespace vecext::hnsw {

constexpr BlockNumber kGraphLock = pages::kWriterLock;
constexpr BlockNumber kBulkMergeLock = 3, kProgressLock = 4, kMeasureLock = 5;
using pages::kVacuumLock;
using pages::nap;
using pages::vacuum_goes_on;

} /* namespace vecext::hnsw */
