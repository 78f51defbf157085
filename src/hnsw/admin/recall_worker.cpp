/*
 * recall_worker.cpp: the background worker that hnsw/recall/schedule.h starts. It measures one index in one
 * transaction, and ends as soon as somebody waits for it.
 */
#include "hnsw/access_method.h"

extern "C" {
#include "access/xact.h"
#include "catalog/index.h"
#include "pgstat.h"
#include "storage/ipc.h"
#include "storage/lmgr.h"
#include "tcop/tcopprot.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"

PGDLLEXPORT void vecext_recall_worker_main(Datum argument);
}

#include "hnsw/admin/recall_curves.h"
#include "hnsw/copy/build.h"
#include "hnsw/recall/schedule.h"
#include "pages/merge_worker.h"

namespace vecext::hnsw {

namespace {

MeasureOrder measure_order;
bool has_measured;

void give_way_or_go_on()
{
	constexpr int kMillisecondsBetweenLooks = 100;
	static TimestampTz last_look;
	const TimestampTz now = GetCurrentTimestamp();
	if (!TimestampDifferenceExceeds(last_look, now, kMillisecondsBetweenLooks))
		return;
	last_look = now;
	if (pages::should_give_way())
		proc_exit(0);
}

/* Begins a transaction that has locked the index. The one that built it may not have ended yet. */
bool lock_to_measure(Oid index)
{
	constexpr int kTries = 20, kNapMilliseconds = 100;
	for (int i = 0; i < kTries; i++) {
		SetCurrentStatementStartTimestamp();
		StartTransactionCommand();
		give_way_or_go_on();
		const Oid table = IndexGetRelation(index, true);
		if (table != InvalidOid && ConditionalLockRelationOid(table, AccessShareLock) &&
			ConditionalLockRelationOid(index, AccessShareLock) && IndexGetRelation(index, true) == table &&
			get_index_isvalid(index))
			return true;
		CommitTransactionCommand();
		nap(kNapMilliseconds);
	}
	return false;
}

/* In the queue for that lock, the worker could not give way. */
bool wait_for_idle_graph(Relation index)
{
	constexpr int kTries = 100, kNapMilliseconds = 20;
	for (int i = 0; i < kTries; i++) {
		give_way_or_go_on();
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

bool measure_in_background(Oid index)
{
	if (!lock_to_measure(index))
		return true; /* nothing was spent, so the next search may ask again */
	const pages::InspectedIndex inspected = pages::open_inspected(index, AccessShareLock, kMethod);
	pgstat_report_activity(
		STATE_RUNNING, psprintf("measuring the recall of hnsw index \"%s\"", RelationGetRelationName(inspected.index)));
	finish_copy_first(inspected.index);
	PushActiveSnapshot(GetTransactionSnapshot());
	const bool is_due =
		is_curve_stale(inspected.index, read_meta(inspected.index), kPagesCurve) ||
		is_curve_stale(inspected.index, read_meta(inspected.index), current_curve_kind(inspected.index));
	const bool is_finished = is_due && measure_curves(inspected, give_way_or_go_on);
	PopActiveSnapshot();
	close_inspected(inspected);
	CommitTransactionCommand();
	return is_finished;
}

} /* namespace */

} /* namespace vecext::hnsw */

void vecext_recall_worker_main(Datum)
{
	using namespace vecext::hnsw;
	memcpy(&measure_order, MyBgworkerEntry->bgw_extra, sizeof measure_order);
	pqsignal(SIGTERM, die);
	pqsignal(SIGHUP, SIG_IGN);
	BackgroundWorkerUnblockSignals();
	BackgroundWorkerInitializeConnectionByOid(measure_order.database, InvalidOid, 0);
	vecext::pages::lower_own_priority();
	if (!take_measuring_turn())
		proc_exit(0);
	before_shmem_exit([](int, Datum) { end_measuring_turn(measure_order, has_measured); }, 0);
	/* Its scans must neither make an unused index look used, nor conflict with serializable transactions. */
	constexpr const char *kSettings[][2] = {{"track_counts", "off"},
											{"default_transaction_isolation", "read committed"},
											{"transaction_timeout", "0"},
											{"hnsw.use_copy", "on"}};
	for (const auto &[name, value] : kSettings)
		if (GetConfigOption(name, true, false) != nullptr)
			SetConfigOption(name, value, PGC_SUSET, PGC_S_OVERRIDE);
	has_measured = measure_in_background(measure_order.index);
	proc_exit(0);
}
