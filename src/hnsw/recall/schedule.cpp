/*
 * schedule.cpp: see schedule.h.
 */
#include <algorithm>
#include <atomic>

#include "hnsw/recall/schedule.h"

extern "C" {
#include "access/xact.h"
#include "access/xlog.h"
#include "common/hashfn.h"
#include "replication/walsender.h"
#include "replication/walsender_private.h"
#include "utils/backend_status.h"
#include "utils/guc.h"
}

#include "hnsw/copy/build.h"
#include "pages/merge_worker.h"
#include "pg/settings.h"
#include "pg/spare_shared_memory.h"

namespace vecext::hnsw {

namespace {

constexpr uint32 kSecondsToStart = 10, kSecondsAfterSuccess = 1, kSecondsAfterFailure = 60;

bool measures_recall = true;
Oid built_to_measure = InvalidOid; /* the last one of this transaction */

/* Times are those of now_in_seconds(). */
struct MeasuringTurns {
	std::atomic<uint32> taken_until;
	std::atomic<uint32> resting_until[61];  /* by a hash of the index */
	std::atomic<uint64> waiting_sweeps[16]; /* database << 32 | first index, or 0 */

	std::atomic<uint32> &rest_of(Oid index)
	{
		return resting_until[hash_combine(MyDatabaseId, index) % lengthof(resting_until)];
	}
};

/* Without room in shared memory, each process limits only its own requests. */
MeasuringTurns &measuring_turns()
{
	static MeasuringTurns own, *turns;
	if (turns == nullptr)
		turns = static_cast<MeasuringTurns *>(pg::spare_shared_memory("vecext recall", sizeof(MeasuringTurns)));
	if (turns == nullptr)
		turns = &own;
	return *turns;
}

bool reserve_measuring_turn()
{
	const uint32 now = now_in_seconds();
	uint32 taken_until = measuring_turns().taken_until;
	return now >= taken_until &&
		   measuring_turns().taken_until.compare_exchange_strong(taken_until, now + kSecondsToStart);
}

void start_recall_worker(const MeasureOrder &order)
{
	BackgroundWorker worker =
		pages::database_worker("vecext recall worker", "vecext_recall_worker_main", order.database);
	memcpy(worker.bgw_extra, &order, sizeof order);
	RegisterDynamicBackgroundWorker(&worker, nullptr);
}

void start_waiting_sweep()
{
	for (std::atomic<uint64> &place : measuring_turns().waiting_sweeps)
		if (const uint64 sweep = place != 0 && reserve_measuring_turn() ? place.exchange(0) : 0; sweep != 0)
			start_recall_worker({static_cast<Oid>(sweep >> 32), static_cast<Oid>(sweep), true});
}

/* The request is stored first, so a worker that ends meanwhile cannot miss it. */
void ask_for_sweep(Oid first_index)
{
	for (std::atomic<uint64> &place : measuring_turns().waiting_sweeps)
		if (uint64 old = place; (old == 0 || old >> 32 == MyDatabaseId) &&
								place.compare_exchange_strong(old, uint64{MyDatabaseId} << 32 | first_index))
			break;
	start_waiting_sweep();
}

bool is_measuring_due(Relation index, const MetaPage &meta, CurveKind kind, bool has_target)
{
	return measures_recall &&
		   estimated_nodes(index, meta) >= (has_target ? kFewestNodesForTarget : kFewestNodesByDefault) &&
		   is_curve_stale(index, meta, kind) && !RecoveryInProgress() && !RelationUsesLocalBuffers(index) &&
		   !IsBinaryUpgrade;
}

bool sends_wal()
{
	return std::any_of(WalSndCtl->walsnds, WalSndCtl->walsnds + max_wal_senders,
					   [](const WalSnd &sender) { return sender.pid != 0; });
}

/* The searches of a standby cannot ask for a curve. */
bool is_due_without_search(Relation index)
{
	constexpr uint64 kNodesOfCostlyBuild = 500000;
	const MetaPage meta = read_meta(index);
	const bool has_target = options_of(index).target_recall > 0;
	return is_measuring_due(index, meta, kPagesCurve, has_target) && !options_of(index).exact_search &&
		   (has_target || estimated_nodes(index, meta) >= kNodesOfCostlyBuild || sends_wal());
}

/* A concurrent build commits several times before its index is valid. */
void measure_at_commit(XactEvent event, void *)
{
	if (built_to_measure == InvalidOid ||
		(event != XACT_EVENT_ABORT && MyBEEntry->st_progress_command == PROGRESS_COMMAND_CREATE_INDEX))
		return;
	if (event == XACT_EVENT_PRE_COMMIT)
		ask_for_sweep(built_to_measure);
	built_to_measure = InvalidOid;
}

} /* namespace */

bool is_curve_stale(Relation index, const MetaPage &meta, CurveKind kind)
{
	if (!meta.recall.has_curve(kind))
		return true;
	const MeasuredCurve &measured = meta.recall.curves[kind];
	const auto removed = static_cast<int64>(meta.recall.removed_nodes - measured.removed_nodes);
	const auto grown = static_cast<int64>(estimated_nodes(index, meta) - measured.nodes);
	/* Searches allow for growth, but nothing predicts what repairs do to a graph. */
	constexpr int64 kNodesPerAdded = 2, kNodesPerRemoved = 8;
	return std::max(kNodesPerRemoved * removed, kNodesPerAdded * (grown + removed)) >
		   static_cast<int64>(measured.nodes);
}

void measure_for_search(Relation index, const MetaPage &meta, CurveKind kind, RecallTarget target)
{
	if (target.recall > 0 && is_measuring_due(index, meta, kind, target.is_explicit) && !searches_exactly(index) &&
		!pages::is_ours_alone(index) && now_in_seconds() >= measuring_turns().rest_of(RelationGetRelid(index)) &&
		reserve_measuring_turn())
		start_recall_worker({MyDatabaseId, RelationGetRelid(index), false});
}

void measure_after_build(Relation index)
{
	if (is_due_without_search(index))
		built_to_measure = RelationGetRelid(index);
}

void measure_after_vacuum(Relation index)
{
	if (is_due_in_sweep(index))
		ask_for_sweep(RelationGetRelid(index));
}

/* Only a failure counts, since many indexes share a place of rest. */
bool is_due_in_sweep(Relation index)
{
	return is_due_without_search(index) &&
		   now_in_seconds() + kSecondsAfterSuccess >= measuring_turns().rest_of(RelationGetRelid(index));
}

bool take_measuring_turn()
{
	return measuring_turns().taken_until.exchange(PG_UINT32_MAX) != PG_UINT32_MAX;
}

void end_measuring_turn()
{
	measuring_turns().taken_until = 0;
	start_waiting_sweep();
}

void let_index_rest(Oid index, bool is_finished)
{
	measuring_turns().rest_of(index) = now_in_seconds() + (is_finished ? kSecondsAfterSuccess : kSecondsAfterFailure);
}

void define_measuring()
{
	pg::define_setting(DefineCustomBoolVariable, "vecext.measure_recall",
					   "Lets indexes measure their recall in the background", nullptr, &measures_recall, true,
					   PGC_SUSET, 0, nullptr, nullptr, nullptr);
	RegisterXactCallback(measure_at_commit, nullptr);
}

} /* namespace vecext::hnsw */
