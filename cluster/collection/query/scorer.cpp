/*
 * scorer.cpp: see scorer.h.
 */
#include "collection/query/scorer.h"

#include "collection/query/average.h"
#include "model/error.h"
#include "shard/sql/vector_sql.h"

namespace vecext::collection::queries {

using model::Vector;
using shard::VectorScorer;

namespace {

Vector stored_form(const Examples &examples, Vector vector)
{
	return shard::as_stored(examples.vector, std::move(vector));
}

Vector vector_of(const Examples &examples, const model::VectorInput &input)
{
	return stored_form(examples, examples.inputs.vector(input, examples.lookup_from, examples.vector.name));
}

/* One list of the query's examples, as they were given. */
std::vector<Vector> given(const Examples &examples, const model::RecommendQuery &query,
						  const std::vector<model::VectorInput> &inputs)
{
	std::vector<Vector> vectors;
	for (const model::VectorInput &input : inputs) {
		if (query.skips_missing && !examples.inputs.find(input, examples.lookup_from, examples.vector.name))
			continue;
		vectors.push_back(examples.inputs.vector(input, examples.lookup_from, examples.vector.name));
		shard::check_fits(examples.vector, vectors.back());
	}
	return vectors;
}

std::vector<Vector> in_stored_form(const Examples &examples, std::vector<Vector> vectors)
{
	for (Vector &vector : vectors)
		vector = stored_form(examples, std::move(vector));
	return vectors;
}

/* Adds the pairs to a scorer's two lists. */
template <class Scorer>
void add_pairs(const Examples &examples, const std::vector<model::ContextPair> &pairs, Scorer *scorer)
{
	for (const model::ContextPair &pair : pairs) {
		scorer->positive.push_back(vector_of(examples, pair.positive));
		scorer->negative.push_back(vector_of(examples, pair.negative));
	}
}

VectorScorer recommendation(const Examples &examples, const model::RecommendQuery &query)
{
	std::vector<Vector> positive = given(examples, query, query.positive);
	std::vector<Vector> negative = given(examples, query, query.negative);
	if (query.strategy == model::RecommendQuery::kAverageVector)
		return stored_form(examples, average_target(positive, negative));
	if (positive.empty() && negative.empty())
		throw model::bad_request("At least one positive or negative vector ID required with this strategy");
	positive = in_stored_form(examples, std::move(positive));
	negative = in_stored_form(examples, std::move(negative));
	if (query.strategy == model::RecommendQuery::kBestScore)
		return shard::BestScore{std::move(positive), std::move(negative)};
	return shard::SumScores{std::move(positive), std::move(negative)};
}

shard::Feedback feedback(const Examples &examples, const model::RelevanceFeedbackQuery &query)
{
	shard::Feedback scorer{vector_of(examples, query.target), {}, {}, query.a, query.b, query.c};
	for (const auto &item : query.feedback) {
		scorer.examples.push_back(vector_of(examples, item.example));
		scorer.scores.push_back(item.score);
	}
	return scorer;
}

} /* namespace */

VectorScorer scorer_of(const model::Query &query, const Examples &examples)
{
	if (const auto *nearest = std::get_if<model::NearestQuery>(&query))
		return vector_of(examples, nearest->vector);
	if (const auto *recommend = std::get_if<model::RecommendQuery>(&query))
		return recommendation(examples, *recommend);
	if (const auto *discover = std::get_if<model::DiscoverQuery>(&query)) {
		shard::Discovery scorer{vector_of(examples, discover->target), {}, {}};
		add_pairs(examples, discover->context, &scorer);
		return scorer;
	}
	if (const auto *context = std::get_if<model::ContextQuery>(&query)) {
		shard::Context scorer;
		add_pairs(examples, context->context, &scorer);
		return scorer;
	}
	return feedback(examples, std::get<model::RelevanceFeedbackQuery>(query));
}

} /* namespace vecext::collection::queries */
