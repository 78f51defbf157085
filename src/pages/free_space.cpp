/*
 * free_space.cpp: see free_space.h.
 */
#include "pages/free_space.h"

extern "C" {
#include "storage/freespace.h"
}

namespace vecext::pages {

/* A crash of the machine can leave a map that knows pages which the file lost. */
BlockNumber mapped_page(Relation index, Size room)
{
	for (;;) {
		const BlockNumber block = GetPageWithFreeSpace(index, room);
		if (block == InvalidBlockNumber || block < RelationGetNumberOfBlocks(index))
			return block;
		RecordPageWithFreeSpace(index, block, 0);
	}
}

void record_free_page(Relation index, BlockNumber block)
{
	RecordPageWithFreeSpace(index, block, BLCKSZ - 1);
	/* Searches of the map begin at its root, which else only VACUUM updates. */
	FreeSpaceMapVacuumRange(index, block, block + 1);
}

/* TOAST keeps a table's rows below a quarter of a page. Our indexes have larger ones. */
int64 reusable_bytes(Relation relation, BlockNumber sample)
{
	const bool is_index = relation->rd_rel->relkind == RELKIND_INDEX;
	const Size kept = is_index ? 0 : RelationGetTargetPageFreeSpace(relation, HEAP_DEFAULT_FILLFACTOR);
	const Size least = kept + (is_index ? BLCKSZ / 2 : BLCKSZ / 4);
	const uint64 blocks = RelationGetNumberOfBlocks(relation), count = Min(blocks, sample);
	int64 bytes = 0;
	for (uint64 i = 0; i < count; i++) {
		CHECK_FOR_INTERRUPTS();
		if (const Size room = GetRecordedFreeSpace(relation, i * blocks / count); room >= least)
			bytes += static_cast<int64>(room - kept);
	}
	return count == blocks ? bytes : static_cast<int64>(bytes * blocks / count);
}

} /* namespace vecext::pages */
