/*
 * recall_worker.cpp: the background worker that hnsw/recall/schedule.h starts. It measures each index in its own
 * transaction, and ends as soon as somebody waits for it.
 */
#include "hnsw/access_method.h"

extern "C" {
#include "access/heapam.h"
#include "access/xact.h"
#include "catalog/index.h"
#include "pgstat.h"
#include "storage/ipc.h"
#include "storage/lmgr.h"
#include "tcop/tcopprot.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

PGDLLEXPORT void vecext_recall_worker_main(Datum argument);
}

#include "hnsw/admin/recall_curves.h"
#include "hnsw/copy/build.h"
#include "hnsw/recall/schedule.h"
#include "pages/merge_worker.h"
#include "pg/as_owner.h"

namespace vecext::hnsw {

namespace {

Oid unfinished_index = InvalidOid;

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

/* Begins a transaction that has locked the index. */
bool lock_to_measure(Oid index, int tries)
{
	constexpr int kNapMilliseconds = 100;
	for (int i = 0; i < tries; i++) {
		if (i > 0)
			nap(kNapMilliseconds);
		SetCurrentStatementStartTimestamp();
		StartTransactionCommand();
		give_way_or_go_on();
		const Oid table = IndexGetRelation(index, true);
		if (table != InvalidOid && ConditionalLockRelationOid(table, AccessShareLock) &&
			ConditionalLockRelationOid(index, AccessShareLock) && IndexGetRelation(index, true) == table &&
			get_index_isvalid(index))
			return true;
		CommitTransactionCommand();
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

bool measure_if_stale(const pages::InspectedIndex &inspected)
{
	pgstat_report_activity(
		STATE_RUNNING, psprintf("measuring the recall of hnsw index \"%s\"", RelationGetRelationName(inspected.index)));
	finish_copy_first(inspected.index);
	PushActiveSnapshot(GetTransactionSnapshot());
	const bool is_due =
		is_curve_stale(inspected.index, read_meta(inspected.index), kPagesCurve) ||
		is_curve_stale(inspected.index, read_meta(inspected.index), current_curve_kind(inspected.index));
	const bool is_finished = is_due && measure_curves(inspected, give_way_or_go_on);
	PopActiveSnapshot();
	return is_finished;
}

/* The transaction that built the first index may not have ended yet. */
void measure_in_background(Oid index, const MeasureOrder &order)
{
	constexpr int kTriesForFirst = 20;
	if (!lock_to_measure(index, index == order.index ? kTriesForFirst : 1))
		return;
	unfinished_index = index;
	const pages::InspectedIndex inspected = pages::open_inspected(index, AccessShareLock, kMethod);
	if (!order.sweeps || is_due_in_sweep(inspected.index))
		let_index_rest(index, measure_if_stale(inspected));
	close_inspected(inspected);
	CommitTransactionCommand();
	unfinished_index = InvalidOid;
}

/* The OIDs of this database's graph indexes, without temporary ones. */
List *graph_indexes()
{
	List *found = NIL;
	StartTransactionCommand();
	Relation catalog = table_open(RelationRelationId, AccessShareLock);
	TableScanDesc scan = table_beginscan_catalog(catalog, 0, nullptr);
	while (HeapTuple row = heap_getnext(scan, ForwardScanDirection)) {
		const auto *index = reinterpret_cast<Form_pg_class>(GETSTRUCT(row));
		if (index->relkind != RELKIND_INDEX || index->relpersistence == RELPERSISTENCE_TEMP ||
			GetIndexAmRoutineByAmId(index->relam, false)->ambuild != kMethod.build)
			continue;
		MemoryContext caller = MemoryContextSwitchTo(TopMemoryContext);
		found = lappend_oid(found, index->oid);
		MemoryContextSwitchTo(caller);
	}
	table_endscan(scan);
	table_close(catalog, AccessShareLock);
	CommitTransactionCommand();
	return found;
}

/* A sweep often gives way to the next build, whose own sweep must not skip the index. */
void end_turn_at_exit(int code, Datum sweeps)
{
	if (unfinished_index != InvalidOid && (code != 0 || !DatumGetBool(sweeps)))
		let_index_rest(unfinished_index, false);
	end_measuring_turn();
}

} /* namespace */

} /* namespace vecext::hnsw */

void vecext_recall_worker_main(Datum)
{
	using namespace vecext::hnsw;
	MeasureOrder order = {};
	memcpy(&order, MyBgworkerEntry->bgw_extra, sizeof order);
	pqsignal(SIGTERM, die);
	pqsignal(SIGHUP, SIG_IGN);
	BackgroundWorkerUnblockSignals();
	/* Before it connects, because the database may be gone. */
	if (!take_measuring_turn())
		proc_exit(0);
	before_shmem_exit(end_turn_at_exit, BoolGetDatum(order.sweeps));
	vecext::pg::connect_worker(order.database);
	vecext::pages::lower_own_priority();
	/* Its scans must neither make an unused index look used, nor conflict with serializable transactions. */
	constexpr const char *kSettings[][2] = {{"track_counts", "off"},
											{"default_transaction_isolation", "read committed"},
											{"transaction_timeout", "0"},
											{"hnsw.use_copy", "on"},
											{"vecext.measure_recall", "on"}};
	for (const auto &[name, value] : kSettings)
		if (GetConfigOption(name, true, false) != nullptr)
			SetConfigOption(name, value, PGC_SUSET, PGC_S_OVERRIDE);
	measure_in_background(order.index, order);
	const List *others = order.sweeps ? list_delete_oid(graph_indexes(), order.index) : NIL;
	for (int i = 0; i < list_length(others); i++)
		measure_in_background(list_nth_oid(others, i), order);
	proc_exit(0);
}
