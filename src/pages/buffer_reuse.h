/*
 * buffer_reuse.h: lets a pass over much data reuse its own buffers instead of evicting others.
 *
 * A buffer ring serves only the reads that are given one. The repair of a graph, a check and TOAST
 * read pages in many other ways. So whenever such a pass has read a sixteenth of shared buffers, the
 * pages of its relations that arrived since it began become the next to be evicted. A page that
 * anybody uses again before that stays. Nothing happens while buffers are free.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pages {

struct BufferReuse;

/* For a table with its TOAST relation, or an index with those. The caller has locked the table. The
 * result lies in the current memory context. The pages of a pinned index are left alone. */
BufferReuse *begin_buffer_reuse(Relation relation);

/* Call it after every few reads, with no spinlock held. It usually costs one comparison. */
void reuse_buffers(BufferReuse *reuse);

} /* namespace vecext::pages */
