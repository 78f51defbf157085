/*
 * collection_groups.cpp: queries in groups, and distance matrices: both are several
 * plain queries.
 */
#include <algorithm>

#include "collection/collection.h"
#include "collection/query/execute.h"
#include "collection/query/found_memory.h"
#include "collection/query/grouping/group_lookup.h"
#include "collection/query/grouping/group_search.h"
#include "model/error.h"
#include "shard/sql/vector_sql.h"

namespace vecext::collection {

using model::QueryRequest;
using model::ScoredPoint;

namespace {

/* Whether scores are distances of the vector, for which less may be better. */
bool has_distances(const model::Query &query)
{
	const auto *recommend = std::get_if<model::RecommendQuery>(&query);
	return std::holds_alternative<model::NearestQuery>(query) ||
		   (recommend && recommend->strategy == model::RecommendQuery::kAverageVector);
}

/* In which order the hits of a request come. */
HitOrder order_of(const QueryRequest &request, const shard::ShardSchema &schema)
{
	if (!request.query)
		return score_order(false); /* all scores are 1: by ascending id */
	if (const auto *ordered = std::get_if<model::OrderByQuery>(&*request.query))
		return value_order(ordered->order_by.direction);
	const shard::VectorColumn *vector = schema.find(request.using_vector);
	const bool ascending = vector && has_distances(*request.query) && !shard::higher_is_better(vector->params.distance);
	return score_order(!ascending);
}

/* Whether a query is one search of an index by distance, or one of each shard's. */
Walks walks(const model::QueryGroupsRequest &groups, const ShardReads &reads)
{
	using enum model::PayloadFieldType;
	const QueryRequest &request = groups.query;
	const model::PayloadFieldSchema *index = reads.schema().payload_index(groups.group_by);
	if (index && (index->type == kKeyword || index->type == kInteger || index->type == kUuid))
		return Walks::kNo; /* the field's index finds the rest of a group sooner */
	if (!request.query || !has_distances(*request.query) || !request.prefetch.empty())
		return Walks::kNo;
	const auto *nearest = std::get_if<model::NearestQuery>(&*request.query);
	const bool is_exact = request.params && request.params->exact;
	const shard::VectorColumn *vector = reads.schema().find(request.using_vector);
	if ((nearest && nearest->mmr) || is_exact || !vector || reads.searches_exactly(*vector))
		return Walks::kNo;
	if (vector->params.multivector) /* its index pays for the whole limit before the first point comes */
		return Walks::kNo;
	return reads.are_of_one_shard() ? Walks::kOneShard : Walks::kShards;
}

/* What groups were found without: payload and vectors of their hits. Hits that no longer pass the filter leave. */
void select(const ShardReads &reads, const QueryRequest &query, std::vector<model::PointGroup> *groups)
{
	const shard::Selection selection{query.with_payload, query.with_vectors};
	if (selection.payload.kind == model::PayloadSelection::kNone &&
		selection.vectors.kind == model::VectorSelection::kNone)
		return;
	std::vector<model::PointId> ids;
	PointKeys keys;
	for (const model::PointGroup &group : *groups) {
		note_keys(group.hits, &keys);
		for (const ScoredPoint &hit : group.hits)
			ids.push_back(hit.id);
	}
	std::map<model::PointId, model::Record> records;
	for (model::Record &record : reads.retrieve(ids, selection, keys, borrowed(query.filter)))
		records.emplace(record.id, std::move(record));
	for (model::PointGroup &group : *groups) {
		std::erase_if(group.hits, [&](const ScoredPoint &hit) { return !records.contains(hit.id); });
		for (ScoredPoint &hit : group.hits) {
			const model::Record &record = records.at(hit.id);
			scheduling::charge_answer(memory_of(record, 1)); /* a point can be in any number of groups */
			hit.payload = record.payload;
			hit.vectors = record.vectors;
		}
	}
	std::erase_if(*groups, [](const model::PointGroup &group) { return group.hits.empty(); });
}

/* A random sample of the points that have the vector, with it. */
QueryRequest sample_of(const model::MatrixRequest &request)
{
	QueryRequest sample;
	sample.query = model::SampleQuery();
	sample.filter = request.filter.value_or(model::Filter());
	sample.filter->must.push_back(model::HasVectorCondition{request.using_vector});
	sample.limit = request.sample;
	sample.with_vectors = {model::VectorSelection::kNamed, {request.using_vector}};
	return sample;
}

/* For each point of a sample, its nearest but for itself. */
std::vector<QueryRequest> neighbours_of(const std::vector<ScoredPoint> &points, const model::MatrixRequest &request)
{
	std::vector<QueryRequest> requests;
	for (const ScoredPoint &point : points) {
		QueryRequest &neighbours = requests.emplace_back();
		neighbours.query = model::NearestQuery{point.vectors->front().second, std::nullopt};
		neighbours.using_vector = request.using_vector;
		neighbours.filter.emplace();
		neighbours.filter->must_not.emplace_back(model::HasIdCondition{{point.id}});
		neighbours.params.emplace().exact = true;
		neighbours.limit = request.limit;
	}
	return requests;
}

model::MatrixRow row_of(const model::PointId &id, const std::vector<ScoredPoint> &nearest)
{
	model::MatrixRow row{id, {}};
	for (const ScoredPoint &point : nearest)
		row.nearest.emplace_back(point.id, point.score);
	return row;
}

} /* namespace */

std::vector<model::PointGroup> Collection::query_groups(const model::QueryGroupsRequest &request,
														const CollectionFinder &find, const model::ReadParams &params)
{
	const auto search = [&](const State &state) {
		const ShardReads reads = client_reads(state, request.query.shard_key, params);
		const queries::QueryInputs inputs({request.query}, lookup(find, reads.options()));
		const auto plain_query = [&](const QueryRequest &plain, const shard::Sieve &sieve) {
			queries::Plan plan = queries::plan_queries({plain}, inputs, state.schema);
			plan.stages[plan.roots.front()].sieve = sieve;
			return queries::execute(plan, reads, context_.pool->size()).front();
		};
		auto groups = search_groups(request, order_of(request.query, state.schema), plain_query, walks(request, reads));
		select(reads, request.query, &groups);
		return groups;
	};
	const std::shared_ptr<Collection> other = request.with_lookup ? find(request.with_lookup->collection) : nullptr;
	admit_queries(&request, {&request.query, 1}, find, params);
	std::vector<model::PointGroup> groups = with_state(search);
	if (!request.with_lookup)
		return groups;
	const model::RetrieveRequest wanted = lookup_request(*request.with_lookup, groups);
	other->admitted(&wanted, params, [&](const State &state) {
		const shard::Selector keys = state.shards.layout().inherited(request.query.shard_key);
		add_lookups(other->client_reads(state, keys, params), wanted, &groups);
	});
	return groups;
}

std::vector<model::MatrixRow> Collection::search_matrix(const model::MatrixRequest &request,
														const model::ReadParams &params)
{
	return admitted(&request, params, [&](const State &state) {
		const ShardReads reads = client_reads(state, request.shard_key, params);
		state.schema.vector(request.using_vector); /* throws for what is none */
		const auto run = [&](const ShardReads &shards, const std::vector<QueryRequest> &requests) {
			const queries::QueryInputs inputs(requests, {});
			return queries::execute(queries::plan_queries(requests, inputs, state.schema), shards,
									context_.pool->size());
		};
		auto sample = run(reads, {sample_of(request)});
		std::vector<ScoredPoint> &points = sample.front();
		std::vector<model::MatrixRow> rows;
		if (points.size() < 2)
			return rows;
		std::sort(points.begin(), points.end(), [](const auto &a, const auto &b) { return a.id < b.id; });
		const auto nearest = run(reads.among(sample), neighbours_of(points, request));
		for (size_t i = 0; i < points.size(); i++)
			rows.push_back(row_of(points[i].id, nearest[i]));
		return rows;
	});
}

} /* namespace vecext::collection */
