/*
 * state.cpp: see state.h.
 */
#include "collection/state.h"

#include <algorithm>

#include "collection/metadata/placement.h"
#include "shard/local_shard.h"
#include "shard/routing/replica_set.h"

namespace vecext::collection {

namespace {

constexpr uint64_t kLongestFanOutDelayMs = 1'000'000'000;

shard::ShardHolder::LocalShards open_local_shards(const CollectionContext &context, const StoredCollection &stored,
												  const shard::ShardHolder *before)
{
	shard::ShardHolder::LocalShards shards;
	for (const shard::ShardState &state : stored.shards) {
		const auto known = before ? before->find_local(state.shard) : nullptr;
		shards.push_back(
			known && known->stamp() == state.stamp
				? known
				: std::make_shared<shard::LocalShard>(context.pool, state, shard::TableShape{stored.attached}));
	}
	return shards;
}

void connect_replicas(const CollectionContext &context, const model::CollectionConfig &config,
					  const shard::ShardHolder *before, shard::Replicas *replicas)
{
	replicas->network = context.network;
	replicas->own = context.replicas;
	replicas->fan_out = {
		config.read_fan_out_factor.value_or(0),
		std::chrono::milliseconds(std::min(config.read_fan_out_delay_ms.value_or(0), kLongestFanOutDelayMs))};
	const auto known = before ? before->find(replicas->address.shard) : nullptr;
	replicas->seen = known ? known->replicas().seen : std::make_shared<shard::Observations>();
	/* A worker that waits for a peer needs no core, so it makes room as it does for an update. */
	replicas->before_wait = [pool = context.pool] { pool->expect_update(); };
}

shard::ShardHolder open_shards(const CollectionContext &context, const StoredCollection &stored,
							   const model::CollectionMetadata &metadata, const shard::ShardHolder *before)
{
	const model::PeerId self = context.settings.peer_id;
	shard::ShardHolder::LocalShards local = open_local_shards(context, stored, before);
	std::map<model::ShardId, std::shared_ptr<shard::LocalShard>> tables;
	for (const auto &table : local)
		tables[table->id()] = table;
	const model::Placement placement = placement_of(metadata, self);
	shard::ShardHolder::Shards shards;
	for (const auto &[id, place] : placement) {
		if (place.replicas.empty())
			continue;
		shard::Replicas replicas{
			{stored.number, stored.name, id}, self, tables[id], std::make_shared<const model::ShardPlacement>(place)};
		if (context.network)
			connect_replicas(context, stored.config, before, &replicas);
		else if (!replicas.table)
			throw model::internal(replicas.name() + " is on peer " + std::to_string(place.leader) +
								  ", but this node is not in a cluster");
		shards[id] = std::make_shared<const shard::ReplicaSet>(std::move(replicas));
	}
	return {shard::Layout(metadata, placement), std::move(shards), std::move(local)};
}

} /* namespace */

StatePtr make_state(const CollectionContext &context, StoredCollection stored, const State *before)
{
	shard::ShardSchema schema = schema_of(stored);
	schema.shape.takes_sql_writes = !context.network;
	auto metadata = std::make_shared<const model::CollectionMetadata>(metadata_of(stored));
	shard::ShardHolder shards = open_shards(context, stored, *metadata, before ? &before->shards : nullptr);
	return std::make_shared<const State>(
		State{std::move(metadata), std::move(stored), std::move(schema), std::move(shards), context.settings.peer_id});
}

model::Placement State::placement() const
{
	model::Placement newest = placement_of(*metadata, self);
	for (const auto &[id, set] : shards.all())
		newest[id] = *set->replicas().placement();
	return newest;
}

uint64_t State::operation_id() const
{
	uint64_t last = 0;
	for (const auto &shard : shards.local())
		last = std::max(last, shard->operations());
	return last;
}

bool State::is_bare(const shard::LocalShard &table) const
{
	const shard::ShardState *found = find_table(stored, table.id(), table.stamp());
	return !found || found->is_bare;
}

uint64_t State::local_points() const
{
	uint64_t points = 0;
	for (const auto &shard : shards.local())
		points += shard->points();
	return points;
}

} /* namespace vecext::collection */
