/*
 * search_counts.h: counts the searches of a copy, without writing to a cache line that other searches read.
 *
 * Each backend has a line of shared memory with tallies for a few copies. A tally goes to CopyEntry::copy_searches when
 * it is full, or when another copy needs its place. Beyond 128 backends, some share a line.
 */
#pragma once

#include "hnsw/copy/directory.h"

namespace vecext::hnsw {

void count_copy_search(CopyEntry &entry);

/* It can miss a tally that is just being moved. */
uint64 copy_searches_of(const CopyEntry &entry);

} /* namespace vecext::hnsw */
