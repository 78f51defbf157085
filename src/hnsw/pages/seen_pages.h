/*
 * seen_pages.h: what this backend last read on the two pages that all searches of an index need.
 *
 * A pin or a share lock writes to a buffer's descriptor, so searches on many cores would fight over its cache line.
 * These functions only read the buffer, to see that its page still has the same LSN. A writer sets the LSN before it
 * unlocks any page of its change, so a reader that meets the old one comes before that change.
 *
 * They know nothing of pages without WAL, or while vecext.storage_shortcuts is off.
 */
#pragma once

#include "hnsw/pages/pages.h"

namespace vecext::hnsw {

/* The buffer is locked. */
void remember_meta(Relation index, Buffer buffer);
void remember_empty_tail(Relation index, Buffer buffer);

/* Null if the metapage must be read. Valid until the next remember_meta(). */
const MetaPage *unchanged_meta(Relation index);

/* For both, false means that the page must be read. */
bool has_meta_lsn(Relation index, XLogRecPtr lsn);
bool is_chain_still_empty(Relation index, const IndexState &state);

} /* namespace vecext::hnsw */
