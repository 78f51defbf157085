/*
 * read_cost.cpp: see read_cost.h.
 */
#include "collection/limits/read_cost.h"

#include <algorithm>

#include "collection/limits/strict_mode.h"

namespace vecext::collection {

namespace {

constexpr uint64_t kSparseValuesPerToken = 64;

/* In sparse values. A dense vector weighs nothing, so it takes the least, which is one token. */
uint64_t weight_of(const model::Vector &vector)
{
	if (const auto *multi = std::get_if<model::MultiVector>(&vector))
		return multi->rows() * kSparseValuesPerToken;
	const auto *sparse = std::get_if<model::SparseVector>(&vector);
	return sparse ? sparse->indices.size() : 0;
}

uint64_t tokens_for(uint64_t weight)
{
	return std::max<uint64_t>(1, (weight + kSparseValuesPerToken - 1) / kSparseValuesPerToken);
}

template <class Level> uint64_t search_cost(const Level &level, const queries::QueryInputs *inputs)
{
	uint64_t tokens = 0, weights = 0;
	for (const model::VectorInput *example : queries::examples_of(level.query)) {
		uint64_t weight = 0;
		if (const auto *given = std::get_if<model::Vector>(example))
			weight = weight_of(*given);
		else if (inputs)
			weight = weight_of(inputs->find(*example, level.lookup_from, level.using_vector).value_or(model::Vector()));
		tokens += tokens_for(weight);
		weights += weight;
	}
	const auto *recommend = level.query ? std::get_if<model::RecommendQuery>(&*level.query) : nullptr;
	const bool is_one_vector = recommend && recommend->strategy == model::RecommendQuery::kAverageVector;
	return is_one_vector ? tokens_for(weights) : std::max<uint64_t>(1, tokens);
}

template <class Level>
uint64_t level_cost(const Level &level, uint64_t conditions_above, const queries::QueryInputs *inputs)
{
	const uint64_t conditions = conditions_above + count_conditions(level.filter);
	if (level.prefetch.empty())
		return conditions + search_cost(level, inputs);
	uint64_t cost = 0;
	for (const model::Prefetch &prefetch : level.prefetch)
		cost += level_cost(prefetch, conditions, inputs);
	return cost;
}

} /* namespace */

uint64_t read_cost(const std::optional<model::Filter> &filter)
{
	return 1 + count_conditions(filter);
}

uint64_t query_cost(const model::QueryRequest &request, const queries::QueryInputs *inputs)
{
	return level_cost(request, 0, inputs);
}

} /* namespace vecext::collection */
