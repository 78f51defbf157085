/*
 * collection_serve.cpp: reads and updates of a local replica for the peer that a client called.
 */
#include "collection/collection.h"
#include "collection/collection_template.h"
#include "model/error.h"
#include "shard/local_shard.h"
#include "shard/routing/replica_set.h"

namespace vecext::collection {

namespace {

/* The caller knows an older placement. */
const shard::Replicas &served_replicas(const shard::ShardHolder &shards, const shard::Target &target,
									   Collection::ServedAs role)
{
	const auto set = shards.find(target.shard);
	if (set && set->replicas().table)
		return set->replicas();
	const std::string why = "Shard " + std::to_string(target.shard) + " of collection `" + target.name +
							"` is not on the peer that was asked";
	if (role == Collection::ServedAs::kLeader)
		throw shard::NotLeader(why, false);
	throw shard::Rerouted(why);
}

shard::LeaderCall leader_call(const shard::Target &target, postgres::Deadline deadline)
{
	return {target.asking.epoch, target.asking.take_over, deadline, target.routing};
}

} /* namespace */

Collection::Served<shard::ReadAnswer> Collection::serve_read(const shard::ReadCall &call, ServedAs role,
															 postgres::Deadline deadline)
{
	const shard::Target &target = call.target;
	return with_tables([&](const State &state) {
		const shard::Replicas &replicas = served_replicas(state.shards, target, role);
		const auto read = [&](const shard::ShardSchema &schema) {
			return role == ServedAs::kLeader
					   ? replicas.read_as_leader(schema, call.request, leader_call(target, deadline))
					   : replicas.read_here(schema, call.request, target.routing, target.asking.patience, deadline);
		};
		shard::ReadAnswer answer = state.schema.columns() == target.columns
									   ? read(state.schema)
									   : read(state.schema.restricted_to(target.columns));
		if (auto *status = std::get_if<shard::ShardStatus>(&answer)) {
			const model::CollectionInfo info = summary(state);
			status->is_building = info.status == model::CollectionStatus::kYellow;
			status->build_error = info.optimizer_error;
		}
		return Served<shard::ReadAnswer>{std::move(answer), replicas.table->points()};
	});
}

Collection::Served<shard::UpdateOutcome> Collection::serve_update(const shard::UpdateCall &call,
																  postgres::Deadline begin_until)
{
	require_alive();
	settle_doubts();
	const StatePtr now = state();
	const shard::Replicas &replicas = served_replicas(now->shards, call.target, ServedAs::kLeader);
	try {
		const shard::UpdateRequest request{call.id, call.target.columns, call.operation};
		return {replicas.own->update(replicas.address, leader_call(call.target, begin_until), request),
				replicas.table->points()};
	} catch (const model::Error &) {
		require_alive();
		throw;
	}
}

} /* namespace vecext::collection */
