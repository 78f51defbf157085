/*
 * plan.cpp: see plan.h.
 */
#include "collection/query/plan.h"

#include <algorithm>
#include <cmath>

#include "collection/query/formula/number_text.h"
#include "collection/query/filters.h"
#include "collection/query/scorer.h"
#include "model/error.h"
#include "model/query_limits.h"
#include "tracing/span.h"

namespace vecext::collection::queries {

using model::Prefetch;
using model::QueryRequest;

namespace {

constexpr double kDefaultDiversity = 0.5;

/* Texts of Qdrant's own validation of what it is about to carry out. */
model::Error invalid_query(const std::string &text)
{
	return model::wrong_input("Validation failed: " + text);
}

size_t prefetch_depth(const std::vector<Prefetch> &prefetches)
{
	size_t depth = 0;
	for (const Prefetch &prefetch : prefetches)
		depth = std::max(depth, 1 + prefetch_depth(prefetch.prefetch));
	return depth;
}

/* Of a request or a prefetch, with itself. */
template <class Level> size_t count_stages(const Level &level)
{
	size_t count = 1;
	for (const Prefetch &prefetch : level.prefetch)
		count += count_stages(prefetch);
	return count;
}

template <class Kind> bool is(const std::optional<model::Query> &query)
{
	return query && std::holds_alternative<Kind>(*query);
}

void check_fusion(const model::FusionQuery &fusion, size_t prefetches)
{
	const bool is_dbsf = fusion.kind == model::FusionQuery::kDbsf;
	if ((fusion.has_weights || !fusion.weights.empty()) && fusion.weights.size() != prefetches)
		throw invalid_query(std::string("Number of weights in ") + (is_dbsf ? "DBSF" : "RRF") +
							" should match number of pre-fetches: got " + std::to_string(fusion.weights.size()) +
							", expected " + std::to_string(prefetches));
	for (const double weight : fusion.weights)
		if (is_dbsf && (!std::isfinite(weight) || weight < 0))
			throw invalid_query("DBSF weights must be finite and non-negative, got " + float_text(weight));
}

/* A request or a prefetch. */
template <class Level> void check_level(const Level &level)
{
	if (!level.prefetch.empty() && !level.query)
		throw model::bad_request(
			"A query is needed to merge the prefetches. Can't have prefetches without defining a query.");
	if (level.score_threshold && is<model::OrderByQuery>(level.query))
		throw model::bad_request("Can't use score_threshold with an order_by query.");
	if (level.score_threshold && !level.query)
		throw model::bad_request("A query is needed to use the score_threshold. Can't have score_threshold without "
								 "defining a query.");
	if (is<model::FusionQuery>(level.query) && !level.using_vector.empty())
		throw model::bad_request("Fusion queries cannot be combined with the 'using' field.");
	if (is<model::FusionQuery>(level.query) && level.prefetch.empty())
		throw invalid_query("cannot apply Fusion without prefetches");
	if (is<model::FormulaQuery>(level.query) && level.prefetch.empty())
		throw invalid_query("cannot apply Formula without prefetches");
	if (is<model::FusionQuery>(level.query))
		check_fusion(std::get<model::FusionQuery>(*level.query), level.prefetch.size());
	for (const Prefetch &prefetch : level.prefetch)
		check_level(prefetch);
}

void check_request(const QueryRequest &request)
{
	const size_t depth = prefetch_depth(request.prefetch);
	if (depth > model::kMaxPrefetchDepth)
		throw invalid_query("prefetches depth " + std::to_string(depth) + " exceeds max depth " +
							std::to_string(model::kMaxPrefetchDepth));
	check_level(request);
}

class Planner {
public:
	Planner(const QueryInputs &inputs, const shard::ShardSchema &schema) : inputs_(inputs), schema_(schema) {}

	void add(const QueryRequest &request)
	{
		check_request(request);
		with_prefetch_scores_ = request.with_prefetch_scores;
		plan_.roots.push_back(
			add_level(request, with_filter({}, without_ids(request.filter, inputs_.referenced_ids(request)))));
		Stage &root = plan_.stages.back();
		root.selection = {request.with_payload, request.with_vectors};
		if (!std::holds_alternative<model::SampleQuery>(root.step) || !root.sources.empty())
			root.offset = request.offset; /* a sample of the collection has no pages */
	}

