/*
 * shard_changes.cpp: see shard_changes.h.
 */
#include "collection/metadata/shard_changes.h"

#include <fmt/core.h>

#include <algorithm>

#include "collection/metadata/migration_steps.h"
#include "collection/metadata/shard_keys.h"
#include "collection/metadata/transfers.h"

namespace vecext::collection {

namespace {

using model::MigrationStage;
using model::TransferMethod;

struct ShardEditor {
	const ChangeRules &rules;
	const model::ClusterState &state;
	model::CollectionMetadata *collection;

	void operator()(const model::MoveShard &request) const
	{
		check_ends(request);
		if (names_relay(request))
			throw model::bad_request("Points move to another shard only by resharding or replicate_points");
		if (state.peers.at(request.to).is_listener)
			throw model::bad_request(fmt::format("Peer {} is a listener, so it can only get a copy", request.to));
		start_transfer(collection, request.shard, request.to,
					   {request.from, request.method.value_or(rules.transfer_method), false});
	}

	/* Qdrant's drivers start each relay of a resharding. Ours run already. */
	void operator()(const model::ReplicateShard &request) const
	{
		check_ends(request);
		if (names_relay(request))
			return require_relay(resharding_in(collection), request);
		start_transfer(collection, request.shard, request.to,
					   {request.from, request.method.value_or(rules.transfer_method), true});
	}

	void operator()(const model::AbortTransfer &request) const
	{
		if (!names_relay(request))
			return abort_transfer(collection, request);
		const std::optional<model::Migration> &migration = collection->sharding.migration;
		if (!migration || !migration->relays.contains({request.to_shard.value_or(request.shard), request.shard}))
			requested_transfer(*collection, request); /* throws */
		abort_migration(collection);
	}

	void operator()(const model::RestartTransfer &request) const
	{
		if (names_relay(request))
			throw model::bad_request("A transfer to another shard cannot be restarted; it resumes by itself");
		restart_transfer(collection, request);
	}

	void operator()(const model::DropReplica &request) const
	{
		const model::ShardPlacement &shard = shard_in(collection, request.shard);
		const std::optional<model::Migration> &migration = collection->sharding.migration;
		const bool is_new_shard = migration && migration->kind == model::MigrationKind::kUp &&
								  migration->shard == request.shard && !migration->has_switched();
		if (is_new_shard && shard.replicas.size() == 1 && shard.replicas.contains(request.peer))
			return abort_migration(collection);
		drop_replica(collection, request);
	}

	void operator()(const model::CreateShardKey &request) const
	{
		rules.check_growth();
		create_shard_key(state, request, rules.unfit, collection);
	}

	void operator()(const model::DropShardKey &request) const { drop_shard_key(request.key, collection); }
	void operator()(const model::ReplicatePoints &request) const { start_promotion(request, collection); }

	void operator()(const model::StartResharding &request) const
	{
		if (!rules.resharding_enabled && !rules.drives_resharding)
			throw model::bad_request(
				"Resharding is disabled. Set cluster.resharding_enabled or cluster.drive_resharding");
		start_resharding(state, request, {rules.drives_resharding, rules.unfit}, collection);
	}

	void operator()(const model::FinishMigratingPoints &) const { step(MigrationStage::kCopied); }
	void operator()(const model::CommitReadHashRing &) const { step(MigrationStage::kDraining); }
	void operator()(const model::CommitWriteHashRing &) const { step(MigrationStage::kCommitted); }
	void operator()(const model::FinishResharding &) const { step(MigrationStage::kFinishing); }
	void operator()(const model::CleanShard &request) const { request_cleanup(collection, request.shard); }

	void operator()(const model::AbortResharding &) const
	{
		resharding_in(collection);
		abort_migration(collection);
	}

	void step(MigrationStage next) const
	{
		resharding_in(collection);
		take_step(collection, next);
	}

	static bool names_relay(const model::TransferRequest &request)
	{
		return request.to_shard.value_or(request.shard) != request.shard ||
			   request.method == TransferMethod::kReshardingStreamRecords;
	}

	static void require_relay(const model::Migration &migration, const model::TransferRequest &request)
	{
		const model::ShardId to = request.to_shard.value_or(request.shard);
		if (!migration.relays.contains({to, request.shard}))
			throw model::bad_request(
				fmt::format("The resharding moves no points from shard {} to shard {}", request.shard, to));
	}

	void check_ends(const model::TransferRequest &request) const
	{
		const model::ShardPlacement &shard = shard_in(collection, request.shard);
		require_peer(state, request.from);
		require_peer(state, request.to);
		if (!shard.has(request.from, model::ReplicaState::kActive))
			throw model::bad_request(fmt::format("Shard {} is not active on peer {}", request.shard, request.from));
		if (request.from == request.to && !names_relay(request))
			throw model::bad_request(fmt::format("Shard {} cannot be transferred to its own peer", request.shard));
	}
};

/* An older leader would never end a rewrite, and an older target would ignore its rows. */
void check_new_rewrites(const model::ClusterState &state, const model::Placement &before, const model::Placement &after)
{
	const auto older = std::ranges::find_if(state.peers, [](const auto &peer) { return peer.second.is_version_0_2(); });
	if (older == state.peers.end())
		return;
	for (const auto &[id, shard] : after)
		for (const auto &transfer : shard.transfers)
			if (shard.is_rewritten(transfer.first) && !before.at(id).is_rewritten(transfer.first))
				throw model::bad_request(fmt::format(
					"Shard {} is already active on peer {}. To copy it anew, first upgrade peer {} from version {}", id,
					transfer.first, older->first, older->second.version));
}

} /* namespace */

void apply_shard_operation(const model::ShardOperation &operation, const ChangeRules &rules,
						   const model::ClusterState &state, model::CollectionMetadata *collection)
{
	const model::Placement before = collection->shards;
	std::visit(ShardEditor{rules, state, collection}, operation);
	check_new_rewrites(state, before, collection->shards);
}

void edit_collection(model::ClusterState *state, const model::CollectionMetadata &known,
					 const std::function<void(model::CollectionMetadata *)> &edit)
{
	const auto found = state->collections.find(known.name);
	if (found == state->collections.end() || found->second->number != known.number)
		return;
	const auto copy = std::make_shared<model::CollectionMetadata>(*found->second);
	edit(copy.get());
	found->second = copy;
}

} /* namespace vecext::collection */
