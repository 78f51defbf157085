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

} /* namespace vecext::pages */
