/*
 * collection_serve.cpp: reads and updates of a local shard for the peer that a client called.
 */
#include <shared_mutex>

#include "collection/collection.h"
#include "collection/collection_template.h"
#include "collection/update_checks.h"
#include "model/error.h"
#include "shard/local_shard.h"

namespace vecext::collection {

namespace {

shard::LocalShard &served_shard(const shard::ShardHolder &shards, model::ShardId id, const std::string &collection)
{
	auto *local = dynamic_cast<shard::LocalShard *>(shards.find(id).get());
	if (!local)
		throw model::Error(model::ErrorKind::kUnavailable, "Shard " + std::to_string(id) + " of collection `" +
															   collection + "` is not on the peer that was asked");
	return *local;
}

} /* namespace */

Collection::Served<shard::ReadAnswer> Collection::serve_read(model::ShardId id, const shard::Columns &known,
															 const shard::ReadRequest &request,
															 postgres::Deadline deadline)
{
	return with_state([&](const State &state) {
		shard::LocalShard &local = served_shard(state.shards, id, name_);
		const auto read = [&](const shard::ShardSchema &schema) { return local.read(schema, request, deadline)(); };
		shard::ReadAnswer answer =
			state.schema.columns() == known ? read(state.schema) : read(state.schema.restricted_to(known));
		if (auto *status = std::get_if<shard::ShardStatus>(&answer)) {
			const model::CollectionInfo info = summary(state);
			status->is_building = info.status == model::CollectionStatus::kYellow;
			status->build_error = info.optimizer_error;
		}
		return Served<shard::ReadAnswer>{std::move(answer), local.points()};
	});
}

Collection::Served<shard::UpdateOutcome> Collection::serve_update(model::ShardId id, const shard::Columns &known,
																  const model::UpdateOperation &operation,
																  postgres::Deadline begin_until)
{
	require_alive();
	settle_doubts();
	if (adds_data(operation))
		context_.quota->check_growth();
	const std::shared_lock columns(columns_, begin_until.time);
	const StatePtr now = state();
	shard::LocalShard &local = served_shard(now->shards, id, name_);
	const bool is_abandoned = begin_until.gone && *begin_until.gone;
	if (!columns || is_abandoned)
		return {{}, local.points()};
	check_prepared(now->schema, known, operation);
	try {
		return {local.update(now->schema, operation, begin_until.time)(), local.points()};
	} catch (const model::Error &) {
		require_alive();
		throw;
	}
}

} /* namespace vecext::collection */
