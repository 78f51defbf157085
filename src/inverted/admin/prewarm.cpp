/*
 * prewarm.cpp: inverted_prewarm(index), which reads an index into shared buffers. It leaves out the
 * fine codes of dense vectors.
 */
#include "inverted/access_method.h"

extern "C" {
#include "access/xlog.h"
#include "storage/freespace.h"
}

#include "pages/inspect.h"

namespace vecext::inverted {

namespace {

/* Free pages can be half of the file. Only the primary's free space map knows them. */
int64 read_used_blocks(Relation index)
{
	const pages::PlacedBlocks blocks = list_placed_blocks(index);
	int64 count = 0;
	for (BlockNumber i = 0; i < blocks.count; i++) {
		const BlockNumber block = blocks[i];
		CHECK_FOR_INTERRUPTS();
		if (!RecoveryInProgress() && GetRecordedFreeSpace(index, block) > 0)
			continue;
		ReleaseBuffer(ReadBuffer(index, block));
		count++;
	}
	return count;
}

} /* namespace */

} /* namespace vecext::inverted */

VECEXT_FUNCTION(inverted_prewarm)
{
	using namespace vecext;
	const auto inspected = pages::open_described(PG_GETARG_OID(0), inverted::kMethod);
	const int64 blocks = inverted::read_used_blocks(inspected.index);
	pages::close_inspected(inspected);
	PG_RETURN_INT64(blocks);
}
