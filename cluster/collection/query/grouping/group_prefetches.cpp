/*
 * group_prefetches.cpp: see group_prefetches.h.
 */
#include "collection/query/grouping/group_prefetches.h"

#include <algorithm>

#include "collection/query/page.h"

namespace vecext::collection {

namespace {

template <class Kind, class Level> bool is_query_of_kind(const Level &level)
{
	return level.query && std::holds_alternative<Kind>(*level.query);
}

bool uses_prefetch_scores(const model::Expression &formula)
{
	std::vector<const model::Expression *> parts = {&formula};
	for (size_t i = 0; i < parts.size(); i++) {
		const auto *variable = std::get_if<model::VariableExpression>(&parts[i]->value);
		if (variable != nullptr && variable->name.starts_with("$score"))
			return true;
		for (const model::Expression &operand : model::operands_of(*parts[i]))
			parts.push_back(&operand);
	}
	return false;
}

template <class Level> bool is_scored_by_fusion(const Level &level)
{
	if (is_query_of_kind<model::FormulaQuery>(level))
		return uses_prefetch_scores(std::get<model::FormulaQuery>(*level.query).formula) &&
			   std::ranges::any_of(level.prefetch, is_scored_by_fusion<model::Prefetch>);
	return is_query_of_kind<model::FusionQuery>(level);
}

} /* namespace */

void widen_prefetches(std::vector<model::Prefetch> *prefetches, uint64_t group_size)
{
	for (model::Prefetch &prefetch : *prefetches) {
		/* The work of MMR grows with the square of its candidates, whose number defaults to the limit. */
		auto *nearest = prefetch.query ? std::get_if<model::NearestQuery>(&*prefetch.query) : nullptr;
		if (nearest != nullptr && nearest->mmr)
			nearest->mmr->candidates_limit = nearest->mmr->candidates_limit.value_or(prefetch.limit);
		prefetch.limit = saturating_product(prefetch.limit, group_size);
		widen_prefetches(&prefetch.prefetch, group_size);
	}
}

uint64_t limit_for_all_candidates(const model::QueryRequest &request)
{
	if (is_query_of_kind<model::OrderByQuery>(request))
		return UINT64_MAX; /* a point comes once for each of its values */
	uint64_t sum = 0;
	for (const model::Prefetch &prefetch : request.prefetch)
		sum = saturating_sum(sum, prefetch.limit);
	return sum;
}

bool has_relative_scores(const model::QueryRequest &request)
{
	return is_scored_by_fusion(request);
}

void JoinedRanking::append(std::vector<model::ScoredPoint> *hits, std::optional<double> threshold)
{
	constexpr float kStep = 0.99F;
	if (hits->empty())
		return;
	/* Positive scores stay positive. */
	if (const float top = hits->front().score; lowest_ && top >= *lowest_)
		for (model::ScoredPoint &hit : *hits)
			hit.score = *lowest_ > 0 ? hit.score / top * *lowest_ * kStep : hit.score - top + *lowest_ - (1 - kStep);
	if (threshold)
		std::erase_if(*hits, [&](const model::ScoredPoint &hit) { return hit.score < static_cast<float>(*threshold); });
	if (!hits->empty())
		lowest_ = hits->back().score;
}

} /* namespace vecext::collection */
