/*
 * inputs.cpp: see inputs.h.
 */
#include "collection/query/inputs.h"

#include <algorithm>

#include "collection/query/found_memory.h"
#include "model/error.h"

namespace vecext::collection::queries {

using model::PointId;
using model::VectorInput;

namespace {

/* Calls visit(input) for every example of a query. */
template <class Visit> struct EachExample {
	const Visit &visit;

	void all(const std::vector<VectorInput> &inputs) const
	{
		for (const VectorInput &input : inputs)
			visit(input);
	}

	void all(const std::vector<model::ContextPair> &pairs) const
	{
		for (const model::ContextPair &pair : pairs) {
			visit(pair.positive);
			visit(pair.negative);
		}
	}

	void operator()(const model::NearestQuery &query) const { visit(query.vector); }
	void operator()(const model::RecommendQuery &query) const
	{
		all(query.positive);
		all(query.negative);
	}
	void operator()(const model::DiscoverQuery &query) const
	{
		visit(query.target);
		all(query.context);
	}
	void operator()(const model::ContextQuery &query) const { all(query.context); }
	void operator()(const model::RelevanceFeedbackQuery &query) const
	{
		visit(query.target);
		for (const auto &item : query.feedback)
			visit(item.example);
	}
	void operator()(const model::OrderByQuery &) const {}
	void operator()(const model::FusionQuery &) const {}
	void operator()(const model::SampleQuery &) const {}
	void operator()(const model::FormulaQuery &) const {}
	void operator()(const model::TextQuery &) const {}
};

std::vector<PointId> ids_in(const std::optional<model::Query> &query)
{
	std::vector<PointId> ids;
	for (const VectorInput *example : examples_of(query))
		if (const auto *id = std::get_if<PointId>(example))
			ids.push_back(*id);
	return ids;
}

void make_unique(std::vector<PointId> *ids)
{
	std::sort(ids->begin(), ids->end());
	ids->erase(std::unique(ids->begin(), ids->end()), ids->end());
}

} /* namespace */

std::vector<const VectorInput *> examples_of(const std::optional<model::Query> &query)
{
	std::vector<const VectorInput *> examples;
	const auto visit = [&](const VectorInput &input) { examples.push_back(&input); };
	if (query)
		std::visit(EachExample<decltype(visit)>{visit}, *query);
	return examples;
}

QueryInputs::QueryInputs(const std::vector<model::QueryRequest> &requests, const PointLookup &lookup)
	: is_searched_(lookup.is_searched), searched_keys_(requests.empty() ? std::nullopt : requests.front().shard_key)
{
	std::map<Place, std::vector<PointId>> ids;
	for (const model::QueryRequest &request : requests)
		collect(request, &ids);
	for (auto &[place, wanted] : ids) {
		make_unique(&wanted);
		vectors_[place] =
			lookup.read(place.collection.empty() ? nullptr : &place.collection, place.vector, wanted, place.keys);
	}
}

QueryInputs::Place QueryInputs::place_of(const std::optional<model::LookupLocation> &lookup_from,
										 const std::string &using_vector) const
{
	LookupKeys keys{searched_keys_, searched_keys_.has_value()};
	if (!lookup_from)
		return {"", using_vector, std::move(keys)};
	if (lookup_from->shard_key)
		keys = {lookup_from->shard_key};
	const bool is_searched = is_searched_(lookup_from->collection);
	return {is_searched ? "" : lookup_from->collection, lookup_from->vector.value_or(using_vector), std::move(keys)};
}

template <class Level> void QueryInputs::collect(const Level &level, std::map<Place, std::vector<PointId>> *ids) const
{
	const std::vector<PointId> named = ids_in(level.query);
	const Place place = place_of(level.lookup_from, level.using_vector); /* its collection must exist, ids or not */
	if (!named.empty() || (place.keys.first && !place.keys.then_all)) {  /* and so must its shard keys */
		std::vector<PointId> &list = (*ids)[place];
		list.insert(list.end(), named.begin(), named.end());
	}
	for (const model::Prefetch &prefetch : level.prefetch)
		collect(prefetch, ids);
}

std::vector<PointId> QueryInputs::referenced_ids(const model::QueryRequest &request) const
{
	std::map<Place, std::vector<PointId>> ids;
	collect(request, &ids);
	std::vector<PointId> own;
	for (const auto &[place, list] : ids)
		if (place.collection.empty())
			own.insert(own.end(), list.begin(), list.end());
	make_unique(&own);
	return own;
}

std::optional<model::Vector> QueryInputs::find(const VectorInput &input,
											   const std::optional<model::LookupLocation> &lookup_from,
											   const std::string &using_vector) const
{
	const auto *id = std::get_if<PointId>(&input);
	if (!id)
		return std::get<model::Vector>(input);
	const PointVectors &vectors = vectors_.at(place_of(lookup_from, using_vector));
	const auto found = vectors.find(*id);
	return found == vectors.end() ? std::nullopt : std::optional(found->second);
}

model::Vector QueryInputs::vector(const VectorInput &input, const std::optional<model::LookupLocation> &lookup_from,
								  const std::string &using_vector) const
{
	if (auto found = find(input, lookup_from, using_vector)) {
		if (std::holds_alternative<PointId>(input)) /* a short id becomes a vector in the plan and the statement */
			scheduling::charge_answer(2 * memory_of(model::NamedVectors{{"", *found}}, 0));
		return std::move(*found);
	}
	throw model::not_found("Vector with name \"" + place_of(lookup_from, using_vector).vector +
						   "\" for point not found");
}

} /* namespace vecext::collection::queries */
