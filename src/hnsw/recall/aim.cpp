/*
 * aim.cpp: see aim.h.
 */
#include <algorithm>
#include <cmath>

#include "hnsw/recall/aim.h"

#include "hnsw/copy/build.h"
#include "hnsw/pages/opclass.h"
#include "hnsw/recall/schedule.h"
#include "hnsw/recall/staleness.h"

namespace vecext::hnsw {

namespace {

constexpr uint32 kUsualRank = kMeasuredRanks[1];

uint32 rank_of_limit(uint32 k)
{
	return k > 0 ? k : kUsualRank;
}

/* On hard data, the ef for one recall rises as the root of the rows. */
float growth_since(Relation index, const MetaPage &meta, const MeasuredCurve &measured)
{
	constexpr float kMostTimes = 16;
	const float times = static_cast<float>(estimated_nodes(index, meta)) / std::max<float>(measured.nodes, 1);
	return std::sqrt(std::clamp(times, 1.0F, kMostTimes));
}

EffortByRank effort_without_curve(double recall)
{
	const float ef = ef_for_hard_queries(recall);
	return {{ef, ef, 2 * ef}};
}

/* It begins to rise where an index becomes due for a curve. `bench/run recall-pooled768` checks it. It holds for all
 * ranks, because searches for many rows or under a filter are generous by themselves. */
float default_ef_without_curve(uint64 nodes)
{
	constexpr float kEfOfSmallIndex = 40, kEfPerDecade = 60;
	if (nodes <= kFewestNodesByDefault)
		return 0;
	return kEfOfSmallIndex + kEfPerDecade * std::log10(static_cast<float>(nodes) / kFewestNodesByDefault);
}

bool needs_exact_search(Relation index, const MetaPage &meta, CurveKind kind, double recall, uint32 rank)
{
	if (const MeasuredCurve *measured = curve_in_use(index, meta, kind))
		return !measured->curve.reaches(recall, rank);
	return estimated_nodes(index, meta) < kFewestNodesForTarget;
}

} /* namespace */

CurveKind curve_kind_of(GraphWay way)
{
	return way == GraphWay::kCopy ? kCopyCurve : way == GraphWay::kLeanCopy ? kLeanCopyCurve : kPagesCurve;
}

const char *curve_name(CurveKind kind)
{
	return kind == kCopyCurve ? "copy" : kind == kLeanCopyCurve ? "lean copy" : "pages";
}

const MeasuredCurve *curve_in_use(Relation index, const MetaPage &meta, CurveKind kind)
{
	if (!meta.recall.has_curve(kPagesCurve))
		return nullptr;
	const MeasuredCurve &own = meta.recall.curves[kind], &of_pages = meta.recall.curves[kPagesCurve];
	if (!meta.recall.has_curve(kind) || (own.time < of_pages.time && is_curve_stale(index, meta, kind)))
		return &of_pages;
	return &own;
}

float ef_for_hard_queries(double recall)
{
	constexpr double kEfTimesMisses = 8;
	return static_cast<float>(std::min<double>(kEfTimesMisses / (1 - recall), kMaxEfSearch));
}

EffortByRank effort_for_target(Relation index, const MetaPage &meta, CurveKind kind, RecallTarget target)
{
	/* A curve's ef errs by up to a third either way. So the default reaches its recall, at less than twice the cost. */
	constexpr float kMarginOfDefault = 1.5F;
	if (target.recall == 0 || target.recall == 1)
		return {};
	const MeasuredCurve *measured = curve_in_use(index, meta, kind);
	if (measured == nullptr)
		return target.is_explicit ? effort_without_curve(target.recall) : EffortByRank{};
	EffortByRank effort = measured->curve.effort_for(target.recall).times(growth_since(index, meta, *measured));
	if (target.is_explicit)
		return effort;
	for (float &ef : effort.ef)
		ef = std::min<float>(ef * kMarginOfDefault, kMaxEfSearch);
	return effort;
}

uint32 follow_curve(Relation index, const MetaPage &meta, CurveKind kind, uint32 k, RecallAim *aim)
{
	aim->effort = effort_for_target(index, meta, kind, aim->target);
	const bool lacks_curve =
		aim->target.recall > 0 && !aim->target.is_explicit && curve_in_use(index, meta, kind) == nullptr;
	const float wanted =
		lacks_curve ? default_ef_without_curve(estimated_nodes(index, meta)) : aim->effort.for_limit(rank_of_limit(k));
	const auto ef = static_cast<uint32>(std::min<float>(std::ceil(wanted), kMostProbed));
	aim->least_ef = std::max(aim->least_ef, ef);
	aim->wants.ef = std::max(aim->wants.ef, ef);
	return ef;
}

RecallAim aim_of_search(Relation index, const MetaPage &meta, CurveKind kind, uint32 k, bool is_filtered)
{
	RecallAim aim = {recall_target(index), scan_wants(index), static_cast<uint32>(hnsw_ef_search), {}};
	ScanWants &wants = aim.wants;
	const uint32 deepest = is_filtered ? kMeasuredRanks[kMeasuredRankCount - 1] : rank_of_limit(k);
	if (aim.target.is_explicit && needs_exact_search(index, meta, kind, aim.target.recall, deepest))
		wants = {wants.ef, IterativeScan::kOff, true};
	if (wants.everything)
		return aim;
	/* A plain index scan returns about ef rows, so it keeps the usual ef. So does a search that asks for more than the default. */
	if (aim.target.is_explicit && aim.target.recall <= kDefaultRecall && !is_ef_search_set() && k > 0 && !is_filtered &&
		!is_ivfflat(index))
		aim.least_ef = wants.ef = kUsualRank;
	follow_curve(index, meta, kind, k, &aim);
	return aim;
}

double expected_recall(Relation index, const MetaPage &meta, CurveKind kind, const ScanWants &wants, uint32 k)
{
	constexpr double kDigits = 1e4;
	if (wants.everything)
		return 1;
	const MeasuredCurve *measured = curve_in_use(index, meta, kind);
	if (measured == nullptr || (meta.format.compact && static_cast<Rescore>(hnsw_rescore) == Rescore::kOff))
		return NAN;
	const float ef = static_cast<float>(std::max(wants.ef, k)) / growth_since(index, meta, *measured);
	return std::round(measured->curve.recall_at(ef, k) * kDigits) / kDigits;
}

} /* namespace vecext::hnsw */
