/*
 * scan_progress.cpp: see scan_progress.h.
 */
#include <cmath>

#include "hnsw/search/scan_progress.h"

#include "hnsw/pages/opclass.h"

namespace vecext::hnsw {

namespace {

/* The best rows by one of several examples are near it. By sums and signs they may be
 * anywhere, many are alike, and estimates tell them less well apart: a search for these
 * looks at more nodes; most where a node costs least, with one scan of codes for a sum
 * (docs/sql/ranking.md has the recall). */
uint32 nodes_wanted(ScorerKind kind, uint32 ef)
{
	constexpr uint32 kMoreForSigns = 2, kMoreForFeedback = 4, kMoreForSums = 6, kEnough = 1000;
	const auto up_to_enough = [ef](uint32 times) { return Min(ef * times, Max(ef * kMoreForSigns, kEnough)); };
	switch (kind) {
	case ScorerKind::kBestScore:
		return ef;
	case ScorerKind::kDiscover:
	case ScorerKind::kContext:
		return ef * kMoreForSigns;
	case ScorerKind::kFeedback:
		return up_to_enough(kMoreForFeedback);
	case ScorerKind::kSumScores:
		return up_to_enough(kMoreForSums);
	}
	pg_unreachable();
}

uint32 nodes_for_vector(const ScanProgress &progress)
{
	const float nodes = static_cast<float>(promised_ef(progress) * kNodesPerEf) * progress.growth;
	return Max(progress.wants.ef, static_cast<uint32>(nodes));
}

} /* namespace */

uint32 promised_ef(const ScanProgress &progress)
{
	return Min(progress.wants.ef, Max(progress.least_ef, progress.wants.k));
}

/* Fitted with `bench/run life-SET`. */
float beam_growth(const MetaPage &meta)
{
	constexpr float kFromNodes = 100000, kPerDoubling = 0.35F;
	const float times = static_cast<float>(meta.state.node_count) / kFromNodes;
	return meta.format.relies_on_copy() && times > 1 ? 1 + kPerDoubling * std::log2(times) : 1;
}

uint32 beam_width(const PreparedQuery &query, const ScanProgress &progress, uint32 entries)
{
	const uint32 nodes = query.examples == nullptr
							 ? nodes_for_vector(progress)
							 : nodes_wanted(query.examples->query.exact.scorer.kind, progress.wants.ef);
	return nodes + entries - 1;
}

void stretch_beam(LayerSearch &layer, const PreparedQuery &query, const ScanProgress &progress)
{
	if (!layer.coded || query.examples != nullptr)
		return;
	constexpr uint32 kMostPerEf = 5;
	constexpr float kErrors = 2;
	const uint32 ef = promised_ef(progress);
	const uint32 rows = progress.wants.k > 0 ? Max(progress.wants.k, kLeastRank) : ef;
	layer.stretch = {.nearest = Min(rows, ef), .most = ef * kMostPerEf, .errors = kErrors};
}

uint64 returnable_now(const ScanProgress &progress)
{
	constexpr uint64 kAheadRelaxed = 2;
	if (progress.wants.iteration == IterativeScan::kOff || progress.exhausted)
		return PG_UINT64_MAX;
	if (progress.wants.iteration == IterativeScan::kStrict)
		return progress.looked / kAheadStrict;
	return Max(progress.looked / kAheadRelaxed, progress.wants.ef);
}

bool may_continue(const IndexReader &reader, const ScanProgress &progress)
{
	if (progress.wants.iteration == IterativeScan::kOff || progress.exhausted)
		return false;
	/* Who made the index as ivfflat knows of no such limits, and may read all rows. */
	if (is_ivfflat(reader.index))
		return true;
	const double memory_limit = static_cast<double>(work_mem) * hnsw_scan_mem_multiplier * 1024.0;
	return progress.tuples_visited < static_cast<uint64>(hnsw_max_scan_tuples) &&
		   static_cast<double>(MemoryContextMemAllocated(reader.context, true)) < memory_limit;
}

uint64 end_of_next(const ScanProgress &progress)
{
	constexpr uint64 kGrowth = 4;
	return progress.looked + Max(uint64{progress.wants.ef}, progress.looked / kGrowth);
}

} /* namespace vecext::hnsw */
