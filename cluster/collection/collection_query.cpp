/*
 * collection_query.cpp: reads of a collection: what strict mode and rate limits allow
 * is handed to ShardReads, and queries are planned and carried out (query/).
 */
#include <algorithm>

#include "collection/collection.h"
#include "collection/collection_template.h"
#include "collection/page.h"
#include "collection/query/execute.h"
#include "collection/strict_mode.h"
#include "model/error.h"

namespace vecext::collection {

using model::QueryRequest;
using model::Record;
using model::ScoredPoint;

ShardReads Collection::admit(const State &state, ClientRead read, const model::ReadParams &params)
{
	admit_read(read, params, StrictMode(state.stored.config, state.schema), &reads_);
	return reads(state, {deadline(params), params.consistency.value_or(model::ReadConsistency()), params.affinity});
}

/* ---- points ---- */

std::vector<Record> Collection::retrieve(const model::RetrieveRequest &request, const model::ReadParams &params)
{
	return with_state([&](const State &state) {
		return admit(state, &request, params).retrieve(request.ids, {request.with_payload, request.with_vectors});
	});
}

queries::PointVectors Collection::stored_vectors(const std::string &vector, const std::vector<model::PointId> &ids,
												 const shard::ReadOptions &options)
{
	return with_state([&](const State &state) {
		shard::Selection selection;
		selection.vectors = {model::VectorSelection::kNamed, {vector}};
		std::vector<Record> found = reads(state, options).retrieve(ids, selection);
		queries::PointVectors vectors;
		for (size_t i = 0; i < ids.size(); i++) {
			if (i >= found.size() || found[i].id != ids[i])
				throw model::point_not_found(model::to_string(ids[i]));
			if (!found[i].vectors->empty())
				vectors[ids[i]] = std::move(found[i].vectors->front().second);
		}
		return vectors;
	});
}

/* ---- scrolling ---- */

model::ScrollResult Collection::scroll(const model::ScrollRequest &request, const model::ReadParams &params)
{
	return with_state([&](const State &state) {
		const ShardReads reads = admit(state, &request, params);
		model::ScrollResult result;
		const shard::Selection selection{request.with_payload, request.with_vectors};
		if (request.order_by) {
			if (request.offset)
				throw model::wrong_input(
					"Cannot use an `offset` when using `order_by`. The alternative for paging is to use "
					"`order_by.start_from` and a filter to exclude the IDs that you've already seen "
					"for the `order_by.start_from` value");
			result.points = reads.ordered({*request.order_by, request.limit, borrowed(request.filter), selection});
			return result;
		}
		shard::ScrollPage page{request.offset, saturating_sum(request.limit, 1), borrowed(request.filter), selection};
		result.points = reads.scroll(page);
		if (result.points.size() > request.limit) {
			result.next_page_offset = result.points.back().id;
			result.points.pop_back();
		}
		return result;
	});
}

uint64_t Collection::count(const model::CountRequest &request, const model::ReadParams &params)
{
	return with_state(
		[&](const State &state) { return admit(state, &request, params).count(borrowed(request.filter)); });
}

bool Collection::has_point(const model::Filter &filter)
{
	const auto shared = std::make_shared<const model::Filter>(filter);
	return with_state([&](const State &state) { return reads(state, {deadline({})}).count(shared) > 0; });
}

std::vector<model::FacetHit> Collection::facet(const model::FacetRequest &request, const model::ReadParams &params)
{
	return with_state([&](const State &state) { return admit(state, &request, params).facet(request); });
}

/* ---- queries ---- */

std::vector<std::vector<ScoredPoint>> Collection::query(const std::vector<QueryRequest> &requests,
														const CollectionFinder &find, const model::ReadParams &params)
{
	return with_state([&](const State &state) {
		const ShardReads reads = admit(state, &requests, params);
		try {
			const queries::QueryInputs inputs(requests, lookup(find, reads.options()));
			const queries::Plan plan = queries::plan_queries(requests, inputs, state.schema);
			return queries::execute(plan, reads, context_.pool->size());
		} catch (const model::Error &error) {
			if (error.kind() == model::ErrorKind::kTimeout)
				throw timed_out("query", params);
			throw;
		}
	});
}

queries::PointLookup Collection::lookup(const CollectionFinder &find, const shard::ReadOptions &options)
{
	queries::PointLookup lookup;
	lookup.is_searched = [this, &find](const std::string &name) { return find(name).get() == this; };
	lookup.read = [this, &find, options](const std::string *name, const std::string &vector,
										 const std::vector<model::PointId> &ids) {
		return name ? find(*name)->stored_vectors(vector, ids, options) : stored_vectors(vector, ids, options);
	};
	return lookup;
}

} /* namespace vecext::collection */
