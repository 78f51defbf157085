/*
 * collection_snapshot.cpp: what snapshots need of a collection: tables that stay as they are while
 * they are read, and the exchange of shards.
 */
#include <utility>

#include "collection/fixed_tables.h"
#include "shard/routing/replica_set.h"

namespace vecext::collection {

/* A change that waited for the reader's locks in PostgreSQL would keep all searches waiting behind it. */
FixedTables::FixedTables(Collection &collection, std::atomic<bool> &stop) : collection_(collection)
{
	collection.settle_doubts();
	turn_ = collection.turns_.for_snapshot(stop);
	if (!turn_)
		throw model::Error(model::ErrorKind::kUnavailable, "the snapshot was stopped");
	state_ = collection.live_state();
	collection.exchange_snapshot_stop(&stop);
}

void FixedTables::explain_stop()
{
	if (collection_.exchange_snapshot_stop(nullptr))
		return;
	collection_.require_alive();
	throw model::Error(model::ErrorKind::kUnavailable,
					   "collection `" + collection_.name() + "` was changed while its snapshot was made. Try again");
}

std::atomic<bool> *Collection::exchange_snapshot_stop(std::atomic<bool> *stop)
{
	const std::lock_guard lock(snapshot_mutex_);
	return std::exchange(snapshot_stop_, stop);
}

bool Collection::is_being_saved()
{
	const std::lock_guard lock(snapshot_mutex_);
	return snapshot_stop_ != nullptr;
}

void Collection::interrupt_snapshot()
{
	const std::lock_guard lock(snapshot_mutex_);
	if (std::atomic<bool> *stop = std::exchange(snapshot_stop_, nullptr))
		*stop = true;
}

/* Indexes that the other shards lack are built in the background. */
void Collection::replace_shards(const StagedShards &staged, const Amendment &amendment, const ChangeRules &rules)
{
	const std::lock_guard lock(changing_);
	require_alive();
	adopt_catalog();
	const StatePtr before = state();
	const model::CollectionMetadata wanted = amended(*before->metadata, amendment, rules);
	StoredCollection next = new_collection(wanted, context_.settings.peer_id);
	if (!staged.fit(next))
		throw model::bad_request("the vectors or indexes of collection `" + name_ +
								 "` were changed during the recovery. Its points are as before. Try again");
	if (staged.tables().size() < next.shards.size())
		next = changed_collection(before->stored, wanted, context_.settings.peer_id);

	/* A build may take hours, perhaps on a table that is about to go. It begins again by itself. */
	const scheduling::TableTurns::Turn turn = turns_.for_change([this] { indexes_.interrupt(); });
	const std::lock_guard columns(columns_);
	require_alive();
	const std::string script = kPeerLockLimit + replace_shards_script(before->stored, next, staged.tables());
	doubting(&in_doubt_, [&] { context_.catalog->run(script); });
	for (shard::ShardState &shard : next.shards)
		shard.operation = before->shards.find_local(shard.shard)->operations();
	for (const shard::ShardState &shard : staged.counters_after(next.shards))
		before->shards.find_local(shard.shard)->catch_up(shard);
	set_state(std::move(next));
	indexes_.forget_placements();
	indexes_.follow_change(before->stored);
	for (const auto &field : amendment.fields)
		context_.issues->resolve(name_, field.first);
}

/* The locks are not held while the leader waits for its followers, before and after. */
void Collection::replace_replica(const StagedShards &staged, model::ShardId shard)
{
	constexpr std::chrono::seconds kWaitForFollowers{30}, kWaitForTurn{2};
	const shard::ShardAddress address{number_, name_, shard};
	const auto placement = context_.replicas->placement(address);
	if (!placement)
		throw model::not_found("Shard " + std::to_string(shard) + " of collection `" + name_ + "` was deleted");
	const auto call = [&](std::chrono::seconds patience) {
		return shard::LeaderCall{placement->epoch, false, std::chrono::steady_clock::now() + patience,
								 placement->routing};
	};
	context_.replicas->read_confirmed(address, call(kWaitForFollowers), [] {});
	{
		const std::lock_guard lock(changing_);
		require_alive();
		adopt_catalog();
		const StatePtr now = state();
		if (!staged.fit(new_collection(*now->metadata, context_.settings.peer_id)) || now->stored.sharding.migration)
			throw model::bad_request("the vectors, indexes or shards of collection `" + name_ +
									 "` were changed during the recovery. Try again");
		const scheduling::TableTurns::Turn turn = turn_for_change();
		context_.replicas->replace_rows(address, call(kWaitForTurn), [&](uint64_t epoch) {
			const std::lock_guard columns(columns_);
			context_.catalog->run(replace_replica_script(now->stored, shard, staged.tables().at(shard), epoch));
		});
	}
	indexes_.place();
	try {
		context_.replicas->read_confirmed(address, call(kWaitForFollowers), [] {});
	} catch (const shard::NotLeader &) {
		throw model::internal("Shard " + std::to_string(shard) + " of collection `" + name_ +
							  "` got another leader, and may or may not have been restored. Try again");
	}
}

} /* namespace vecext::collection */
