/*
 * loader.h: the background job that visits one database, lists its placed indexes and reads them.
 *
 * Pinned blocks go to shared buffers, of which all pinned indexes together get vecext.pinned_memory.
 * Other blocks take only free buffers, and else go to the kernel's cache, so they evict nothing that
 * is in use. All indexes together load no more than effective_cache_size.
 *
 * It locks an index for a tenth of a second at a time and never queues for the lock. The server runs one loader at a
 * time.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pages {

/* In _PG_init. */
void define_loader();

/* As workers::request(). */
void request_visit(Oid database);

} /* namespace vecext::pages */
