/*
 * hints.cpp: see hints.h.
 */
#include "inverted/pages/hints.h"

extern "C" {
#include "access/xlog.h"
}

namespace vecext::inverted {

namespace {

/* An entry never moves and never gets another row, so the stamp is all there is to check. */
void kill_entry(Relation index, PageKind kind, uint64 number, BlockNumber block, Size offset)
{
	if (RecoveryInProgress() || wal_consistency_checking[RM_GENERIC_ID])
		return;
	const Buffer buffer = pages::lock_for_change(index, block);
	if (has_stamp(BufferGetPage(buffer), kind, number)) {
		postings::kill_row(content_of(BufferGetPage(buffer), offset), 0);
		MarkBufferDirtyHint(buffer, true);
	}
	UnlockReleaseBuffer(buffer);
}

} /* namespace */

void kill_segment_row(Relation index, uint64 segment, BlockNumber map_block, uint32 map_slot)
{
	kill_entry(index, PageKind::kRowMap, segment, map_block, map_slot * postings::RowEntry::kBytes);
}

void kill_pending_row(Relation index, const PendingPlace &place)
{
	kill_entry(index, kPendingPage, place.number, place.block, place.offset);
}

} /* namespace vecext::inverted */
