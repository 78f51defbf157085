/*
 * residency.h: which blocks of a relation's main fork are in memory. Finding out reads no page and
 * counts as no use of one.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pages {

/* A block in both places counts as buffered, so the two add up to what is in memory. */
struct ResidentBlocks {
	uint64 buffered; /* in shared buffers */
	uint64 cached;   /* only in the kernel's cache */
};

struct Residency {
	pg::RelationFile file;
	BlockNumber blocks;
	bool *buffered, *cached; /* by block; `cached` whether or not it is buffered too */
	bool is_temporary;       /* then no block counts as in memory */
	bool is_being_loaded;

	void count(BlockNumber block, ResidentBlocks *sum) const
	{
		sum->buffered += buffered[block];
		sum->cached += cached[block] && !buffered[block];
	}
	ResidentBlocks total() const;

	/* After a read of the blocks from `first` up to `end`: the kernel forgets those that it did not have.
	 * Does nothing where it could undo the loader's work. */
	void restore_kernel_cache(BlockNumber first, BlockNumber end) const;
};

/* Takes two bytes for each block from the current memory context. */
Residency find_residency(Relation relation);

/* The columns placement, placement_state, buffered_bytes and cached_bytes, which several functions share. */
constexpr int kMemoryColumns = 4;
void fill_memory_columns(Relation relation, const Residency &residency, Datum *values, bool *nulls);

} /* namespace vecext::pages */
