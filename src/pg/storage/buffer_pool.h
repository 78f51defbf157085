/*
 * buffer_pool.h: which pages are in shared buffers, and which of them PostgreSQL evicts next.
 *
 * PostgreSQL first takes buffers from its free list. Then a clock hand lowers the usage count of
 * each buffer that it passes, and takes one whose count is zero. Nothing here pins or reads a page,
 * so nobody ever waits for it. Every answer may be outdated at once.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pg {

struct FilePage {
	RelationFile file;
	ForkNumber fork;
	BlockNumber block;
};

inline bool is_same_file(const RelationFile &a, const RelationFile &b)
{
	return a.number == b.number && a.database == b.database && a.tablespace == b.tablespace;
}

/* What a buffer from 1 to NBuffers holds. The file's number is InvalidOid if it holds nothing. */
FilePage page_in_buffer(Buffer buffer);

bool is_buffered(const FilePage &page);

/* Both do nothing unless the buffer still holds `page` and vecext.storage_shortcuts is on. */
void evict_last(Buffer buffer, const FilePage &page);  /* it outlasts five rounds of the clock */
void evict_first(Buffer buffer, const FilePage &page); /* unless somebody uses it before */

bool has_free_buffers();

/* How many buffers the clock hand has passed since the server started. */
uint64 clock_position();

} /* namespace vecext::pg */
