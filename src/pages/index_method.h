/*
 * index_method.h: what the shared code needs to know about an access method.
 */
#pragma once

#include <span>

#include "pg/compat.h"

extern "C" {
#include "access/amapi.h"
}

#include "workers/job.h"

namespace vecext::pages {

/* The part of an index that the option `placement` loads. */
struct PlacedBlocks {
	const BlockNumber *blocks; /* ascending; null for the first `count` blocks of the file */
	BlockNumber count;
	uint64 filter; /* for IndexMethod::is_placed(); 0 if all pages count */

	BlockNumber operator[](BlockNumber i) const { return blocks != nullptr ? blocks[i] : i; }
};

struct RowSample {
	std::span<ItemPointerData> rows;
	double of_rows; /* an estimate of those that it was drawn from */
};

struct IndexMethod {
	const char *name;       /* follows "an" in messages */
	ambuild_function build; /* identifies its indexes, whatever the catalog calls the method */
	/* One turn of the worker, which holds kWorkerLock. It does nothing unless a merge is due. */
	workers::TurnEnd (*merge_in_background)(Relation index);
	/* Draws merged rows that have a vector and that VACUUM has not removed. It may fill only a part of `room`. The
	 * same index gives the same sample, so that repeated looks cannot call VACUUM by chance. */
	RowSample (*sample_rows)(Relation index, std::span<ItemPointerData> room);
	/* Both are null if all pages are placed. The first allocates in the current context. The second looks at a page
	 * without a lock, so its answer is a hint. */
	PlacedBlocks (*placed_blocks)(Relation index) = nullptr;
	bool (*is_placed)(Page page, uint64 filter) = nullptr;
};

inline bool is_index_of(Relation relation, const IndexMethod &method)
{
	return relation->rd_rel->relkind == RELKIND_INDEX && relation->rd_indam != nullptr &&
		   relation->rd_indam->ambuild == method.build;
}

} /* namespace vecext::pages */
