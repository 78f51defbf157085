/*
 * follower.cpp: see follower.h.
 */
#include <algorithm>

#include "hnsw/copy/follower.h"

extern "C" {
#include "access/relation.h"
#include "access/xact.h"
#include "access/xlog.h"
#include "pgstat.h"
#include "postmaster/bgworker.h"
#include "postmaster/interrupt.h"
#include "storage/ipc.h"
#include "tcop/tcopprot.h"
#include "utils/timestamp.h"

PGDLLEXPORT void vecext_copy_follower_main(Datum argument);
}

#include "hnsw/copy/build.h"
#include "hnsw/copy/replay.h"
#include "pages/merge_worker.h"
#include "pg/as_owner.h"

namespace vecext::hnsw {

namespace {

constexpr long kFollowerNapMilliseconds = 5;
constexpr int kFollowerIdleMilliseconds = 2000, kBuilderIdleMilliseconds = 50;
/* A copy that was not searched for so long only collects its changes. */
constexpr uint32 kFollowedSeconds = 60;

/* Replaces one database in the list of those with a follower. False if the new one is there already, or
 * the old one is not. InvalidOid is a free place. */
bool replace_followed(Oid old_database, Oid new_database)
{
	bool replaced = false;
	with_directory([&](CopyDirectory &directory) {
		Oid *place = std::ranges::find(directory.followed, old_database);
		replaced = place != std::end(directory.followed) &&
				   (new_database == InvalidOid || std::ranges::count(directory.followed, new_database) == 0);
		if (replaced)
			*place = new_database;
	});
	return replaced;
}

void stop_following(int, Datum database)
{
	replace_followed(DatumGetObjectId(database), InvalidOid);
}

bool needs_follower(const EntryRef &ref)
{
	const CopyState state = ref.state();
	if (state < CopyState::kWanted || ref.entry->database != MyDatabaseId || ref.entry->index == InvalidOid)
		return false;
	if (state != CopyState::kReady)
		return true;
	const SharedCopy *copy = find_copy(ref);
	return copy != nullptr && copy->follows_replay() && replay_backlog(*copy) > 0 &&
		   now_in_seconds() < ref.entry->last_used + kFollowedSeconds;
}

/* The caller has locked the entry's index, which may be gone or have another file by now. False if VACUUM
 * has the index; a later search asks again. */
bool work_on_entry(const EntryRef &ref, Oid relid)
{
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

/* False also if replay or a session has locked the index, or waits to. */
bool follow_in_transaction(const EntryRef &ref)
{
	const Oid relid = ref.entry->index;
	SetCurrentStatementStartTimestamp();
	StartTransactionCommand();
	const bool may_stay = RecoveryInProgress() || !pages::database_is_claimed();
	bool worked = may_stay && relid != InvalidOid && ConditionalLockRelationOid(relid, AccessShareLock);
	if (worked) {
		pgstat_report_activity(STATE_RUNNING, "updating the packed copy of an hnsw index");
		worked = work_on_entry(ref, relid);
	}
	CommitTransactionCommand();
	pgstat_report_activity(STATE_IDLE, nullptr);
	return worked;
}

/* One turn for each copy that needs it. False if none had one. */
bool follow_each_copy()
{
	bool worked = false;
	for (CopyEntry &entry : copy_directory()->in_use()) {
		const EntryRef ref = {&entry, entry.generation};
		if (needs_follower(ref) && follow_in_transaction(ref))
			worked = true;
	}
	return worked;
}

void follow_copies()
{
	const int patience = RecoveryInProgress() ? kFollowerIdleMilliseconds : kBuilderIdleMilliseconds;
	TimestampTz worked_at = GetCurrentTimestamp();
	while (!TimestampDifferenceExceeds(worked_at, GetCurrentTimestamp(), patience)) {
		if (ConfigReloadPending != 0) {
			ConfigReloadPending = 0;
			ProcessConfigFile(PGC_SIGHUP);
		}
		if (follow_each_copy())
			worked_at = GetCurrentTimestamp();
		nap(kFollowerNapMilliseconds);
	}
}

} /* namespace */

void ask_for_follower(Relation index, CopyEntry &entry)
{
	entry.index = RelationGetRelid(index);
	bool runs = false;
	with_directory([&](CopyDirectory &directory) { runs = std::ranges::count(directory.followed, MyDatabaseId) > 0; });
	if (runs)
		return;
	BackgroundWorker worker = pages::database_worker("vecext copy follower", "vecext_copy_follower_main", MyDatabaseId);
	worker.bgw_start_time = BgWorkerStart_ConsistentState;
	worker.bgw_main_arg = ObjectIdGetDatum(MyDatabaseId);
	RegisterDynamicBackgroundWorker(&worker, nullptr);
}

} /* namespace vecext::hnsw */

void vecext_copy_follower_main(Datum argument)
{
	using namespace vecext::hnsw;
	pqsignal(SIGTERM, die);
	pqsignal(SIGHUP, SignalHandlerForConfigReload);
	BackgroundWorkerUnblockSignals();
	const Oid database = DatumGetObjectId(argument);
	if (copy_directory() != nullptr && replace_followed(InvalidOid, database)) {
		before_shmem_exit(stop_following, argument);
		vecext::pg::connect_worker(database);
		follow_copies();
	}
	proc_exit(0);
}
