/*
 * bulk_pages.h: pages appended to an index under construction, past shared
 * buffers: what a build writes once and in order would only push others' pages
 * out of these, and be found there again one by one to be logged.
 *
 * Pages are logged (where the relation is) before they are written, 32 to a
 * record. That they reach the disk is the next checkpoint's business, unless one
 * began meanwhile, whose replay would not cover what was logged before it: then
 * finish() waits for the disk itself. Nobody else may extend the index meanwhile.
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "access/xlogdefs.h"
}

namespace vecext::pages {

class BulkPages {
public:
	/* Pages of a half, of which one can be filled while the other is written. */
	static constexpr uint32 kPagesAtOnce = 256;

	/* `logged`: this is all the WAL that the pages get. Memory, about 4 MB, from
	 * the current context. */
	void init(Relation index, bool logged);

	/* The i-th page of a half, 0 or 1. */
	Page page(int half, uint32 i) const { return pages_ + (Size{kPagesAtOnce} * half + i) * BLCKSZ; }

	/* Writes the first `count` pages of a half as the next blocks of the index. */
	void append(int half, uint32 count);
	/* Writes a block again that was appended before. `image` is one of page(). */
	void replace(BlockNumber block, Page image);
	/* The block that the next page written will be. */
	BlockNumber next() const { return next_; }

	void finish();

private:
	void log(int half, uint32 count);
	void request_sync();

	Relation index_;
	bool logged_;
	XLogRecPtr redo_; /* when writing began */
	BlockNumber first_, next_;
	char *pages_;
};

} /* namespace vecext::pages */
