/*
 * prefetch_scores.cpp: see prefetch_scores.h.
 */
#include "collection/query/prefetch_scores.h"

#include <map>

#include "model/error.h"
#include "model/query_limits.h"

namespace vecext::collection::queries {

namespace {

/* A prefetch's list, ready for looking up points. */
struct PrefetchList {
	bool has_scores = false;
	std::map<model::PointId, float> scores;
	std::vector<PrefetchList> sources;
};

bool gives_scores(const Step &step)
{
	return !std::holds_alternative<ScrollStep>(step) && !std::holds_alternative<model::OrderByQuery>(step) &&
		   !std::holds_alternative<model::SampleQuery>(step);
}

uint64_t count_prefetches(const Plan &plan, const Stage &stage)
{
	uint64_t count = 0;
	for (const size_t source : stage.sources)
		count += 1 + count_prefetches(plan, plan.stages[source]);
	return count;
}

std::vector<PrefetchList> prefetch_lists(const Plan &plan, const Stage &stage, const std::vector<ScoredList> &results)
{
	std::vector<PrefetchList> lists;
	for (const size_t source : stage.sources) {
		PrefetchList &list = lists.emplace_back();
		list.has_scores = gives_scores(plan.stages[source].step);
		for (const model::ScoredPoint &point : results[source])
			list.scores.try_emplace(point.id, point.score);
		list.sources = prefetch_lists(plan, plan.stages[source], results);
	}
	return lists;
}

model::PrefetchResult result_in(const PrefetchList &list, const model::PointId &id)
{
	const auto found = list.scores.find(id);
	if (found == list.scores.end())
		return {};
	model::PrefetchResult result{true};
	if (list.has_scores)
		result.score = found->second;
	for (const PrefetchList &source : list.sources)
		result.prefetch.push_back(result_in(source, id));
	return result;
}

} /* namespace */

void add_prefetch_scores(const Plan &plan, const Stage &root, const std::vector<ScoredList> &results,
						 ScoredList *points)
{
	const uint64_t prefetches = count_prefetches(plan, root);
	if (points->size() * prefetches > model::kMostPrefetchScores)
		throw model::wrong_input("The scores of " + std::to_string(points->size()) + " points in " +
								 std::to_string(prefetches) + " prefetches exceed the maximum of " +
								 std::to_string(model::kMostPrefetchScores) + " for with_prefetch_scores");
	const std::vector<PrefetchList> lists = prefetch_lists(plan, root, results);
	for (model::ScoredPoint &point : *points)
		for (const PrefetchList &list : lists)
			point.prefetch.push_back(result_in(list, point.id));
}

} /* namespace vecext::collection::queries */
