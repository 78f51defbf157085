/*
 * collection_update.cpp: updates of points: checked, brought into stored form, and
 * carried out on their shards.
 */
#include <shared_mutex>

#include "collection/collection.h"
#include "collection/collection_template.h"
#include "collection/shard_key.h"
#include "collection/strict_mode.h"
#include "model/error.h"
#include "shard/vector_sql.h"

namespace vecext::collection {

using model::UpdateOperation;

namespace {

uint64_t timeout_of(const model::UpdateParams &params)
{
	return std::min<uint64_t>(params.timeout_seconds.value_or(model::kDefaultUpdateTimeout), 1'000'000);
}

std::chrono::steady_clock::time_point end_of_patience(const model::UpdateParams &params)
{
	return std::chrono::steady_clock::now() + std::chrono::seconds(timeout_of(params));
}

/* Of an update that has not begun. */
model::Error waited_too_long(const model::UpdateParams &params)
{
	return model::Error(model::ErrorKind::kTimeout, "Timeout error: Operation 'update' timed out after " +
														std::to_string(timeout_of(params)) +
														"s, waiting for others or for a change of the collection");
}

/* The points that it names, or that its filter matches as `count` says. */
template <class Count> uint64_t cost_of(const UpdateOperation &operation, const Count &count)
{
	return std::visit(
		[&](const auto &request) -> uint64_t {
			if constexpr (requires { request.points; })
				return request.points.size();
			else if (request.selection.filter && !request.selection.has_ids)
				return count(*request.selection.filter);
			else
				return request.selection.ids.size();
		},
		operation);
}

bool is_empty(const UpdateOperation &operation)
{
	return std::visit(
		[](const auto &request) {
			if constexpr (requires { request.points; })
				return request.points.empty();
			else
				return request.selection.ids.empty() && !request.selection.filter;
		},
		operation);
}

bool adds_data(const UpdateOperation &operation)
{
	return std::holds_alternative<model::UpsertPoints>(operation) ||
		   std::holds_alternative<model::UpdateVectors>(operation) ||
		   std::holds_alternative<model::SetPayload>(operation) ||
		   std::holds_alternative<model::OverwritePayload>(operation);
}

std::optional<model::ShardKeySelector> shard_key_of(const UpdateOperation &operation)
{
	return std::visit([](const auto &request) { return request.shard_key; }, operation);
}

model::DenseVector dense_vector(const shard::VectorColumn &column, model::Vector &&vector)
{
	if (auto *dense = std::get_if<model::DenseVector>(&vector))
		return shard::as_stored(column.params, std::move(*dense));
	if (std::holds_alternative<model::InferenceInput>(vector))
		throw model::unsupported("Inference");
	if (std::holds_alternative<model::SparseVector>(vector))
		throw model::wrong_input("Conversion between sparse and regular vectors failed: vector `" + column.name +
								 "` is dense");
	throw model::unsupported("A multivector");
}

void prepare_vectors(const shard::ShardSchema &schema, model::NamedVectors *vectors)
{
	for (auto &[name, vector] : *vectors)
		vector = dense_vector(schema.vector(name), std::move(vector));
}

} /* namespace */

std::vector<model::UpdateResult> Collection::update(std::vector<UpdateOperation> operations,
													const model::UpdateParams &params)
{
	require_alive();
	settle_doubts();
	const std::shared_lock columns(columns_, end_of_patience(params));
	if (!columns)
		throw waited_too_long(params);
	const StatePtr now = state();
	for (const UpdateOperation &operation : operations)
		check(*now, operation);
	take_writes(*now, operations, end_of_patience(params));
	std::vector<model::UpdateResult> results;
	for (UpdateOperation &operation : operations) {
		prepare(*now, &operation); /* what went before a wrong one stays */
		const Traffic written = traffic_of(operation);
		const auto start = std::chrono::steady_clock::now();
		results.push_back(apply(*now, std::move(operation), params));
		usage_.add_write(written, start);
	}
	return results;
}

void Collection::check(const State &state, const UpdateOperation &operation)
{
	if (adds_data(operation))
		context_.quota->check_growth();
	const StrictMode strict(state.stored.config, state.schema);
	strict.check_update(operation);
	if (strict.limits() && adds_data(operation)) {
		if (strict.limits()->max_resident_memory_percent)
			strict.check_memory(context_.quota->usage().resident_memory_percent);
		strict.check_sizes(operation, sizes_for(*strict.limits()));
	}
	refuse_shard_key(shard_key_of(operation), model::ErrorKind::kWrongInput);
	if (shards_.all().empty())
		throw model::wrong_input("Shard key not specified");
}

void Collection::take_writes(const State &state, const std::vector<UpdateOperation> &operations,
							 postgres::Deadline until)
{
	const model::StrictModeConfig *limits = StrictMode(state.stored.config, state.schema).limits();
	if (!limits || !limits->write_rate_limit)
		return;
	const auto count = [&](const model::Filter &filter) { return count_matching(state, filter, until); };
	uint64_t cost = 0;
	for (const UpdateOperation &operation : operations)
		cost += std::max<uint64_t>(1, cost_of(operation, count));
	writes_.take("Write", limits->write_rate_limit, cost);
}

/* Bytes are asked for only where they have a limit. */
CollectionSizes Collection::sizes_for(const model::StrictModeConfig &limits)
{
	CollectionSizes sizes{0, 0, points()};
	if (!limits.max_collection_vector_size_bytes && !limits.max_collection_payload_size_bytes)
		return sizes;
	const model::StorageSizes stored = storage_sizes();
	for (const auto &[name, bytes] : stored.vector_bytes)
		sizes.vector_bytes += bytes;
	sizes.payload_bytes = stored.payload_bytes;
	return sizes;
}

/* Brings vectors into their stored form; refuses those that have none, and changes of nothing. */
void Collection::prepare(const State &state, UpdateOperation *operation) const
{
	if (is_empty(*operation))
		throw model::bad_request("Empty update request");
	if (auto *upsert = std::get_if<model::UpsertPoints>(operation)) {
		for (model::Point &point : upsert->points)
			prepare_vectors(state.schema, &point.vectors);
	} else if (auto *vectors = std::get_if<model::UpdateVectors>(operation)) {
		for (auto &point : vectors->points)
			prepare_vectors(state.schema, &point.vectors);
	} else if (const auto *deleted = std::get_if<model::DeleteVectors>(operation)) {
		for (const std::string &name : deleted->names)
			state.schema.vector(name);
	}
}

/* Durable when it returns, so that `acknowledged` is true; an error of an operation
 * that is not waited for stays here. */
model::UpdateResult Collection::apply(const State &state, UpdateOperation operation, const model::UpdateParams &params)
{
	const auto until = end_of_patience(params);
	const std::map<size_t, UpdateOperation> parts = shards_.split(std::move(operation));
	std::vector<const std::pair<const size_t, UpdateOperation> *> list;
	for (const auto &part : parts)
		list.push_back(&part);
	std::atomic<uint64_t> number = 0;
	try {
		run_parallel(list.size(), list.size(), [&](size_t i) {
			const std::optional<uint64_t> done =
				shards_.all()[list[i]->first]->update(state.schema, list[i]->second, until);
			if (!done)
				throw waited_too_long(params);
			uint64_t known = number;
			while (known < *done && !number.compare_exchange_weak(known, *done)) {
			}
		});
	} catch (const model::Error &error) {
		require_alive();
		if (params.wait || error.kind() != model::ErrorKind::kNotFound)
			throw;
	}
	model::UpdateResult result;
	result.operation_id = number;
	if (!params.wait)
		result.status = model::UpdateStatus::kAcknowledged;
	else if (std::chrono::steady_clock::now() > until)
		result.status = model::UpdateStatus::kWaitTimeout;
	return result;
}

} /* namespace vecext::collection */
