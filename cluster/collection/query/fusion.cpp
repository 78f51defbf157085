/*
 * fusion.cpp: see fusion.h.
 */
#include "collection/query/fusion.h"

#include <cmath>

#include "model/error.h"
#include "vecext/ranking/fusion.h"

namespace vecext::collection::queries {

using model::PointId;

ScoredList fused(const model::FusionQuery &fusion, const std::vector<ScoredList> &lists)
{
	std::vector<std::vector<Hit<PointId>>> hits(lists.size());
	for (size_t i = 0; i < lists.size(); i++)
		for (const model::ScoredPoint &point : lists[i])
			hits[i].push_back({point.id, point.score});
	const std::vector<HitList<PointId>> views(hits.begin(), hits.end());
	std::vector<FusedHit<PointId>> sums(total_hits<PointId>(views));
	const size_t count = fusion.kind == model::FusionQuery::kDbsf
							 ? fuse_dbsf<PointId>(views, fusion.weights, sums)
							 : fuse_rrf<PointId>(views, static_cast<double>(fusion.k), fusion.weights, sums);
	ScoredList all(count);
	for (size_t i = 0; i < count; i++) {
		if (std::isinf(sums[i].score))
			throw model::wrong_input("The weights of the fusion are too large: the score of point " +
									 model::to_string(sums[i].key) + " does not fit a 32-bit float");
		all[i].id = sums[i].key;
		const model::ScoredPoint &found = lists[sums[i].list][sums[i].place];
		all[i].version = found.version;
		all[i].shard_key = found.shard_key;
		all[i].score = sums[i].score;
	}
	return all;
}

} /* namespace vecext::collection::queries */
