/*
 * dead_rows.cpp: see dead_rows.h.
 */
#include "hnsw/search/dead_rows.h"

extern "C" {
#include "access/tableam.h"
#include "access/xlog.h"
#include "common/pg_prng.h"
}

#include "pages/merge_job.h"
#include "pg/injection.h"
#include "pg/snapshot_age.h"

namespace vecext::hnsw {

namespace {

/* Pages without WAL do not tell when they changed. The consistency check of WAL takes a mark
 * for damage. And a mark would hide a row from an expired snapshot without an error. */
bool may_mark_rows(Relation index)
{
	return RelationNeedsWAL(index) && !RecoveryInProgress() && !wal_consistency_checking[RM_GENERIC_ID] &&
		   !pg::snapshots_expire();
}

/* Whether a page is as it was when the row was found dead. The same row id at the same place
 * does not tell: VACUUM may have removed it and a new row have come to both. Hints of
 * others may give the page a new LSN under the same share lock. */
bool is_unchanged(Buffer buffer, XLogRecPtr begun)
{
	return BufferGetLSNAtomic(buffer) <= begun;
}

void kill_node_row(const IndexReader &reader, const FoundRow &row, XLogRecPtr begun)
{
	Buffer buffer = ReadBuffer(reader.index, block_of(reader.handle->format, row.node));
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	const ConstNodeRecord record = reader.graph.locate(BufferGetPage(buffer), row.node);
	if (record.bytes != nullptr && is_unchanged(buffer, begun)) {
		auto &header = const_cast<NodeHeader &>(record.header());
		if (row.entry < header.row_count && header.rows[row.entry] == row.row && !row_killed(header, row.entry)) {
			header.reserved |= 1u << row.entry;
			MarkBufferDirtyHint(buffer, true);
		}
	}
	UnlockReleaseBuffer(buffer);
}

void kill_pending_row(const IndexReader &reader, const FoundRow &row, XLogRecPtr begun)
{
	Buffer buffer = ReadBuffer(reader.index, row.place.block);
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	Page page = BufferGetPage(buffer);
	if (is_page_of_kind(page, PageKind::kPending) && row.entry < pending_header(page)->count &&
		is_unchanged(buffer, begun)) {
		PendingEntry *entry = pending_entry(page, reader.handle->format, row.entry);
		if (entry->row == row.row && !entry->killed) {
			entry->killed = 1;
			MarkBufferDirtyHint(buffer, true);
		}
	}
	UnlockReleaseBuffer(buffer);
}

/* Deletes and rollbacks bring no merge, whose job calls autovacuum for such an index (pages/dead_share.h). A row is marked
 * only once, so these requests end. */
void report_dead_row(Relation index)
{
	constexpr uint64 kRowsPerRequest = 32;
	if (pg_prng_uint64_range(&pg_global_prng_state, 1, kRowsPerRequest) == 1 &&
		(read_meta(index).state.unindexed != 0 || RelationGetIndexPredicate(index) != NIL))
		pages::ask_for_merge(index);
}

} /* namespace */

/* The WAL's position must be taken before the row is found dead. That takes a spinlock of the whole server, and most
 * searches meet no dead row. So it is taken here, and the table is asked again. */
void kill_row(const IndexReader &reader, const candidates::Table &table, const FoundRow &row)
{
	if (!may_mark_rows(reader.index))
		return;
	const XLogRecPtr begun = GetXLogInsertRecPtr();
	ItemPointerData tid = tid_of(row.row);
	bool is_dead = false;
	if (table_index_fetch_tuple_check(table.relation, &tid, table.snapshot, &is_dead) || !is_dead)
		return;
	PAUSE_POINT("found dead");
	if (row.node == kNoNode)
		kill_pending_row(reader, row, begun);
	else
		kill_node_row(reader, row, begun);
	report_dead_row(reader.index);
}

} /* namespace vecext::hnsw */
