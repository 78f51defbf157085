/*
 * recall_job.cpp: see recall_job.h.
 */
#include "hnsw/admin/recall_job.h"

#include "hnsw/access_method.h"

extern "C" {
#include "access/relation.h"
#include "catalog/index.h"
#include "pgstat.h"
#include "storage/lmgr.h"
#include "utils/guc.h"
#include "utils/snapmgr.h"
}

#include "hnsw/admin/recall_curves.h"
#include "hnsw/copy/build.h"
#include "hnsw/recall/schedule.h"
#include "workers/worker.h"

namespace vecext::hnsw {

namespace {

using workers::give_way_if_asked;

/* In the queue for that lock, the worker could not give way. */
bool wait_for_idle_graph(Relation index)
{
	constexpr int kTries = 100, kNapMilliseconds = 20;
	for (int i = 0; i < kTries; i++) {
		give_way_if_asked();
		if (ConditionalLockPage(index, kGraphLock, ExclusiveLock)) {
			UnlockPage(index, kGraphLock, ExclusiveLock);
			return true;
		}
		nap(kNapMilliseconds);
	}
	return false;
}

/* Searches will use the copy. If it comes first, one scan of the table serves both curves. */
void finish_copy_first(Relation index)
{
	want_copy_for_changes(index, estimated_nodes(index, read_meta(index)));
	while (wait_for_idle_graph(index) && build_copy_for_a_while(index, LOG))
		CHECK_FOR_INTERRUPTS();
}

bool measure_if_stale(const pages::InspectedIndex &inspected)
{
	pgstat_report_activity(
		STATE_RUNNING, psprintf("measuring the recall of hnsw index \"%s\"", RelationGetRelationName(inspected.index)));
	finish_copy_first(inspected.index);
	PushActiveSnapshot(GetTransactionSnapshot());
	const bool is_finished = measure_curves(inspected, give_way_if_asked);
	PopActiveSnapshot();
	return is_finished;
}

/* The caller has locked the index, if it still exists. */
bool wants_measuring(const workers::Job &job)
{
	Relation index = try_relation_open(job.index, NoLock);
	if (index == nullptr)
		return false;
	const bool is_wanted = pages::is_index_of(index, kMethod) && index->rd_index->indisvalid &&
						   (!job.sweeps || is_due_without_search(index));
	relation_close(index, NoLock);
	return is_wanted;
}

workers::TurnEnd take_turn_of_measurement(const workers::Job &job)
{
	/* Its scans must not make an unused index look used. */
	SetConfigOption("track_counts", "off", PGC_SUSET, PGC_S_OVERRIDE);
	SetConfigOption("hnsw.use_copy", "on", PGC_SUSET, PGC_S_OVERRIDE);
	const Oid table = IndexGetRelation(job.index, true);
	if (table == InvalidOid)
		return workers::TurnEnd::kDone;
	if (!ConditionalLockRelationOid(table, AccessShareLock) || !ConditionalLockRelationOid(job.index, AccessShareLock))
		return workers::TurnEnd::kBusy;
	if (IndexGetRelation(job.index, true) != table || !wants_measuring(job))
		return workers::TurnEnd::kDone;
	const pages::InspectedIndex inspected = pages::open_inspected(job.index, AccessShareLock, kMethod);
	const bool is_finished = measure_if_stale(inspected);
	close_inspected(inspected);
	return is_finished ? workers::TurnEnd::kDone : workers::TurnEnd::kInVain;
}

} /* namespace */

void define_recall_job()
{
	workers::define_job(workers::JobKind::kMeasure, take_turn_of_measurement);
}

} /* namespace vecext::hnsw */
