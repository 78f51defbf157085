/*
 * kernel_cache.h: the blocks of a relation's main fork in the operating system's cache.
 *
 * All functions take the blocks from `first` up to `end`, and pass over those that no file has. The
 * caller has locked the relation, which is not a temporary one.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pages {

/* Sets cached[block] if all of the block is there. Reads nothing. */
void find_in_kernel_cache(const pg::RelationFile &file, BlockNumber end, bool *cached);

/* Returns when the blocks have been read. */
void read_into_kernel_cache(const pg::RelationFile &file, BlockNumber first, BlockNumber end);

/* The kernel keeps blocks that it has yet to write. */
void drop_from_kernel_cache(const pg::RelationFile &file, BlockNumber first, BlockNumber end);

} /* namespace vecext::pages */
