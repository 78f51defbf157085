/*
 * decode_query.cpp: the universal query.
 */
#include "api/common/inference.h"
#include "api/common/input_memory.h"
#include "api/rest/decode.h"
#include "model/error.h"
#include "model/query_limits.h"

namespace vecext::api::rest {

namespace {

model::ContextPair decode_pair(const Node &node)
{
	return {decode_vector_input(node.required("positive")), decode_vector_input(node.required("negative"))};
}

std::vector<model::ContextPair> decode_pairs(const Node &node)
{
	if (node.is_object())
		return {decode_pair(node.element(node.value(), 0))};
	std::vector<model::ContextPair> pairs;
	for (const auto value : node.array())
		pairs.push_back(decode_pair(node.element(value, static_cast<int64_t>(pairs.size()))));
	return pairs;
}

model::NearestQuery decode_nearest(const Node &node)
{
	model::NearestQuery nearest;
	nearest.vector = decode_vector_input(node.required("nearest"));
	if (const auto mmr = node.field("mmr")) {
		auto &setting = nearest.mmr.emplace();
		if (const auto diversity = mmr->field("diversity"))
			setting.diversity = diversity->number_between(0, 1);
		if (const auto candidates = mmr->field("candidates_limit")) {
			const uint64_t limit = candidates->unsigned_integer();
			if (limit > model::kMostCandidates)
				candidates->violation("value " + std::to_string(limit) + " invalid, must be " +
									  std::to_string(model::kMostCandidates) + " or smaller");
			setting.candidates_limit = limit;
		}
	}
	return nearest;
}

model::RecommendQuery decode_recommend_input(const Node &node)
{
	model::RecommendQuery recommend = decode_recommend_examples(node);
	if (recommend.positive.empty() && recommend.negative.empty())
		node.within("positives, negatives")
			.violation("Validation error: At least one positive or negative vector/id must be provided [{}]");
	return recommend;
}

model::FusionQuery decode_rrf(const Node &node)
{
	model::FusionQuery fusion;
	if (const auto k = node.field("k"))
		fusion.k = k->at_least(1);
	if (const auto weights = node.field("weights"))
		for (const auto value : weights->array())
			fusion.weights.push_back(weights->element(value, static_cast<int64_t>(fusion.weights.size())).number());
	return fusion;
}

model::FusionQuery decode_dbsf(const Node &node)
{
	model::FusionQuery fusion;
	fusion.kind = model::FusionQuery::kDbsf;
	const auto weights = node.field("weights");
	if (!weights)
		return fusion;
	fusion.has_weights = true;
	for (const auto value : weights->array())
		fusion.weights.push_back(weights->element(value, static_cast<int64_t>(fusion.weights.size())).number32());
	return fusion;
}

std::optional<model::TextQuery::Websearch> decode_websearch(const Node &node)
{
	model::TextQuery::Websearch options;
	if (!node.is_object())
		return node.boolean() ? std::optional(options) : std::nullopt;
	if (const auto all_words = node.field("all_words"))
		options.all_words = all_words->boolean();
	if (const auto typos = node.field("typos"))
		options.typos = typos->boolean();
	return options;
}

model::TextQuery decode_text_query(const Node &node)
{
	if (node.is_string())
		return {std::string(node.text())};
	if (!node.is_object())
		node.expected("a string or an object with `query`");
	model::TextQuery query{std::string(node.required("query").text())};
	if (const auto websearch = node.field("websearch"))
		query.websearch = decode_websearch(*websearch);
	if (const auto scoring = node.field("scoring")) {
		const Node bm25 = scoring->required("bm25");
		if (const auto k = bm25.field("k"))
			query.k = k->number32();
		if (const auto b = bm25.field("b"))
			query.b = b->number32();
	}
	return query;
}

model::RelevanceFeedbackQuery decode_feedback(const Node &node)
{
	model::RelevanceFeedbackQuery query;
	query.target = decode_vector_input(node.required("target"));
	const Node list = node.required("feedback");
	for (const auto value : list.array()) {
		const Node item = list.element(value, static_cast<int64_t>(query.feedback.size()));
		query.feedback.push_back({decode_vector_input(item.required("example")), item.required("score").number()});
	}
	if (query.feedback.empty())
		node.within("__all__").violation("feedback elements must be non-empty");
	const Node strategy = node.required("strategy");
	const Node naive = strategy.required("naive");
	query.a = naive.required("a").number();
	query.b = naive.required("b").number_at_least(0);
	query.c = naive.required("c").number();
	return query;
}

model::Query decode_keyed(const Node &node)
{
	if (node.has("nearest"))
		return decode_nearest(node);
	if (const auto recommend = node.field("recommend"))
		return decode_recommend_input(*recommend);
	if (const auto discover = node.field("discover")) {
		model::DiscoverQuery query{decode_vector_input(discover->required("target")), {}};
		if (!discover->has("context")) /* null is no pairs */
			discover->malformed("missing field `context`");
		if (const auto context = discover->field("context"))
			query.context = decode_pairs(*context);
		return query;
	}
	if (const auto context = node.field("context"))
		return model::ContextQuery{decode_pairs(*context)};
	if (const auto order = node.field("order_by"))
		return model::OrderByQuery{decode_order_by(*order)};
	if (const auto fusion = node.field("fusion"))
		return model::FusionQuery{static_cast<model::FusionQuery::Kind>(fusion->word({"rrf", "dbsf"})), 2, {}};
	if (const auto rrf = node.field("rrf"))
		return decode_rrf(*rrf);
	if (const auto dbsf = node.field("dbsf"))
		return decode_dbsf(*dbsf);
	if (node.has("formula"))
		return decode_formula(node);
	if (const auto sample = node.field("sample")) {
		sample->word({"random"});
		return model::SampleQuery();
	}
	if (const auto feedback = node.field("relevance_feedback"))
		return decode_feedback(*feedback);
	if (const auto text = node.field("text"))
		return decode_text_query(*text);
	if (node.has("context")) /* null is no pairs */
		return model::ContextQuery();
	for (const char *kind :
		 {"recommend", "discover", "order_by", "fusion", "rrf", "dbsf", "sample", "relevance_feedback", "text"})
		if (node.has(kind))
			node.malformed(std::string("data did not match any variant of untagged enum Query: `") + kind +
						   "` is null");
	node.malformed("data did not match any variant of untagged enum Query");
}

bool is_shorthand(const Node &node)
{
	return !node.is_object() || node.has("indices") || node.has("model");
}

model::Query decode_query(const Node &node)
{
	if (is_shorthand(node))
		return model::NearestQuery{decode_vector_input(node), std::nullopt};
	return decode_keyed(node);
}

std::vector<model::Prefetch> optional_prefetches(const Node &object);

void decode_limit(const Node &node, uint64_t *limit)
{
	if (const auto field = node.field("limit"))
		*limit = field->at_least(1);
}

/* What the root and a prefetch have in common, but for the limit: that of groups is said
 * to stand elsewhere. */
template <class Request> void decode_common(const Node &node, Request &request)
{
	request.prefetch = optional_prefetches(node);
	if (const auto query = node.field("query"))
		request.query = decode_query(*query);
	request.using_vector = optional_text(node, "using").value_or("");
	request.filter = optional_filter(node);
	if (const auto params = node.field("params"))
		request.params = decode_search_params(*params);
	if (const auto threshold = node.field("score_threshold"))
		request.score_threshold = threshold->number();
	request.lookup_from = optional_lookup(node);
}

/* As deep as JSON may be; which depth is too much is decided behind the codec. */
model::Prefetch decode_prefetch(const Node &node)
{
	charge_clause();
	model::Prefetch prefetch;
	decode_common(node, prefetch);
	decode_limit(node, &prefetch.limit);
	return prefetch;
}

std::vector<model::Prefetch> optional_prefetches(const Node &object)
{
	std::vector<model::Prefetch> prefetches;
	const auto field = object.field("prefetch");
	if (!field)
		return prefetches;
	if (field->is_object()) {
		prefetches.push_back(decode_prefetch(field->element(field->value(), 0)));
		return prefetches;
	}
	for (const auto value : field->array()) {
		const Node item = field->element(value, static_cast<int64_t>(prefetches.size()));
		prefetches.push_back(decode_prefetch(item));
	}
	return prefetches;
}

std::vector<model::VectorInput> optional_inputs(const Node &object, std::string_view name)
{
	std::vector<model::VectorInput> inputs;
	if (const auto list = object.field(name))
		for (const auto value : list->array())
			inputs.push_back(decode_vector_input(list->element(value, static_cast<int64_t>(inputs.size()))));
	return inputs;
}

} /* namespace */

model::VectorInput decode_vector_input(const Node &node)
{
	if (node.is_integer() || node.is_string())
		return decode_point_id(node);
	return infer_for_query(decode_vector(node));
}

model::RecommendQuery decode_recommend_examples(const Node &node)
{
	model::RecommendQuery recommend;
	recommend.positive = optional_inputs(node, "positive");
	recommend.negative = optional_inputs(node, "negative");
	if (const auto strategy = node.field("strategy"))
		recommend.strategy = static_cast<model::RecommendQuery::Strategy>(
			strategy->word({"average_vector", "best_score", "sum_scores"}));
	return recommend;
}

std::optional<model::LookupLocation> optional_lookup(const Node &object)
{
	const auto field = object.field("lookup_from");
	if (!field)
		return std::nullopt;
	return model::LookupLocation{std::string(field->required("collection").text()), optional_text(*field, "vector"),
								 optional_shard_key(*field)};
}

model::SearchParams decode_search_params(const Node &node)
{
	model::SearchParams params;
	params.hnsw_ef = optional_at_least(node, "hnsw_ef", 1);
	params.exact = optional_bool(node, "exact").value_or(false);
	params.indexed_only = optional_bool(node, "indexed_only").value_or(false);
	if (const auto quantization = node.field("quantization")) {
		auto &setting = params.quantization.emplace();
		setting.ignore = optional_bool(*quantization, "ignore").value_or(false);
		setting.rescore = optional_bool(*quantization, "rescore");
		if (const auto oversampling = quantization->field("oversampling"))
			setting.oversampling = oversampling->number_at_least(1);
	}
	if (const auto acorn = node.field("acorn")) {
		auto &setting = params.acorn.emplace();
		setting.enable = optional_bool(*acorn, "enable").value_or(false);
		if (const auto selectivity = acorn->field("max_selectivity"))
			setting.max_selectivity = selectivity->number_between(0, 1);
	}
	if (const auto idf = node.field("idf")) {
		auto &setting = params.idf.emplace();
		if (idf->is_string())
			idf->word({"global"});
		else
			setting.corpus = decode_filter(idf->required("corpus"));
	}
	params.max_sparse_dims = optional_at_least(node, "max_sparse_dims", 1);
	if (params.exact && params.max_sparse_dims)
		node.within("max_sparse_dims").violation("cannot be used together with `exact`");
	if (const auto target = node.field("target_recall")) {
		params.target_recall = target->number_between(0, 1);
		if (target->number() == 0)
			target->violation("value 0 invalid, must be larger than 0");
		if (params.max_sparse_dims)
			target->violation("cannot be used together with `max_sparse_dims`");
		params.exact = params.exact || params.target_recall == 1;
	}
	return params;
}

model::QueryRequest decode_query_request(const Node &node)
{
	const Node inner = node.within("internal");
	model::QueryRequest request;
	decode_common(inner, request);
	decode_limit(inner, &request.limit);
	if (const auto offset = inner.field("offset"))
		request.offset = offset->unsigned_integer();
	decode_selections(inner, request);
	request.shard_key = optional_shard_key(node);
	request.with_prefetch_scores = optional_bool(inner, "with_prefetch_scores").value_or(false);
	return request;
}

model::WithLookup decode_with_lookup(const Node &node)
{
	model::WithLookup lookup;
	if (node.is_string()) {
		lookup.collection = node.text();
		return lookup;
	}
	lookup.collection = node.required("collection").text();
	if (const auto payload = node.field("with_payload"))
		lookup.with_payload = decode_with_payload(*payload);
	if (const auto vectors = node.field("with_vectors", "with_vector"))
		lookup.with_vectors = decode_with_vectors(*vectors);
	return lookup;
}

model::QueryGroupsRequest decode_query_groups(const Node &node)
{
	const Node inner = node.within("search_group_request"), grouping = inner.within("group_request");
	model::QueryGroupsRequest groups;
	decode_common(inner, groups.query);
	decode_limit(grouping, &groups.query.limit);
	decode_selections(inner, groups.query);
	groups.query.shard_key = optional_shard_key(node);
	decode_grouping(grouping, groups);
	return groups;
}

void decode_grouping(const Node &node, model::QueryGroupsRequest &groups)
{
	const Node key = node.required("group_by");
	check_payload_path(key, key.text());
	groups.group_by = key.text();
	if (const auto size = node.field("group_size"))
		groups.group_size = size->at_least(1);
	if (const auto lookup = node.field("with_lookup"))
		groups.with_lookup = decode_with_lookup(*lookup);
}

model::QueryBatch decode_query_batch(const Node &node)
{
	model::QueryBatch batch{decode_searches(node, decode_query_request)};
	if (const auto mode = node.field("on_error"))
		batch.on_error = static_cast<model::QueryBatch::OnError>(mode->word({"fail_batch", "fail_query"}));
	return batch;
}

} /* namespace vecext::api::rest */
