/*
 * dead_share.cpp: see dead_share.h.
 */
#include <algorithm>

#include "pages/dead_share.h"

extern "C" {
#include "access/table.h"
#include "access/tableam.h"
#include "access/xlog.h"
#include "pgstat.h"
#include "postmaster/autovacuum.h"
#include "storage/lmgr.h"
#include "utils/fmgrprotos.h"
#include "utils/snapmgr.h"
}

namespace vecext::pages {

namespace {

struct AutovacuumRule {
	bool is_enabled = true;
	double base = autovacuum_vac_thresh, scale = autovacuum_vac_scale;

	double threshold(double rows) const { return base + scale * std::max(rows, 0.0); }
};

AutovacuumRule rule_of(Relation table)
{
	AutovacuumRule rule;
	if (table->rd_options == nullptr)
		return rule;
	const auto *options = reinterpret_cast<const StdRdOptions *>(table->rd_options);
	const AutoVacOpts &own = options->autovacuum;
	return {own.enabled && options->vacuum_index_cleanup != STDRD_OPTION_VACUUM_INDEX_CLEANUP_OFF,
			own.vacuum_threshold >= 0 ? own.vacuum_threshold : rule.base,
			own.vacuum_scale_factor >= 0 ? own.vacuum_scale_factor : rule.scale};
}

/* Rows that a snapshot still sees do not count, because VACUUM could not remove them. */
double removable_share(Relation table, std::span<ItemPointerData> rows)
{
	SnapshotData needed = {};
	InitNonVacuumableSnapshot(needed, GlobalVisTestFor(table));
	double removable = 0;
	for (ItemPointerData &row : rows)
		removable += table_index_fetch_tuple_check(table, &row, &needed, nullptr) ? 0 : 1;
	return removable / static_cast<double>(std::max<size_t>(rows.size(), 1));
}

/* `dead` is the table's count. The margin keeps chance from deciding for an index that has all rows. */
bool has_too_many_dead(Relation table, const AutovacuumRule &rule, double dead, const RowSample &sample)
{
	constexpr double kMargin = 1.5;
	const auto is_too_many = [&](double count) { return count > rule.threshold(kMargin * (sample.of_rows - count)); };
	return is_too_many(dead) && is_too_many(sample.of_rows * removable_share(table, sample.rows));
}

/* is_due(table, rule, dead) gets the table's count of dead rows. */
template <class IsDue> void call_autovacuum_if(Relation index, const IsDue &is_due)
{
	constexpr double kAboveThreshold = 1.1; /* a running ANALYZE may be about to raise it */
	const Oid id = index->rd_index->indrelid;
	if (!AutoVacuumingActive() || RecoveryInProgress() || RelationUsesLocalBuffers(index) ||
		!index->rd_index->indisvalid || !ConditionalLockRelationOid(id, AccessShareLock))
		return;
	Relation table = table_open(id, NoLock);
	const AutovacuumRule rule = rule_of(table);
	const double threshold = rule.threshold(table->rd_rel->reltuples);
	const auto dead =
		static_cast<double>(DatumGetInt64(DirectFunctionCall1(pg_stat_get_dead_tuples, ObjectIdGetDatum(id))));
	if (rule.is_enabled && dead <= threshold && is_due(table, rule, dead)) {
		const double missing = std::min<double>(kAboveThreshold * threshold - dead + 1, INT_MAX);
		pgstat_update_heap_dead_tuples(table, -static_cast<int>(missing)); /* it subtracts */
	}
	table_close(table, AccessShareLock);
}

} /* namespace */

void call_autovacuum(Relation index)
{
	call_autovacuum_if(index, [](Relation, const AutovacuumRule &, double) { return true; });
}

void call_autovacuum_if_due(Relation index, const IndexMethod &method)
{
	/* VACUUM skips the indexes if fewer of the table's pages have dead rows, and those may lie together. */
	constexpr double kLeastDeadShare = 0.02;
	constexpr size_t kSampledRows = 64;
	call_autovacuum_if(index, [&](Relation table, const AutovacuumRule &rule, double dead) {
		ItemPointerData room[kSampledRows];
		return dead > kLeastDeadShare * table->rd_rel->reltuples &&
			   has_too_many_dead(table, rule, dead, method.sample_rows(index, {room, kSampledRows}));
	});
}

} /* namespace vecext::pages */
