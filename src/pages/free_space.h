/*
 * free_space.h: the free space map of an index. It is not logged, so it only gives hints.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pages {

/* A page that has `room` bytes as far as the free space map knows, which only the
 * page itself can tell for sure; InvalidBlockNumber if none. */
BlockNumber mapped_page(Relation index, Size room);

/* Notes that a whole page is free. */
void record_free_page(Relation index, BlockNumber block);

/* The map has no WAL, so after a crash or a promotion the file would grow until the next VACUUM. This logs all of it,
 * if that is little beside the `freed` pages that it has just learned of. */
void log_free_space(Relation index, uint64 freed);

/* Of a table or an index that has a file. It leaves out the ends of full pages, and what the fillfactor keeps. */
int64 reusable_bytes(Relation relation);

} /* namespace vecext::pages */
