/*
 * decode_search.cpp: the older search, recommend and discover endpoints, as
 * queries. Their limits are mandatory and their vectors carry their names.
 *
 * Errors name a field by where Qdrant's structs have it: each call's in a struct of
 * its own, those of groups in one more.
 */
#include "api/common/inference.h"
#include "api/common/input_memory.h"
#include "api/common/older_searches.h"
#include "api/rest/decode.h"

namespace vecext::api::rest {

namespace {

void decode_named_vector(const Node &node, model::QueryRequest &request)
{
	if (node.is_array()) {
		request.query = model::NearestQuery{decode_vector(node), std::nullopt};
		return;
	}
	request.using_vector = node.required("name").text();
	request.query = model::NearestQuery{infer_for_query(decode_vector(node.required("vector"))), std::nullopt};
}

/* A name, or an object {"name": ...} as older clients send it. */
void decode_using(const Node &object, model::QueryRequest &request)
{
	const auto field = object.field("using");
	if (!field)
		return;
	request.using_vector = field->is_object() ? field->required("name").text() : field->text();
}

/* A discovery has none. */
void decode_threshold(const Node &node, model::QueryRequest &request)
{
	if (const auto threshold = node.field("score_threshold"))
		request.score_threshold = threshold->number();
}

/* `paging`: the node itself, or its part with the limit. */
void decode_rest(const Node &node, const Node &paging, model::QueryRequest &request)
{
	request.filter = optional_filter(node);
	if (const auto params = node.field("params"))
		request.params = decode_search_params(*params);
	request.limit = paging.required("limit", "top").at_least(1);
	if (const auto offset = node.field("offset"))
		request.offset = offset->unsigned_integer();
	decode_selections(node, request);
	request.shard_key = optional_shard_key(node);
}

model::RecommendQuery decode_examples(const Node &node)
{
	model::RecommendQuery recommend = decode_recommend_examples(node);
	recommend.skips_missing = true;
	check_examples(recommend);
	return recommend;
}

model::Query decode_discovery(const Node &node)
{
	std::vector<model::ContextPair> pairs;
	if (const auto context = node.field("context"))
		for (const auto value : context->array()) {
			const Node pair = context->element(value, static_cast<int64_t>(pairs.size()));
			pairs.push_back(
				{decode_vector_input(pair.required("positive")), decode_vector_input(pair.required("negative"))});
		}
	std::optional<model::VectorInput> target;
	if (const auto field = node.field("target"))
		target = decode_vector_input(*field);
	return discovery(std::move(target), std::move(pairs));
}

model::QueryRequest search(const Node &node, const Node &paging)
{
	model::QueryRequest request;
	decode_named_vector(node.required("vector"), request);
	decode_threshold(node, request);
	decode_rest(node, paging, request);
	return request;
}

model::QueryRequest recommend(const Node &node, const Node &paging)
{
	model::QueryRequest request;
	request.query = decode_examples(node);
	decode_using(node, request);
	request.lookup_from = optional_lookup(node);
	decode_threshold(node, request);
	decode_rest(node, paging, request);
	return request;
}

model::QueryGroupsRequest in_groups(const Node &node, model::QueryRequest (*decode_query)(const Node &, const Node &))
{
	const Node grouping = node.within("group_request");
	model::QueryGroupsRequest groups;
	groups.query = decode_query(node, grouping);
	decode_grouping(grouping, groups);
	grouping.required("group_size");
	return groups;
}

} /* namespace */

model::QueryRequest decode_search(const Node &node)
{
	const Node inner = node.within("search_request");
	return search(inner, inner);
}

model::QueryRequest decode_recommend(const Node &node)
{
	const Node inner = node.within("recommend_request");
	return recommend(inner, inner);
}

model::QueryRequest decode_discover(const Node &node)
{
	const Node inner = node.within("discover_request");
	model::QueryRequest request;
	request.query = decode_discovery(inner);
	decode_using(inner, request);
	request.lookup_from = optional_lookup(inner);
	decode_rest(inner, inner, request);
	return request;
}

model::QueryGroupsRequest decode_search_groups(const Node &node)
{
	return in_groups(node.within("search_group_request"), search);
}

model::QueryGroupsRequest decode_recommend_groups(const Node &node)
{
	return in_groups(node.within("recommend_group_request"), recommend);
}

std::vector<model::QueryRequest> decode_searches(const Node &node, model::QueryRequest (*decode_one)(const Node &))
{
	std::vector<model::QueryRequest> requests;
	const Node list = node.required("searches");
	for (const auto value : list.array()) {
		charge_clause();
		requests.push_back(decode_one(list.element(value, static_cast<int64_t>(requests.size()))));
	}
	return requests;
}

} /* namespace vecext::api::rest */
