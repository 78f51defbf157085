/*
 * walk_costs.cpp: the efforts and costs of sources.h. The constants are rounded from profiles of the benchmarks.
 */
#include <algorithm>
#include <cmath>

#include "hnsw/search/index_search.h"

namespace vecext::hnsw {

/* Estimates err by the same amount everywhere. But the thinner the matches are spread, the closer together are the
 * distances of the last one sought and the last one found. So more must be found. */
WalkRequest plan_walk(const IndexSearch *search, uint32 k, std::optional<double> share, uint32 least_ef)
{
	constexpr double kLeastPerRow = 2, kMostPerRow = 6, kPerDecade = 2, kCommon = 0.1, kDense = 0.25;
	constexpr uint32 kFilterEf = 160;
	WalkRequest request = {.k = k, .candidate_count = k, .ef = least_ef, .is_filtered = share.has_value()};
	if (share)
		request.ef = std::max(least_ef, kFilterEf);
	if (k >= kAllRows)
		return request;
	const EffortByRank target = effort_for_target(search->reader.index, search->meta, kPagesCurve, search->aim.target)
									.times(kNodesPerEf * beam_growth(search->meta));
	if (share) {
		const double per_row = kLeastPerRow + kPerDecade * std::log10(kCommon / *share);
		const double rows =
			std::max(k * std::clamp(per_row, kLeastPerRow, kMostPerRow), target.at(k / *share) * *share);
		request.candidate_count = static_cast<uint32>(std::min<double>(rows, kAllRows));
	}
	const auto for_target = static_cast<uint32>(std::min<float>(target.at(k), kAllRows));
	request.ef = std::max({request.ef, request.candidate_count, for_target});
	/* Far from the query, rows are nearly equally far, and the edges lead elsewhere. A walk that takes few steps
	 * through other nodes finds less with the same effort. */
	request.matches_are_dense = share >= kDense;
	request.ef_of_matches = request.ef * (request.matches_are_dense ? 4 : 3);
	return request;
}

candidates::IndexCosts walk_costs(const IndexSearch *search, const WalkPlan &walk)
{
	constexpr double kSparseBytes = 1000, kCodedRecord = 2600, kPlainRecord = 550, kRescoring = 1200;
	/* The share of a node's neighbours that a walk has not met before. */
	constexpr double kFresh = 0.25;
	constexpr double kStepsPerRank = 2.5, kMatchesPerRow = 3, kVisitsAmong = 18, kLeastEfAmong = 160;
	const IndexHandle &handle = *search->reader.handle;
	const double bytes = handle.element() == ElementType::kSparse ? kSparseBytes : handle.value_bytes(nullptr);
	const auto dims = static_cast<double>(handle.format.dims), ef = static_cast<double>(search->aim.wants.ef);
	/* A plain record is only scored. A coded one has the codes of all its neighbours. */
	const bool is_coded = handle.layouts[0].coded();
	const double record = is_coded ? kCodedRecord : kPlainRecord + bytes * 0.1;
	const double visit = record * (is_coded ? 1 : std::max(2.0, handle.layouts[0].slots * kFresh));

	candidates::IndexCosts costs = {.match = kRescoring, .needed = walk.k};
	costs.distance = candidates::dense_distance_cost(bytes, search->table->is_toasted(bytes));
	costs.per.node = record;
	costs.per.rescored = kRescoring;
	if (search->has_full_copy || walk.is_exact)
		costs.bound = 80 + dims * 0.2;
	if (walk.is_exact) {
		costs.per.code = costs.bound / 2; /* the copy is read in its own order */
		costs.start = walk.nodes * costs.per.code;
		costs.per.node = record + kRescoring;
		costs.entry = 2 * costs.per.node; /* bounds are loose, so the walk reads ahead of its rows */
		return costs;
	}
	if (walk.in_copy)
		costs.per.node = 600 + dims * 1.2;
	else if (walk.is_filtered)
		costs.needed *= kMatchesPerRow;
	costs.entry = walk.in_copy ? kStepsPerRank * costs.per.node : visit;
	costs.start = ef * (walk.in_copy ? costs.entry / 2 : visit);
	costs.among = std::max({kLeastEfAmong, ef, kMatchesPerRow * walk.k}) * kVisitsAmong * visit;
	return costs;
}

} /* namespace vecext::hnsw */
