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

/* Of a table or an index that has a file. It leaves out the ends of full pages, and what the fillfactor keeps.
 * With more pages than `sample`, it is an estimate. */
int64 reusable_bytes(Relation relation, BlockNumber sample = MaxBlockNumber);

} /* namespace vecext::pages */
