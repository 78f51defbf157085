/*
 * collection_query.cpp: reads of a collection: what strict mode and rate limits allow
 * is handed to ShardReads, and queries are planned and carried out (query/).
 */
#include <algorithm>
#include <atomic>

#include "base/scheduling/parallel.h"
#include "collection/collection.h"
#include "collection/limits/read_cost.h"
#include "collection/limits/strict_mode.h"
#include "collection/query/execute.h"
#include "collection/query/page.h"
#include "collection/query/query_error.h"
#include "model/error.h"
#include "shard/sql/vector_sql.h"

namespace vecext::collection {

using model::QueryRequest;
using model::Record;
using model::ScoredPoint;

namespace {

/* In an average by cosine, a long vector of an attached table must not outweigh the others. */
model::Vector as_example(shard::VectorColumn column, model::Vector vector)
{
	return std::exchange(column.params.keeps_length, false) ? shard::as_stored(column, std::move(vector))
															: std::move(vector);
}

/* A query reports a wrong example itself, perhaps without failing its batch. */
uint64_t cost_with_examples(const QueryRequest &request, const queries::PointLookup &lookup)
{
	try {
		const queries::QueryInputs inputs({request}, lookup);
		return query_cost(request, &inputs);
	} catch (const model::Error &error) {
		if (error.kind() == model::ErrorKind::kTimeout)
			throw;
		return query_cost(request);
	}
}

} /* namespace */

shard::ReadOptions Collection::read_options(const model::ReadParams &params) const
{
	return {context_.deadline(params), params.consistency.value_or(model::ReadConsistency()), params.affinity};
}

ShardReads Collection::client_reads(const State &state, const shard::Selector &selector,
									const model::ReadParams &params) const
{
	const shard::ReadOptions options = read_options(params);
	if (params.scope)
		return {state.shards, state.schema, options, {state.shards.layout().for_scope(*params.scope)}};
	return state.reads(options, selector);
}

/* ---- points ---- */

std::vector<Record> Collection::retrieve(const model::RetrieveRequest &request, const model::ReadParams &params)
{
	return admitted(&request, params, [&](const State &state) {
		return client_reads(state, request.shard_key, params)
			.retrieve(request.ids, {request.with_payload, request.with_vectors});
	});
}

queries::PointVectors Collection::stored_vectors(const std::string &vector, const std::vector<model::PointId> &ids,
												 const queries::LookupKeys &keys, const shard::ReadOptions &options)
{
	return with_state([&](const State &state) {
		shard::Selection selection;
		const bool is_unknown = !ids.empty() && !state.schema.find(vector); /* a missing point is reported first */
		if (!is_unknown)
			selection.vectors = {model::VectorSelection::kNamed, {vector}};
		queries::PointVectors vectors;
		std::set<model::PointId> missing(ids.begin(), ids.end());
		const auto look_in = [&](const shard::Selector &selector) {
			for (Record &record :
				 state.reads(options, selector).retrieve({missing.begin(), missing.end()}, selection)) {
				missing.erase(record.id);
				if (record.vectors && !record.vectors->empty())
					vectors[record.id] =
						as_example(state.schema.vector(vector), std::move(record.vectors->front().second));
			}
		};
		const shard::Selector first = keys.then_all ? state.shards.layout().inherited(keys.first) : keys.first;
		look_in(first);
		if (!missing.empty() && first && keys.then_all)
			look_in({});
		if (!missing.empty())
			throw queries::MissingPoint(*missing.begin());
		if (is_unknown)
			throw model::unknown_vector(vector);
		return vectors;
	});
}

/* ---- scrolling ---- */

model::ScrollResult Collection::scroll(const model::ScrollRequest &request, const model::ReadParams &params)
{
	return admitted(&request, params, [&](const State &state) {
		const ShardReads reads = client_reads(state, request.shard_key, params);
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
	return admitted(&request, params, [&](const State &state) {
		return client_reads(state, request.shard_key, params).count(borrowed(request.filter), request.exact);
	});
}

bool Collection::has_point(const model::Filter &filter)
{
	const auto shared = std::make_shared<const model::Filter>(filter);
	return with_state([&](const State &state) { return state.reads({context_.deadline({})}).count(shared) > 0; });
}

std::vector<model::FacetHit> Collection::facet(const model::FacetRequest &request, const model::ReadParams &params)
{
	return admitted(&request, params,
					[&](const State &state) { return client_reads(state, request.shard_key, params).facet(request); });
}

/* ---- queries ---- */

std::vector<model::QueryOutcome> Collection::query(const model::QueryBatch &batch, const CollectionFinder &find,
												   const model::ReadParams &params)
{
	const auto run = [&](const State &state) {
		return batch.on_error == model::QueryBatch::kFailQuery ? query_apart(state, batch.requests, find, params)
															   : query_together(state, batch.requests, find, params);
	};
	try {
		admit_queries(&batch.requests, batch.requests, find, params);
		return with_state(run);
	} catch (const model::Error &error) {
		if (error.kind() == model::ErrorKind::kTimeout)
			throw context_.timed_out("query", params);
		throw;
	}
}

/* The cost of a stored example is known only when it has been read. That read needs the tokens of a dense one. */
void Collection::admit_queries(ClientRead read, std::span<const QueryRequest> requests, const CollectionFinder &find,
							   const model::ReadParams &params)
{
	const StatePtr now = settled_state();
	const StrictMode strict(now->stored.config, now->schema);
	admit_read(read, params, strict, &reads_);
	if (!strict.limits() || !strict.limits()->read_rate_limit ||
		std::ranges::none_of(now->schema.vectors, &shard::VectorColumn::varies_in_size))
		return;
	const queries::PointLookup examples = lookup(find, read_options(params));
	uint64_t paid = 0, due = 0;
	for (const QueryRequest &request : requests) {
		paid += query_cost(request);
		due += cost_with_examples(request, examples);
	}
	if (due > paid) {
		reads_.give_back(paid);
		reads_.take("Read", strict.limits()->read_rate_limit, due);
	}
}

/* Requests with the same shard keys share one plan, and one read of their examples. */
std::vector<model::QueryOutcome> Collection::query_together(const State &state,
															const std::vector<QueryRequest> &requests,
															const CollectionFinder &find,
															const model::ReadParams &params)
{
	std::map<shard::Selector, std::vector<size_t>> places; /* of the requests with the same shard keys */
	for (size_t i = 0; i < requests.size(); i++)
		places[requests[i].shard_key].push_back(i);
	std::vector<model::QueryOutcome> outcomes(requests.size());
	const auto run = [&](const ShardReads &reads, const std::vector<QueryRequest> &some,
						 const std::vector<size_t> &own) {
		auto found = query_shards(reads, some, find, context_.read_width(some.size()));
		for (size_t i = 0; i < found.size(); i++)
			outcomes[own[i]].points = std::move(found[i]);
	};
	if (places.size() == 1) {
		run(client_reads(state, places.begin()->first, params), requests, places.begin()->second);
		return outcomes;
	}
	const shard::ReadOptions options = client_reads(state, {}, params).options();
	for (const auto &batch : places) {
		std::vector<QueryRequest> some;
		for (const size_t place : batch.second)
			some.push_back(requests[place]);
		run(state.reads(options, batch.first), some, batch.second);
	}
	return outcomes;
}

/* Each request has its own plan, so that its failure leaves the others alone. */
std::vector<model::QueryOutcome> Collection::query_apart(const State &state, const std::vector<QueryRequest> &requests,
														 const CollectionFinder &find, const model::ReadParams &params)
{
	queries::check_number_of_stages(requests);
	const shard::ReadOptions options = read_options(params);
	const size_t width = context_.read_width(requests.size());
	std::vector<model::QueryOutcome> outcomes(requests.size());
	std::atomic<bool> has_failed = false;
	scheduling::run_parallel(requests.size(), width, [&](size_t i) {
		if (has_failed)
			return;
		try {
			outcomes[i] = queries::outcome_of([&] {
				const size_t share = std::max<size_t>(1, width / requests.size());
				return std::move(
					query_shards(state.reads(options, requests[i].shard_key), {requests[i]}, find, share).front());
			});
		} catch (...) {
			has_failed = true;
			throw;
		}
	});
	require_alive(); /* a dropped collection is no query's fault */
	return outcomes;
}

std::vector<std::vector<ScoredPoint>> Collection::query_shards(const ShardReads &reads,
															   const std::vector<QueryRequest> &requests,
															   const CollectionFinder &find, size_t width)
{
	const queries::QueryInputs inputs(requests, lookup(find, reads.options()));
	return queries::execute(queries::plan_queries(requests, inputs, reads.schema()), reads, width);
}

queries::PointLookup Collection::lookup(const CollectionFinder &find, const shard::ReadOptions &options)
{
	queries::PointLookup lookup;
	lookup.is_searched = [this, &find](const std::string &name) { return find(name).get() == this; };
	lookup.read = [this, &find, options](const std::string *name, const std::string &vector,
										 const std::vector<model::PointId> &ids, const queries::LookupKeys &keys) {
		return name ? find(*name)->stored_vectors(vector, ids, keys, options)
					: stored_vectors(vector, ids, keys, options);
	};
	return lookup;
}

} /* namespace vecext::collection */
