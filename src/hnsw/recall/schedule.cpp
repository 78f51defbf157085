/*
 * schedule.cpp: see schedule.h.
 */
#include <algorithm>
#include <utility>

#include "hnsw/recall/schedule.h"

extern "C" {
#include "access/xact.h"
#include "access/xlog.h"
#include "replication/walsender.h"
#include "replication/walsender_private.h"
#include "utils/backend_status.h"
#include "utils/guc.h"
#include "utils/memutils.h"
}

#include "hnsw/copy/build.h"
#include "hnsw/recall/staleness.h"
#include "pages/merge_job.h"
#include "pg/settings.h"
#include "workers/worker.h"

namespace vecext::hnsw {

namespace {

bool measures_recall = true;
List *built_to_measure = NIL; /* the OIDs of this transaction, in TopMemoryContext */

void ask_for_measurement(Oid index)
{
	workers::request({workers::JobKind::kMeasure, MyDatabaseId, index});
}

/* A measurement can take minutes, and a request takes a lock that all sessions share. */
bool has_just_asked(Oid index)
{
	struct Request {
		Oid index;
		uint32 second;
	};
	static Request requests[61];
	Request &last = requests[index % lengthof(requests)];
	const Request before = std::exchange(last, {index, now_in_seconds()});
	return before.index == index && before.second == last.second;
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

/* A concurrent build commits several times before its index is valid. */
void measure_at_commit(XactEvent event, void *)
{
	const bool commits = event == XACT_EVENT_COMMIT || event == XACT_EVENT_PREPARE;
	if (built_to_measure == NIL || (!commits && event != XACT_EVENT_ABORT) ||
		(commits && MyBEEntry->st_progress_command == PROGRESS_COMMAND_CREATE_INDEX))
		return;
	for (int i = 0; commits && i < list_length(built_to_measure); i++)
		ask_for_measurement(list_nth_oid(built_to_measure, i));
	list_free(std::exchange(built_to_measure, NIL));
}

} /* namespace */

bool is_due_without_search(Relation index)
{
	constexpr uint64 kNodesOfCostlyBuild = 500000;
	const MetaPage meta = read_meta(index);
	const bool has_target = options_of(index).target_recall > 0;
	return is_measuring_due(index, meta, kPagesCurve, has_target) && !options_of(index).exact_search &&
		   (has_target || estimated_nodes(index, meta) >= kNodesOfCostlyBuild || sends_wal());
}

void measure_for_search(Relation index, const MetaPage &meta, CurveKind kind, RecallTarget target)
{
	if (target.recall > 0 && is_measuring_due(index, meta, kind, target.is_explicit) && !searches_exactly(index) &&
		!pages::is_ours_alone(index) && !workers::is_worker_for(workers::JobKind::kMeasure) &&
		!has_just_asked(RelationGetRelid(index)))
		ask_for_measurement(RelationGetRelid(index));
}

void measure_after_build(Relation index)
{
	if (!is_due_without_search(index))
		return;
	MemoryContext caller = MemoryContextSwitchTo(TopMemoryContext);
	built_to_measure = lappend_oid(built_to_measure, RelationGetRelid(index));
	MemoryContextSwitchTo(caller);
}

void measure_after_vacuum(Relation index)
{
	if (is_due_without_search(index))
		ask_for_measurement(RelationGetRelid(index));
}

void define_measuring()
{
	pg::define_setting(DefineCustomBoolVariable, "vecext.measure_recall",
					   "Lets indexes measure their recall in the background", nullptr, &measures_recall, true,
					   PGC_SUSET, 0, nullptr, nullptr, nullptr);
	RegisterXactCallback(measure_at_commit, nullptr);
}

} /* namespace vecext::hnsw */
