/*
 * free_space.h: the free space map of an index. Its single changes are not logged, so it only gives hints.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pages {

/* The map of a promoted standby can be very old. A caller extends the file after so many wrong pages. */
constexpr int kMostMappedPages = 1024;

/* A page that has `room` bytes as far as the free space map knows, which only the
 * page itself can tell for sure; InvalidBlockNumber if none. */
BlockNumber mapped_page(Relation index, Size room);

/* Notes that a whole page is free. */
void record_free_page(Relation index, BlockNumber block);

/* Call it after so many pages were freed. If they are a large part of the file, it logs the whole map. Otherwise a
 * crash would forget them, and the file would grow by as much again. */
void log_free_pages(Relation index, uint64 freed);

/* Of a table or an index that has a file. It leaves out the ends of full pages, and what the fillfactor keeps. */
int64 reusable_bytes(Relation relation);

} /* namespace vecext::pages */
