/*
 * follower.cpp: see follower.h.
 */
#include "hnsw/copy/follower.h"

extern "C" {
#include "access/relation.h"
#include "access/xlog.h"
#include "pgstat.h"
#include "utils/timestamp.h"
}

#include "hnsw/copy/build.h"
#include "hnsw/copy/replay.h"
#include "workers/worker.h"

namespace vecext::hnsw {

namespace {

constexpr long kFollowerNapMilliseconds = 5;
/* Replay is likely to go on, and a new worker would cost more than a wait. */
constexpr int kStandbyIdleMilliseconds = 2000;
/* A copy that was not searched for so long only collects its changes. */
constexpr uint32 kFollowedSeconds = 60;

/* The worker's place in the directory, and what it has met since it last did some work. */
struct {
	uint32 next_entry;
	uint32 entries_without_work;
	bool has_met_lock;
	TimestampTz idle_since;
} follower;

bool needs_follower(const EntryRef &ref)
{
	const CopyState state = ref.state();
	if (state < CopyState::kWanted || ref.entry->database != MyDatabaseId)
		return false;
	if (state != CopyState::kReady)
		return true;
	const SharedCopy *copy = find_copy(ref);
	return copy != nullptr && copy->follows_replay() && replay_backlog(*copy) > 0 &&
		   now_in_seconds() < ref.entry->last_used + kFollowedSeconds;
}

/* The caller has locked the entry's index, which may be gone or have another file by now. False if VACUUM
 * has the index. */
bool work_on_entry(const EntryRef &ref, Oid relid)
{
	pgstat_report_activity(STATE_RUNNING, "updating the packed copy of an hnsw index");
	bool worked = true;
	Relation index = try_relation_open(relid, NoLock);
	InvalidateCatalogSnapshot(); /* replay of a VACUUM would conflict with it */
	if (index == nullptr || find_entry(index) != ref)
		drop_copy(ref);
	else if (ref.state() == CopyState::kReady)
		follow_replay_for_a_while(index);
	else
		worked = build_copy_for_a_while(index, LOG) || ref.state() != CopyState::kBuilding;
	if (index != nullptr)
		relation_close(index, NoLock);
	return worked;
}

/* After a pass over all entries that found nothing to do. */
workers::TurnEnd wait_for_replay_or_end()
{
	const bool has_met_lock = follower.has_met_lock;
	const TimestampTz now = GetCurrentTimestamp(), idle_since = follower.idle_since != 0 ? follower.idle_since : now;
	const bool waits = RecoveryInProgress() && !TimestampDifferenceExceeds(idle_since, now, kStandbyIdleMilliseconds) &&
					   !workers::is_slot_wanted();
	follower = {follower.next_entry, 0, false, waits ? idle_since : 0};
	if (!waits)
		return has_met_lock ? workers::TurnEnd::kBusy : workers::TurnEnd::kDone;
	nap(kFollowerNapMilliseconds);
	return workers::TurnEnd::kMore;
}

/* A turn works on one copy. They take turns, so a large one does not keep the others waiting. */
workers::TurnEnd take_turn_of_follower(const workers::Job & /*job*/)
{
	if (copy_directory() == nullptr)
		return workers::TurnEnd::kDone;
	const std::span<CopyEntry> entries = copy_directory()->in_use();
	while (follower.entries_without_work < entries.size()) {
		CopyEntry &entry = entries[follower.next_entry++ % entries.size()];
		const EntryRef ref = {&entry, entry.generation};
		const Oid relid = entry.index;
		follower.entries_without_work++;
		if (relid == InvalidOid || !needs_follower(ref))
			continue;
		if (ConditionalLockRelationOid(relid, AccessShareLock)) {
			if (work_on_entry(ref, relid)) {
				follower = {follower.next_entry, 0, false, 0};
				return workers::TurnEnd::kMore;
			}
			UnlockRelationOid(relid, AccessShareLock);
		}
		follower.has_met_lock = true;
	}
	return wait_for_replay_or_end();
}

} /* namespace */

void define_follower()
{
	workers::define_job(workers::JobKind::kCopy, take_turn_of_follower);
}

void ask_for_follower(Relation index, CopyEntry &entry)
{
	entry.index = RelationGetRelid(index);
	workers::request({workers::JobKind::kCopy, MyDatabaseId});
}

} /* namespace vecext::hnsw */
