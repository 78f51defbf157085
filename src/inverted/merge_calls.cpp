/*
 * merge_calls.cpp: merges by the background worker, and by hand with inverted_merge().
 */
#include "inverted/access_method.h"

extern "C" {
#include "access/relation.h"
#include "pgstat.h"
}

#include "inverted/pages/options.h"
#include "inverted/pages/pending.h"
#include "inverted/write/merge.h"
#include "pages/inspect.h"
#include "pages/locks.h"
#include "pages/merge_room.h"
#include "workers/worker.h"

namespace vecext::inverted {

namespace {

/* A compaction cannot be split into short transactions. So the worker gives it up for a DROP,
 * TRUNCATE or REINDEX, behind which all users of the table would wait. */
void give_way(Relation /*index*/)
{
	workers::give_way_if_asked();
}

/* Merges of dense vectors read their table. Others lock that before the index, so this must not wait. */
bool try_to_lock_table(Relation index)
{
	return !is_dense(opclass_traits(index).kind) ||
		   ConditionalLockRelationOid(index->rd_index->indrelid, AccessShareLock);
}

Relation open_with_table(Oid id)
{
	Relation index = pages::open_to_merge(id, kMethod);
	if (try_to_lock_table(index))
		return index;
	const Oid table = index->rd_index->indrelid;
	relation_close(index, RowExclusiveLock);
	LockRelationOid(table, AccessShareLock);
	return pages::open_to_merge(id, kMethod);
}

bool is_flush_due(Relation index)
{
	const Backlog backlog = read_backlog(index);
	return backlog.rows > 0 && backlog.size() >= pending_limit(index, backlog) / 2;
}

} /* namespace */

workers::TurnEnd merge_in_background(Relation index)
{
	if (!try_to_lock_table(index))
		return workers::TurnEnd::kBusy;
	if (!pages::lock_writer_unless_vacuum(index))
		return workers::TurnEnd::kDone;
	pgstat_report_activity(STATE_RUNNING, "merging pending rows of an inverted index");
	const MergeRules rules = {.report_level = LOG, .on_progress = give_way};
	const uint64 merged_before = read_meta(index).merged_rows;
	const bool was_due = is_flush_due(index);
	if (was_due)
		flush_pending(index, rules);
	/* The snapshot that is left from opening the index would hold back VACUUM. */
	InvalidateCatalogSnapshot();
	compact_segments(index, CompactionGoal::kKeepPace, rules);
	const bool lacks_room = was_due && read_meta(index).merged_rows == merged_before;
	UnlockPage(index, pages::kWriterLock, ExclusiveLock);
	const bool more = !lacks_room && is_flush_due(index) && pages::has_room_to_merge();
	return more ? workers::TurnEnd::kMore : workers::TurnEnd::kDone;
}

} /* namespace vecext::inverted */

VECEXT_FUNCTION(inverted_merge)
{
	using namespace vecext;
	using inverted::CompactionGoal;
	Relation index = inverted::open_with_table(PG_GETARG_OID(0));
	pages::lock_writer_after_vacuum(index, ExclusiveLock);
	const uint64 rows = inverted::flush_pending(index);
	inverted::compact_segments(index, PG_GETARG_BOOL(1) ? CompactionGoal::kOneSegment : CompactionGoal::kBalance);
	UnlockPage(index, pages::kWriterLock, ExclusiveLock);
	relation_close(index, RowExclusiveLock);
	PG_RETURN_INT64(rows);
}
