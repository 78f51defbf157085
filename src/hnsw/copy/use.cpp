/*
 * use.cpp: see use.h.
 */
#include <climits>
#include <utility>

#include "hnsw/copy/use.h"

extern "C" {
#include "access/xact.h"
#include "access/xlog.h"
}

#include "hnsw/copy/build.h"
#include "hnsw/copy/changes.h"
#include "hnsw/copy/follower.h"
#include "hnsw/copy/keeper.h"
#include "hnsw/copy/refresh.h"
#include "hnsw/copy/search_counts.h"
#include "hnsw/pages/seen_pages.h"
#include "pages/merge_job.h"
#include "pg/injection.h"
#include "pg/settings.h"

namespace vecext::hnsw {

namespace {

/* So many pending rows cost a search about a tenth of its time. */
constexpr uint64 kPendingRowsBesideCopy = 128;
constexpr uint32 kSecondsBetweenRequests = 2;

/* A leaky bucket: each search keeps its index busy for one more tick, up to three seconds ahead. */
constexpr int32 kTicksPerSecond = 10, kMostTicksAhead = 3 * kTicksPerSecond;

int32 busy_ticks_ahead(const CopyEntry &entry, uint32 now)
{
	const auto ahead = static_cast<int32>(entry.busy_until - now * kTicksPerSecond);
	return ahead <= 2 * kMostTicksAhead ? ahead : PG_INT32_MIN; /* a stale value has wrapped */
}

/* The stamp catches a file that is another index's by now, and sessions with an older library. */
bool has_current_stamp(Relation index, const CopyEntry &entry)
{
	if (has_meta_lsn(index, entry.stamp))
		return true;
	const Buffer buffer = ReadBuffer(index, kMetaBlock);
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	/* The metapage gets no hints, so a share lock keeps its LSN still. */
	const bool current = PageGetLSN(BufferGetPage(buffer)) == entry.stamp;
	UnlockReleaseBuffer(buffer);
	return current;
}

/* Of several searches, one asks. */
bool is_turn_to_ask(CopyEntry &entry, uint32 now)
{
	uint32 asked_at = entry.asked_at;
	return !entry.is_refused(now) && now >= asked_at + kSecondsBetweenRequests &&
		   entry.asked_at.compare_exchange_strong(asked_at, now);
}

/* In a small index, searches must have read some times as many records as a build would. */
bool is_copy_due(CopyEntry &entry, uint64 rows, uint64 records)
{
	constexpr uint64 kReadsPerRow = 4;
	const uint64 read = entry.records_read += records;
	return entry.keep || entry.state != CopyState::kAbsent || rows >= kRowsOfLargeIndex || read >= kReadsPerRow * rows;
}

/* Searches are slow beside the backlog of a load, whose merge waits (write/pace.h). So they are while the pass to a new
 * centre is unfinished, and a cancelled VACUUM leaves no job for that. Indexes may share a place. */
void ask_for_overdue_work(Relation index, const MetaPage &meta, uint64 pending)
{
	if (meta.recentre.next_block == 0 && (options_of(index).pending_limit != kPendingLimitAuto ||
										  std::cmp_less(pending, option_pending_limit(index, true))))
		return;
	pages::remind_of_merge(index);
}

/* A session of a pool may never come back to the index whose copy was dropped. */
void detach_at_transaction_end(XactEvent event, void *)
{
	if (event == XACT_EVENT_COMMIT || event == XACT_EVENT_ABORT)
		detach_dropped_copies();
}

} /* namespace */

const char *graph_way_text(GraphWay way)
{
	switch (way) {
	case GraphWay::kCopy:
		return "copy";
	case GraphWay::kLeanCopy:
		return "lean copy";
	case GraphWay::kOff:
		return "pages (copy is off)";
	case GraphWay::kOtherIndex:
		return "pages (no copy for this index)";
	case GraphWay::kOtherSearch:
		return "pages (no copy for this search)";
	case GraphWay::kNotBuilt:
		return "pages (copy not built)";
	case GraphWay::kRefused:
		return "pages (no room for a copy)";
	case GraphWay::kTooCoarse:
		return "pages (copy too coarse)";
	case GraphWay::kChanged:
		return "pages (copy changed)";
	case GraphWay::kBehind:
		return "pages (copy behind replay)";
	}
	pg_unreachable();
}

OpenCopy open_copy(Relation index, const IndexHandle &handle, bool serves_search)
{
	if (!can_have_copy(index, handle.format))
		return {GraphWay::kOtherIndex, nullptr};
	if (!may_have_copy(index)) {
		if (const EntryRef ref = find_entry(index); ref.state() > CopyState::kAbsent)
			drop_copy(ref);
		return {GraphWay::kOff, nullptr};
	}
	if (!hnsw_use_copy || !serves_search)
		return {hnsw_use_copy ? GraphWay::kOtherSearch : GraphWay::kOff, nullptr};
	if (hnsw_debug_build_copy && !IsInParallelMode())
		build_copy(index, LOG);
	return open_ready_copy(index, handle);
}

OpenCopy open_ready_copy(Relation index, const IndexHandle &handle)
{
	const SharedCopy *copy = find_copy(index);
	if (copy == nullptr || copy->ref.state() != CopyState::kReady) {
		const EntryRef ref = find_entry(index);
		const bool refused = ref.state() == CopyState::kAbsent && ref.entry->refusal != Refusal::kNone;
		return {refused ? GraphWay::kRefused : GraphWay::kNotBuilt, nullptr};
	}
	if (!copy->follows_replay() && !has_current_stamp(index, *copy->ref.entry)) {
		drop_copy(copy->ref);
		return {GraphWay::kNotBuilt, nullptr};
	}
	if (copy->header->centre_version < handle.centre_version) {
		drop_copy(copy->ref); /* a standby has replayed a new centre */
		return {GraphWay::kNotBuilt, nullptr};
	}
	if (copy->header->centre_version != handle.centre_version)
		return {GraphWay::kChanged, nullptr};
	if (!keep_up_with_replay(index, handle, *copy))
		return {copy->ref.is_current() ? GraphWay::kBehind : GraphWay::kNotBuilt, nullptr};
	return {copy->graph.shape.lean ? GraphWay::kLeanCopy : GraphWay::kCopy, copy};
}

void count_search(Relation index, const MetaPage &meta, GraphWay way, uint64 records, uint64 pending)
{
	ask_for_overdue_work(index, meta, pending);
	if (way == GraphWay::kOtherIndex)
		return;
	const bool keep = option_copy(index) == CopyOption::kKeep;
	const uint64 rows = estimated_nodes(index, meta) + pending;
	const bool used_copy = way == GraphWay::kCopy || way == GraphWay::kLeanCopy;
	const bool wants_copy =
		(way == GraphWay::kNotBuilt || way == GraphWay::kRefused) && is_worth_a_copy(index, meta.format, rows);
	const EntryRef ref = wants_copy ? find_or_add_entry(index) : find_entry(index);
	if (ref.entry == nullptr)
		return;
	CopyEntry &entry = *ref.entry;
	if (used_copy)
		count_copy_search(entry);
	else
		entry.page_searches++;
	const uint32 now = now_in_seconds();
	if (const int32 ahead = busy_ticks_ahead(entry, now); ahead < kMostTicksAhead)
		entry.busy_until = now * kTicksPerSecond + Max(ahead, -kTicksPerSecond) + 1;
	if (!used_copy && way != GraphWay::kBehind && !wants_copy)
		return;
	if (entry.last_used != now || entry.keep != keep) {
		entry.last_used = now;
		entry.keep = keep;
		drop_needlessly_lean(ref);
	}
	if (wants_copy && !is_copy_due(entry, rows, records + pending))
		return;
	const bool builds = wants_copy && meta.state.entry_point != kNoNode, merges = merges_early(index, pending);
	if (!(builds || merges || way == GraphWay::kBehind) || !is_turn_to_ask(entry, now))
		return;
	if (builds)
		advance_entry(ref, CopyState::kAbsent, CopyState::kWanted);
	if (builds || way == GraphWay::kBehind)
		ask_for_follower(index, entry);
	if (merges)
		pages::ask_for_merge(index);
}

bool is_being_searched(Relation index)
{
	const EntryRef ref = find_entry(index);
	const auto grace = static_cast<int32>(TEST_SETTING("searched_seconds", 0));
	return ref.entry != nullptr && busy_ticks_ahead(*ref.entry, now_in_seconds()) > -grace * kTicksPerSecond;
}

bool merges_early(Relation index, uint64 pending)
{
	if (pending < kPendingRowsBesideCopy || options_of(index).pending_limit != kPendingLimitAuto ||
		RecoveryInProgress())
		return false;
	const EntryRef ref = find_entry(index);
	return ref.state() == CopyState::kReady || (ref.is_current() && ref.entry->records_read > 0);
}

void define_copies()
{
	pg::define_setting(DefineCustomIntVariable, "vecext.copy_memory",
					   "Sets the memory for the packed copies of all hnsw indexes.",
					   "-1 means up to a quarter of the memory. 0 means no copies.", &copy_memory, kCopyMemoryAuto,
					   kCopyMemoryAuto, INT_MAX, PGC_SIGHUP, GUC_UNIT_MB, nullptr, nullptr, nullptr);
	pg::define_setting(DefineCustomBoolVariable, "hnsw.debug_lean_copy",
					   "Makes new packed copies of compact indexes lean, for tests", nullptr, &debug_lean_copy, false,
					   PGC_SUSET, GUC_NOT_IN_SAMPLE, nullptr, nullptr, nullptr);
	change_observer = &kCopyObserver;
	define_copy_keeper();
	define_follower();
	RegisterXactCallback(detach_at_transaction_end, nullptr);
}

} /* namespace vecext::hnsw */
