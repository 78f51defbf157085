/*
 * read_cost.cpp: see read_cost.h.
 */
#include "collection/limits/read_cost.h"

#include <algorithm>

#include "collection/limits/strict_mode.h"

namespace vecext::collection {

namespace {

struct SearchCost {
	template <class Query> uint64_t operator()(const Query &) const { return 1; }
	uint64_t operator()(const model::DiscoverQuery &query) const { return 1 + 2 * query.context.size(); }
	uint64_t operator()(const model::ContextQuery &query) const
	{
		return std::max<size_t>(1, 2 * query.context.size());
	}
	uint64_t operator()(const model::RelevanceFeedbackQuery &query) const { return 1 + query.feedback.size(); }

	uint64_t operator()(const model::RecommendQuery &query) const
	{
		const bool is_one_vector = query.strategy == model::RecommendQuery::kAverageVector;
		return is_one_vector ? 1 : query.positive.size() + query.negative.size();
	}
};

template <class Level> uint64_t level_cost(const Level &level, uint64_t conditions_above)
{
	const uint64_t conditions = conditions_above + count_conditions(level.filter);
	if (level.prefetch.empty())
		return conditions + (level.query ? std::visit(SearchCost(), *level.query) : 1);
	uint64_t cost = 0;
	for (const model::Prefetch &prefetch : level.prefetch)
		cost += level_cost(prefetch, conditions);
	return cost;
}

} /* namespace */

uint64_t read_cost(const std::optional<model::Filter> &filter)
{
	return 1 + count_conditions(filter);
}

uint64_t query_cost(const model::QueryRequest &request)
{
	return level_cost(request, 0);
}

} /* namespace vecext::collection */