	Plan take() { return std::move(plan_); }

private:
	/* Its place. `filters`: the level's and those above. */
	template <class Level> size_t add_level(const Level &level, const SharedFilters &filters)
	{
		Stage stage;
		for (const Prefetch &prefetch : level.prefetch) {
			stage.sources.push_back(add_level(prefetch, with_filter(filters, prefetch.filter)));
			stage.height = std::max(stage.height, 1 + plan_.stages.back().height);
		}
		stage.step = step_of(level);
		stage.filters = filters;
		stage.params = level.params.value_or(model::SearchParams());
		if (level.score_threshold)
			stage.score_threshold = static_cast<float>(*level.score_threshold); /* as scores are */
		stage.limit = level.limit;
		stage.with_prefetch_scores = with_prefetch_scores_;
		plan_.stages.push_back(std::move(stage));
		return plan_.stages.size() - 1;
	}

	template <class Level> Step step_of(const Level &level) const
	{
		if (!level.query)
			return ScrollStep();
		if (const auto *order_by = std::get_if<model::OrderByQuery>(&*level.query))
			return *order_by;
		if (const auto *sample = std::get_if<model::SampleQuery>(&*level.query))
			return *sample;
		if (const auto *fusion = std::get_if<model::FusionQuery>(&*level.query))
			return *fusion;
		if (const auto *formula = std::get_if<model::FormulaQuery>(&*level.query))
			return formula_step(*formula);
		if (const auto *text = std::get_if<model::TextQuery>(&*level.query))
			return text_step(*text, level.using_vector, schema_);
		const shard::VectorColumn &vector = schema_.vector(level.using_vector);
		if (level.params && level.params->idf && vector.sparse && !vector.uses_idf())
			throw invalid_query("search param `idf` requires a sparse vector with the `idf` modifier, which vector \"" +
								vector.name + "\" is not");
		const bool needs_curve =
			level.params && level.params->target_recall && !level.params->exact && level.prefetch.empty();
		if (needs_curve && vector.params.multivector && vector.has_graph())
			throw invalid_query("search param `target_recall` does not work with the index of multivector \"" +
								vector.name + "\". Use `hnsw_ef`");
		SearchStep search{&vector, scorer_of(*level.query, {inputs_, level.lookup_from, vector})};
		if (const auto *nearest = std::get_if<model::NearestQuery>(&*level.query); nearest && nearest->mmr)
			return MmrStep{std::move(search), nearest->mmr->diversity.value_or(kDefaultDiversity),
						   nearest->mmr->candidates_limit.value_or(level.limit)};
		return search;
	}

	FormulaStep formula_step(const model::FormulaQuery &query) const
	{
		const auto index_type = [this](const std::string &path) -> std::optional<Formula::Index> {
			const model::PayloadFieldSchema *index = schema_.payload_index(path);
			if (!index)
				return std::nullopt;
			const bool looks_up = index->type == model::PayloadFieldType::kKeyword ||
								  (index->type == model::PayloadFieldType::kInteger && index->lookup.value_or(true));
			return Formula::Index{shard::field_type(index->type), looks_up};
		};
		return {std::make_shared<const Formula>(query, index_type)};
	}

	const QueryInputs &inputs_;
	const shard::ShardSchema &schema_;
	Plan plan_;
	bool with_prefetch_scores_ = false; /* of the request that is being added */
};

} /* namespace */

void check_number_of_stages(const std::vector<QueryRequest> &requests)
{
	size_t count = 0;
	for (const QueryRequest &request : requests)
		count += count_stages(request);
	if (count > kMaxStages)
		throw invalid_query(std::to_string(count) + " queries and prefetches in one call exceed the maximum of " +
							std::to_string(kMaxStages));
}

Plan plan_queries(const std::vector<QueryRequest> &requests, const QueryInputs &inputs,
				  const shard::ShardSchema &schema)
{
	const tracing::Span span("plan");
	check_number_of_stages(requests);
	Planner planner(inputs, schema);
	for (const QueryRequest &request : requests)
		planner.add(request);
	return planner.take();
}

} /* namespace vecext::collection::queries */
