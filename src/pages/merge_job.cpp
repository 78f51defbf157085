/*
 * merge_job.cpp: see merge_job.h.
 */
#include "pages/merge_job.h"

extern "C" {
#include "access/relation.h"
#include "access/xlog.h"
#include "storage/lmgr.h"
#include "utils/timestamp.h"
}

#include <utility>

#include "pages/dead_share.h"
#include "pages/locks.h"
#include "pages/merge_room.h"
#include "workers/budget.h"
#include "workers/job.h"

namespace vecext::pages {

namespace {

const IndexMethod *merged_methods[2];

/* Null unless the relation is an index of ours that takes rows. */
const IndexMethod *method_to_merge(Relation relation)
{
	for (const IndexMethod *method : merged_methods)
		if (relation != nullptr && is_index_of(relation, *method) && relation->rd_index->indisready &&
			relation->rd_index->indislive)
			return method;
	return nullptr;
}

/* It takes no snapshot, which would hold back VACUUM. A sweep can meet the index's own job. */
workers::TurnEnd take_turn_of_merge(const workers::Job &job)
{
	if (!ConditionalLockRelationOid(job.index, RowExclusiveLock))
		return workers::TurnEnd::kBusy;
	workers::TurnEnd end = workers::TurnEnd::kDone;
	Relation index = try_relation_open(job.index, NoLock);
	if (const IndexMethod *method = method_to_merge(index)) {
		end = ConditionalLockPage(index, kWorkerLock, ExclusiveLock) ? method->merge_in_background(index)
																	 : workers::TurnEnd::kBusy;
		if (end == workers::TurnEnd::kDone)
			call_autovacuum_if_due(index, *method);
	}
	if (index != nullptr)
		relation_close(index, NoLock);
	return end;
}

} /* namespace */

void define_merge_job(const IndexMethod &first, const IndexMethod &second)
{
	merged_methods[0] = &first;
	merged_methods[1] = &second;
	workers::define_job(workers::JobKind::kMerge, take_turn_of_merge);
}

bool is_ours_alone(Relation index)
{
	return RelationUsesLocalBuffers(index) || CheckRelationLockedByMe(index, AccessExclusiveLock, false);
}

void ask_for_merge(Relation index, uint32 pause_milliseconds)
{
	if (!RecoveryInProgress() && !RelationUsesLocalBuffers(index))
		workers::request_after_pause({workers::JobKind::kMerge, MyDatabaseId, RelationGetRelid(index)},
									 pause_milliseconds);
}

bool is_merge_put_off(Relation index)
{
	return workers::is_put_off({workers::JobKind::kMerge, MyDatabaseId, RelationGetRelid(index)});
}

void remind_of_merge(Relation index)
{
	static int64 asked_at[127];
	const int64 now = GetCurrentTimestamp() / USECS_PER_SEC;
	if (std::exchange(asked_at[RelationGetRelid(index) % lengthof(asked_at)], now) == now)
		return;
	ask_for_merge(index);
	if (workers::worker_slots() == 0 && has_room_to_merge())
		call_autovacuum(index);
}

} /* namespace vecext::pages */
