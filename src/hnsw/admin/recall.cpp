/*
 * recall.cpp: the SQL functions hnsw_recall, hnsw_measure, hnsw_recall_curve and hnsw_recall_stats.
 */
#include <cmath>

#include "hnsw/access_method.h"

extern "C" {
#include "funcapi.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/timestamp.h"
}

#include "hnsw/admin/recall_curves.h"
#include "hnsw/admin/recall_run.h"
#include "hnsw/recall/aim.h"
#include "hnsw/recall/staleness.h"

namespace vecext::hnsw {

namespace {

void put_curve_rows(const ReturnSetInfo &result, CurveKind kind, const RecallCurve &curve)
{
	constexpr double kDigits = 1e4;
	for (uint32 rank = 0; rank < kMeasuredRankCount; rank++) {
		const MissSeries &series = curve.by_rank[rank];
		for (uint32 step = 0; step < series.steps(); step++) {
			Datum values[] = {CStringGetTextDatum(curve_name(kind)), UInt32GetDatum(kMeasuredRanks[rank]),
							  UInt32GetDatum(series.ef_of_step(step)),
							  Float8GetDatum(std::round((1.0 - series.share_of_step(step)) * kDigits) / kDigits)};
			bool nulls[lengthof(values)] = {};
			tuplestore_putvalues(result.setResult, result.setDesc, values, nulls);
		}
	}
}

HeapTuple recall_stats(Relation index, uint32 k, TupleDesc columns)
{
	const CurveKind kind = current_curve_kind(index);
	const MetaPage meta = read_meta(index);
	const RecallAim aim = aim_of_search(index, meta, kind, k, false);
	const double expected = expected_recall(index, meta, kind, aim.wants, k);
	const MeasuredCurve *measured = curve_in_use(index, meta, kind);
	Datum values[] = {
		CStringGetTextDatum(curve_name(kind)),
		Float8GetDatum(aim.target.recall),
		UInt32GetDatum(std::max(aim.wants.ef, k)),
		Float8GetDatum(expected),
		TimestampTzGetDatum(measured != nullptr ? measured->time : 0),
		BoolGetDatum(is_curve_stale(index, meta, kind)),
	};
	bool nulls[lengthof(values)] = {false, aim.target.recall == 0, aim.wants.everything, std::isnan(expected),
									measured == nullptr};
	return heap_form_tuple(columns, values, nulls);
}

} /* namespace */

} /* namespace vecext::hnsw */

/* hnsw_recall(index, sample, k, ef_search [, queries]) */
VECEXT_FUNCTION(hnsw_recall)
{
	using namespace vecext;
	const bool has_queries = PG_NARGS() > 4;
	if (PG_ARGISNULL(0) || PG_ARGISNULL(1) || PG_ARGISNULL(2) || (has_queries && PG_ARGISNULL(4)))
		PG_RETURN_NULL();
	const int sample = PG_GETARG_INT32(1), k = PG_GETARG_INT32(2);
	pages::check_recall_argument("sample", sample);
	pages::check_recall_argument("k", k);
	const auto inspected = pages::open_inspected(PG_GETARG_OID(0), AccessShareLock, hnsw::kMethod);
	hnsw::GraphRecallRun run(inspected);
	if (!PG_ARGISNULL(3)) {
		pages::set_for_call("hnsw.ef_search", psprintf("%d", PG_GETARG_INT32(3)));
		const hnsw::ScanWants wants = hnsw::scan_wants(inspected.index);
		run.ef = wants.everything ? 0 : wants.ef;
		run.iteration = wants.iteration;
	}
	if (has_queries) {
		run.sample_array(PG_GETARG_ARRAYTYPE_P(4), sample, k);
	} else {
		run.sample_rows(sample, k);
		run.hide_sampled_rows(hnsw::GraphRecallRun::FewGroups::kHideIfTight);
	}
	run.find_nearest();
	const double recall = has_queries ? run.mean_recall() : 1 - run.corrected(1 - run.mean_recall(), k);
	run.end();
	close_inspected(inspected);
	if (std::isnan(recall))
		PG_RETURN_NULL();
	PG_RETURN_FLOAT8(recall);
}

VECEXT_FUNCTION(hnsw_measure)
{
	using namespace vecext;
	const Oid index = PG_GETARG_OID(0);
	PreventCommandDuringRecovery("hnsw_measure()");
	if (!pg::object_ownercheck_relation(index))
		aclcheck_error(ACLCHECK_NOT_OWNER, OBJECT_INDEX, get_rel_name(index));
	const auto inspected = pages::open_inspected(index, AccessShareLock, hnsw::kMethod);
	hnsw::measure_curves_by_hand(inspected);
	close_inspected(inspected);
	PG_RETURN_VOID();
}

VECEXT_FUNCTION(hnsw_recall_curve)
{
	using namespace vecext::hnsw;
	InitMaterializedSRF(fcinfo, 0);
	const auto inspected = vecext::pages::open_described(PG_GETARG_OID(0), kMethod);
	const RecallState recall = read_meta(inspected.index).recall;
	close_inspected(inspected);
	for (const CurveKind kind : {kPagesCurve, kCopyCurve, kLeanCopyCurve})
		if (recall.has_curve(kind))
			put_curve_rows(*reinterpret_cast<ReturnSetInfo *>(fcinfo->resultinfo), kind, recall.curves[kind].curve);
	PG_RETURN_VOID();
}

VECEXT_FUNCTION(hnsw_recall_stats)
{
	using namespace vecext;
	TupleDesc columns = nullptr;
	if (get_call_result_type(fcinfo, nullptr, &columns) != TYPEFUNC_COMPOSITE)
		elog(ERROR, "return type must be a row type");
	pages::check_recall_argument("k", PG_GETARG_INT32(1));
	const auto inspected = pages::open_described(PG_GETARG_OID(0), hnsw::kMethod);
	HeapTuple row = hnsw::recall_stats(inspected.index, PG_GETARG_INT32(1), BlessTupleDesc(columns));
	close_inspected(inspected);
	PG_RETURN_DATUM(HeapTupleGetDatum(row));
}
