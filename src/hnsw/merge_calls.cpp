/*
 * merge_calls.cpp: merges by the background worker, which also builds packed copies, and by hand
 * with hnsw_merge().
 */
#include "hnsw/access_method.h"

extern "C" {
#include "access/relation.h"
#include "pgstat.h"
}

#include "hnsw/copy/build.h"
#include "hnsw/copy/use.h"
#include "hnsw/pages/options.h"
#include "hnsw/pages/pending.h"
#include "hnsw/write/merge.h"
#include "hnsw/write/merge_helpers.h"
#include "hnsw/write/pace.h"
#include "hnsw/write/recentre.h"
#include "pages/inspect.h"
#include "vecext/quantizer.h"

namespace vecext::hnsw {

namespace {

/* A worker's transaction: whoever wants to alter or drop the index waits no longer, and
 * with it all who wait behind that one for the table. */
constexpr int kMillisecondsPerTransaction = 200;

/* What hnsw_merge() merges before it lets others to the graph. */
constexpr uint64 kRowsAtOnce = 2000;

/* Says why rows are pending still. */
void report_waiting(Relation index)
{
	const MetaPage meta = read_meta(index);
	const uint64 pending = pending_rows(index, meta.state, meta.format);
	if (pending > 0 && waits_for_codes(meta, 1))
		ereport(NOTICE, (errmsg("rows of hnsw index \"%s\" stay pending", RelationGetRelationName(index)),
						 errdetail("Nodes' codes are learned from %u rows; of %llu pending entries fewer are left.",
								   kFewestRowsToLearnFrom, static_cast<unsigned long long>(pending))));
}

bool is_merge_due(Relation index)
{
	const MetaPage meta = read_meta(index);
	const uint64 pending = pending_rows(index, meta.state, meta.format);
	const int limit = pending_limit(index, meta);
	return pending >= static_cast<uint64>(Max(limit / 2, 1)) || merges_early(index, pending);
}

/* True when there is more to do. */
bool merge_for_a_while(Relation index)
{
	if (!pages::lock_writer_unless_vacuum(index))
		return false;
	pgstat_report_activity(STATE_RUNNING, "merging pending rows of an hnsw index");
	/* That of the catalogs, left from opening the index, would hold back VACUUM. */
	InvalidateCatalogSnapshot();
	if (call_helpers(index))
		keep_helpers();
	const TimestampTz until = TimestampTzPlusMilliseconds(GetCurrentTimestamp(), kMillisecondsPerTransaction);
	const uint64 merged = merge_pending_locked(index, PG_UINT64_MAX, until, Bulk::kGivingWay);
	make_way_if_starved(index);
	UnlockPage(index, kGraphLock, ExclusiveLock);
	return merged > 0 && is_merge_due(index);
}

bool build_for_a_while(Relation index)
{
	pgstat_report_activity(STATE_RUNNING, "building the packed copy of an hnsw index");
	const bool more = build_copy_for_a_while(index, LOG);
	make_way_if_starved(index);
	return more;
}

bool recentre_for_a_while(Relation index)
{
	if (!needs_new_centre(index) || !pages::lock_writer_unless_vacuum(index))
		return false;
	pgstat_report_activity(STATE_RUNNING, "moving the centre of an hnsw index");
	InvalidateCatalogSnapshot();
	const bool more =
		recentre_locked(index, TimestampTzPlusMilliseconds(GetCurrentTimestamp(), kMillisecondsPerTransaction));
	UnlockPage(index, kGraphLock, ExclusiveLock);
	return more;
}

/* Merges and builds take turns, unless the merge would use the copy. */
bool merge_or_build(Relation index)
{
	const bool builds_first = want_copy_for_changes(index, count_pending(index));
	const CopyState copy = find_entry(index).state();
	const bool is_due = is_merge_due(index);
	if (is_due && builds_first && build_for_a_while(index))
		return true;
	const bool merges = is_due && merge_for_a_while(index);
	if (!merges)
		dismiss_helpers();
	if (copy < CopyState::kWanted || copy == CopyState::kReady)
		return merges;
	return build_for_a_while(index) || merges;
}

/* A good centre makes merges cheaper, so a pass goes first. A load may never pause, so the worker does not look at the
 * centre only at the end. */
bool work_for_a_while(Relation index)
{
	constexpr int kMillisecondsBetweenLooks = 5000;
	static TimestampTz looked_at;
	if (read_meta(index).recentre.next_block != 0 && recentre_for_a_while(index))
		return true;
	const bool more = merge_or_build(index);
	if (more && !TimestampDifferenceExceeds(looked_at, GetCurrentTimestamp(), kMillisecondsBetweenLooks))
		return true;
	looked_at = GetCurrentTimestamp();
	return recentre_for_a_while(index) || more;
}

workers::TurnEnd merge_in_background(Relation index)
{
	return work_for_a_while(index) ? workers::TurnEnd::kMore : workers::TurnEnd::kDone;
}

} /* namespace */

const pages::IndexMethod kMethod = {"hnsw", hnsw_build, merge_in_background, sample_rows};

} /* namespace vecext::hnsw */

/* hnsw_merge(regclass) returns bigint: moves all pending rows of an index into
 * its graph, returns how many. */
VECEXT_FUNCTION(hnsw_merge)
{
	using namespace vecext::hnsw;
	Relation index = vecext::pages::open_to_merge(PG_GETARG_OID(0), kMethod);
	uint64 total = 0, merged;
	call_helpers(index);
	do {
		merged = merge_pending(index, kRowsAtOnce);
		total += merged;
		CHECK_FOR_INTERRUPTS();
	} while (merged >= kRowsAtOnce);
	dismiss_helpers();
	recentre_if_needed(index);
	report_waiting(index);
	relation_close(index, RowExclusiveLock);
	PG_RETURN_INT64(total);
}
