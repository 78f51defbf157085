/*
 * loader.h: the worker that visits one database, lists its placed indexes and reads them.
 *
 * Pinned blocks go to shared buffers, of which all pinned indexes together get vecext.pinned_memory.
 * Other blocks take only free buffers, and else go to the kernel's cache, so they evict nothing that
 * is in use. All indexes together load no more than effective_cache_size.
 *
 * It locks an index for a tenth of a second at a time and never queues for the lock. It leaves when
 * somebody wants the database for himself. The keeper starts one loader at a time.
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "postmaster/bgworker.h"
}

namespace vecext::pages {

/* Null if no worker slot is free. The caller's latch is set when the loader ends. */
BackgroundWorkerHandle *start_loader(Oid database);

} /* namespace vecext::pages */
