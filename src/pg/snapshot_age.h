/*
 * snapshot_age.h: the error "snapshot too old" of PostgreSQL 15 and 16.
 *
 * Under old_snapshot_threshold, rows may be removed that an old snapshot still sees. A
 * search by that snapshot must fail, or it would return farther rows in their place.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pg {

/* Raises the error if the snapshot has expired and the block has changed since it was taken.
 * Call it after reading, with no buffer locked. The metapage of an hnsw index stands for all
 * of its pages, because VACUUM calls mark_block_changed() on it before it removes a row. */
inline void check_snapshot_age(Relation relation, BlockNumber block, Snapshot snapshot)
{
	if (!snapshots_expire())
		return;
	const Buffer buffer = ReadBuffer(relation, block);
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	check_page_age(relation, BufferGetPage(buffer), snapshot);
	UnlockReleaseBuffer(buffer);
}

/* Makes a block count as changed for all snapshots taken so far. `moved` hears of the page's
 * new LSN while the page is locked. */
inline void mark_block_changed(Relation relation, BlockNumber block,
							   void (*moved)(Relation, XLogRecPtr before, XLogRecPtr after) = nullptr)
{
	if (!snapshots_expire() || !RelationNeedsWAL(relation))
		return;
	const Buffer buffer = ReadBuffer(relation, block);
	LockBuffer(buffer, BUFFER_LOCK_EXCLUSIVE);
	START_CRIT_SECTION();
	MarkBufferDirty(buffer);
	const XLogRecPtr before = PageGetLSN(BufferGetPage(buffer)), after = log_newpage_buffer(buffer, true);
	END_CRIT_SECTION();
	if (moved != nullptr)
		moved(relation, before, after);
	UnlockReleaseBuffer(buffer);
}

} /* namespace vecext::pg */
