/*
 * collection_update.cpp: updates of points: checked, brought into stored form, and
 * carried out on their shards. In a cluster, collection_forward.cpp sends them there.
 *
 * columns_ is held only around local statements. If it were held while a peer is awaited, two
 * peers that forward updates to each other while both adopt a new column would deadlock.
 */
#include "base/scheduling/lanes.h"
#include "collection/collection.h"
#include "collection/limits/strict_mode.h"
#include "collection/limits/text_limits.h"
#include "collection/limits/update_checks.h"
#include "collection/query/shard_calls.h"
#include "model/error.h"
#include "postgres/disk_room.h"
#include "postgres/wanted_while.h"
#include "shard/attached/write_filter.h"
#include "shard/local_shard.h"
#include "shard/sql/vector_sql.h"

namespace vecext::collection {

using model::UpdateOperation;

namespace {

/* The points that it names, or that its filter matches as `count` says. */
template <class Count> uint64_t cost_of(const UpdateOperation &operation, const Count &count)
{
	return std::visit(
		[&](const auto &request) -> uint64_t {
			if constexpr (requires { request.points; })
				return request.points.size();
			else if (request.selection.filter && !request.selection.has_ids)
				return count(request);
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

void prepare_vectors(const shard::ShardSchema &schema, model::NamedVectors *vectors)
{
	for (auto &[name, vector] : *vectors)
		vector = shard::as_stored(schema.vector(name), std::move(vector));
}

/* The shards are asked only for what has a limit. */
CollectionSizes sizes_for(const model::StrictModeConfig &limits, const ShardReads &reads)
{
	shard::StatusRead read;
	read.with_bytes = limits.max_collection_vector_size_bytes || limits.max_collection_payload_size_bytes;
	if (!read.with_bytes && !limits.max_points_count)
		return {};
	const shard::ShardStatus status = reads.status(read);
	const shard::LiveBytes bytes = status.live.value_or(shard::LiveBytes());
	return {bytes.vectors, bytes.payloads, status.points};
}

/* A missing point is an error only for a client that waits. */
uint64_t last_operation(const std::vector<shard::UpdateOutcome> &outcomes, const model::UpdateParams &params)
{
	uint64_t last = 0;
	for (const shard::UpdateOutcome &outcome : outcomes) {
		if (!outcome.operation)
			throw model::update_timed_out(params);
		last = std::max(last, *outcome.operation);
	}
	for (const shard::UpdateOutcome &outcome : outcomes)
		if (outcome.missing && params.wait)
			throw model::point_not_found(model::to_string(*outcome.missing));
	return last;
}

/* A mapping of a second ago would put the value of a new column into the payload column, where that column hides it. */
void remap_in_time(Collection &target, model::Deadline until)
{
	const postgres::WantedWhile wanted([&] { return !until.is_over(); });
	try {
		target.remap();
	} catch (const postgres::Unwanted &) {
		throw model::Error(model::ErrorKind::kTimeout, "the update timed out, waiting for PostgreSQL");
	}
}

/* So that a refused filter does not leave a batch half done. */
void check_attached_batch(Collection &target, const std::vector<UpdateOperation> &operations, model::Deadline until)
{
	remap_in_time(target, until);
	target.with_tables([&](const State &now) {
		for (const UpdateOperation &operation : operations)
			shard::check_write_filter(*target.context().pool, now.schema, operation, until);
	});
}

} /* namespace */

std::vector<model::UpdateResult> Collection::update(std::vector<UpdateOperation> operations,
													const model::UpdateParams &params)
{
	const scheduling::Permit permit = update_permit(params);
	const StatePtr now = settled_state();
	for (const UpdateOperation &operation : operations)
		check(*now, operation, params.begin_until());
	if (now->stored.attached && operations.size() > 1)
		check_attached_batch(*this, operations, params.begin_until());
	take_writes(*now, operations, params.begin_until());
	std::vector<model::UpdateResult> results;
	model::UpdateParams of_next = params;
	for (UpdateOperation &operation : operations) {
		now->shards.layout().check_keys(operation); /* what went before a wrong one stays */
		prepare(*now, &operation);
		const Traffic written = traffic_of(operation);
		const auto start = std::chrono::steady_clock::now();
		results.push_back(apply(*now, std::move(operation), of_next));
		of_next.arrival.reset(); /* the time that a batch has worked must not leave it half done */
		usage_.add_write(written, start);
	}
	return results;
}

/* A slow update stops counting for the node, but not for its collection. So the updates of a locked collection
 * queue up here, and take no more of the node's permits. */
scheduling::Permit Collection::update_permit(const model::UpdateParams &params)
{
	if (!context_.settings.updates)
		return nullptr;
	context_.pool->expect_update();
	const auto until = params.begin_until();
	if (const scheduling::Permit own = updates_.take(until))
		if (const scheduling::Permit of_node = context_.settings.updates->take(until))
			return std::make_shared<std::pair<scheduling::Permit, scheduling::Permit>>(own, of_node);
	throw model::update_timed_out(params);
}

void Collection::check(const State &state, const UpdateOperation &operation, model::Deadline until)
{
	if (adds_data(operation) && !context_.network) /* in a cluster, each replica checks its own peer's */
		context_.quota->check_growth();
	const StrictMode strict(state.stored.config, state.schema);
	strict.check_update(operation);
	if (strict.limits() && adds_data(operation)) {
		if (strict.limits()->max_resident_memory_percent)
			strict.check_memory(context_.quota->usage().resident_memory_percent);
		strict.check_sizes(
			operation, with_state([&](const State &now) { return sizes_for(*strict.limits(), now.reads({until})); }));
	}
}

void Collection::take_writes(const State &state, const std::vector<UpdateOperation> &operations, model::Deadline until)
{
	const model::StrictModeConfig *limits = StrictMode(state.stored.config, state.schema).limits();
	if (!limits || !limits->write_rate_limit)
		return;
	const auto count = [&](const auto &request) {
		return with_state([&](const State &now) {
			return now.reads({until}, request.shard_key).count(borrowed(request.selection.filter));
		});
	};
	uint64_t cost = 0;
	for (const UpdateOperation &operation : operations)
		cost += std::max<uint64_t>(1, cost_of(operation, count));
	writes_.take("Write", limits->write_rate_limit, cost);
}

/* Brings vectors into their stored form; refuses those that have none, and changes of nothing. */
void Collection::prepare(const State &state, UpdateOperation *operation) const
{
	if (is_empty(*operation))
		throw model::bad_request("Empty update request");
	check_scored_texts(state.schema, *operation);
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

/* Durable when it returns, so that `acknowledged` is true. */
model::UpdateResult Collection::apply(const State &state, UpdateOperation operation, const model::UpdateParams &params)
{
	const auto until = params.begin_until();
	model::UpdateResult result;
	result.operation_id = last_operation(update_shards(state, std::move(operation), params), params);
	if (!params.wait)
		result.status = model::UpdateStatus::kAcknowledged;
	else if (std::chrono::steady_clock::now() > until)
		result.status = model::UpdateStatus::kWaitTimeout;
	return result;
}

/* A part that has not begun in time has no operation. */
std::vector<shard::UpdateOutcome> Collection::update_shards(const State &state, UpdateOperation operation,
															const model::UpdateParams &params)
{
	try {
		context_.pool->expect_update();
		auto outcomes = context_.network
							? update_replicas(state.schema, std::move(operation), params.ordering, params.begin_until())
							: update_tables(state, std::move(operation), params);
		if (std::ranges::any_of(outcomes, [](const shard::UpdateOutcome &outcome) { return !outcome.operation; }))
			require_alive();
		return outcomes;
	} catch (const model::Error &) {
		require_alive();
		throw;
	}
}

/* On a single node. */
std::vector<shard::UpdateOutcome> Collection::update_tables(const State &state, UpdateOperation operation,
															const model::UpdateParams &params)
{
	const auto until = params.begin_until();
	if (state.stored.attached) {
		remap_in_time(*this, until);
		return {update_attached(operation, until)};
	}
	tracing::Wait wait("change of the collection");
	const auto columns = hold_columns(until);
	wait.end();
	if (!columns)
		return {shard::UpdateOutcome()};
	const postgres::RoomClaim room(state.stored.number, growth_of(operation));
	const StatePtr now = this->state(); /* a recovery may have changed the ring */
	const auto parts = now->shards.layout().split(std::move(operation));
	const model::Deadline watched{until, scheduling::Worker::watch_client()};
	ShardCalls<shard::UpdateOutcome> calls;
	for (const auto &part : parts) {
		if (now.get() != &state)
			check_prepared(now->schema, state.schema.columns(), part.operation);
		const auto table = now->shards.find_local(part.shard);
		calls.add_work([table, &now, &part, watched] { return table->update(now->schema, part.operation, watched); },
					   tracing::begin_shard(part.shard));
	}
	return calls.results();
}

} /* namespace vecext::collection */
