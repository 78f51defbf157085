/*
 * migration_steps.cpp: see migration_steps.h.
 */
#include "collection/metadata/migration_steps.h"

#include <fmt/core.h>

#include <algorithm>

#include "collection/metadata/placement.h"
#include "collection/metadata/shard_keys.h"
#include "collection/metadata/transfers.h"
#include "model/error.h"
#include "shard/wire/shard_wire.h"
#include "vecext/sip_hash.h"

namespace vecext::collection {

using model::CollectionMetadata;
using model::Migration;
using model::MigrationKind;
using model::MigrationStage;
using model::ShardId;

namespace {

/* Every checkpoint of a relay writes the filter again. */
constexpr size_t kLargestPromotionFilter = 64 << 10;
constexpr size_t kMostRelays = 1024;

Migration &migration_in(CollectionMetadata *collection)
{
	std::optional<Migration> &migration = collection->sharding.migration;
	if (!migration)
		throw model::bad_request("Resharding is not in progress for collection " + collection->name);
	return *migration;
}

/* Replicas then refuse requests that were routed before. */
void renew_routing(CollectionMetadata *collection)
{
	const model::Stamp stamp = ++collection->sharding.last_stamp;
	for (const ShardId id : shards_in(migration_in(collection)))
		if (const auto shard = collection->shards.find(id); shard != collection->shards.end())
			shard->second.routing = stamp;
}

void reroute_to(CollectionMetadata *collection, MigrationStage stage)
{
	Migration &migration = migration_in(collection);
	migration.stage = stage;
	for (auto &relay : migration.relays)
		relay.second.is_drained = false;
	renew_routing(collection);
}

void begin_migration(CollectionMetadata *collection, Migration migration, const std::vector<ShardId> &sources,
					 const std::vector<ShardId> &targets)
{
	if (sources.size() * targets.size() > kMostRelays)
		throw model::bad_request(fmt::format("{} shards times {} shards are more than the limit of {} relays",
											 sources.size(), targets.size(), kMostRelays));
	for (const ShardId to : targets)
		for (const ShardId from : sources)
			migration.relays[{to, from}] = {};
	for (const ShardId id : shards_in(migration))
		if (collection->shards.at(id).replicas.empty())
			throw model::bad_request(fmt::format("Shard {} of {} has no replica", id, collection->name));
	migration.id = ++collection->sharding.last_stamp;
	collection->sharding.migration = std::move(migration);
	renew_routing(collection);
}

void require_no_migration(const CollectionMetadata &collection)
{
	if (const std::optional<Migration> &migration = collection.sharding.migration)
		throw model::bad_request(fmt::format("{} is already in progress for collection {}",
											 migration->is_resharding() ? "Resharding" : "replicate_points",
											 collection.name));
}

void require_serving(const CollectionMetadata &collection, ShardId shard)
{
	if (const model::ShardPlacement &placement = collection.shards.at(shard); placement.is_filling)
		throw model::bad_request(fmt::format("Shard key {} is Partial", model::quoted(placement.key.value_or(""))));
}

std::vector<ShardId> shards_to_reshard(const CollectionMetadata &collection, const std::optional<model::ShardKey> &key)
{
	if (!key && collection.config.sharding_method == model::ShardingMethod::kCustom)
		throw model::bad_request("Shard key must be specified to reshard a collection with custom sharding");
	std::vector<ShardId> shards = key ? shards_of_known_key(collection, *key) : shards_of_key(collection.shards, key);
	require_serving(collection, shards.front());
	return shards;
}

/* An outside driver adds the other replicas itself, as with Qdrant. */
model::ShardPlacement place_new_shard(const model::ClusterState &state, const model::StartResharding &request,
									  const ReshardingRules &rules, const CollectionMetadata &collection,
									  ShardId sibling)
{
	const model::ShardPlacement &other = collection.shards.at(sibling);
	std::vector<model::PeerId> peers = peers_for_shards(state, rules.unfit);
	std::erase_if(peers, [&](model::PeerId peer) { return peer == request.peer || !is_home(state, other, peer); });
	UnfitPeers avoided = rules.unfit;
	if (const std::optional<model::PeerId> &peer = request.peer) {
		peers.insert(peers.begin(), *peer);
		avoided.unreachable.erase(*peer);
		avoided.full.erase(*peer);
	}
	if (peers.empty())
		throw model::bad_request("No peer in the placement of the shard key takes new shards. Name one in peer_id");
	const uint32_t factor = rules.is_driven ? wanted_replicas(collection.config, other) : 1;
	model::Placement shards = place_shards(state, 1, factor, peers, avoided);
	if (other.homes.empty())
		add_listeners(state, factor, &shards);
	model::ShardPlacement &shard = shards.at(0);
	shard.key = other.key;
	shard.homes = other.homes;
	shard.key_replicas = other.key_replicas;
	return shard;
}

uint64_t promotion_hash(ShardId source, const std::string &filter)
{
	const std::string request = std::to_string(source) + " " + filter;
	return sip_hash(reinterpret_cast<const unsigned char *>(request.data()), request.size());
}

std::set<ShardId> ends_of_relays(const Migration &migration, ShardId model::RelayRoute::*end)
{
	std::set<ShardId> shards;
	for (const auto &relay : migration.relays)
		shards.insert(relay.first.*end);
	return shards;
}

/* Those that keep points which have moved. */
std::set<ShardId> shards_with_leftovers(const Migration &migration)
{
	return migration.kind == MigrationKind::kUp ? ends_of_relays(migration, &model::RelayRoute::from)
												: std::set<ShardId>();
}

void switch_reads(CollectionMetadata *collection)
{
	const Migration &migration = migration_in(collection);
	for (const ShardId id : ends_of_relays(migration, &model::RelayRoute::to))
		collection->shards.at(id).is_filling = false;
	if (!migration.key)
		collection->config.shard_number += migration.kind == MigrationKind::kUp ? 1 : -1;
	reroute_to(collection, MigrationStage::kSwitching);
}

void end_migration(CollectionMetadata *collection)
{
	const Migration &migration = migration_in(collection);
	const MigrationKind loses_shard = migration.has_switched() ? MigrationKind::kDown : MigrationKind::kUp;
	if (migration.kind == loses_shard)
		collection->shards.erase(migration.shard);
	collection->sharding.migration.reset();
}

bool is_lost(const CollectionMetadata &collection, ShardId id)
{
	const model::ShardPlacement &shard = collection.shards.at(id);
	return !shard.has(shard.leader, model::ReplicaState::kActive) &&
		   !shard.has(shard.leader, model::ReplicaState::kInitializing);
}

bool is_same_term(const CollectionMetadata &seen, const CollectionMetadata &now, ShardId id)
{
	const auto shard = now.shards.find(id);
	return now.sharding.migration && shard != now.shards.end() && shard->second.epoch == seen.shards.at(id).epoch &&
		   shard->second.routing == seen.shards.at(id).routing;
}

std::optional<MigrationStage> driven_step(const Migration &migration)
{
	switch (migration.stage) {
	case MigrationStage::kCopying:
	case MigrationStage::kCopied:
		return is_copied(migration) ? std::optional(MigrationStage::kDraining) : std::nullopt;
	case MigrationStage::kSwitched:
		return MigrationStage::kCommitted;
	case MigrationStage::kCommitted:
		return MigrationStage::kFinishing;
	default:
		return std::nullopt;
	}
}

} /* namespace */

/* ---- the operator's steps ---- */

void start_resharding(const model::ClusterState &state, const model::StartResharding &request,
					  const ReshardingRules &rules, CollectionMetadata *collection)
{
	require_no_migration(*collection);
	if (const std::optional<model::PeerId> &peer = request.peer)
		require_peer(state, *peer);
	std::vector<ShardId> shards = shards_to_reshard(*collection, request.key);
	Migration migration{.kind = request.direction, .key = request.key, .is_driven = rules.is_driven};
	if (request.direction == MigrationKind::kUp) {
		const ShardId id = migration.shard = request.key ? collection->sharding.last_shard + 1 : shards.back() + 1;
		add_shard(collection, id, place_new_shard(state, request, rules, *collection, shards.front()));
		migration.peer = request.peer.value_or(collection->shards.at(id).leader);
		return begin_migration(collection, std::move(migration), shards, {id});
	}
	if (shards.size() == 1)
		throw model::bad_request("Cannot reshard down collection " + collection->name + ": it has only one shard");
	const ShardId id = migration.shard = shards.back();
	shards.pop_back();
	migration.peer = request.peer.value_or(collection->shards.at(id).leader);
	begin_migration(collection, std::move(migration), {id}, shards);
}

void start_promotion(const model::ReplicatePoints &request, CollectionMetadata *collection)
{
	const std::vector<ShardId> sources = shards_of_known_key(*collection, request.from);
	const std::vector<ShardId> targets = shards_of_known_key(*collection, request.to);
	require_no_migration(*collection);
	require_serving(*collection, sources.front());
	if (request.from == request.to)
		throw model::bad_request(fmt::format("Shard key {} is both the source and the target of replicate_points",
											 model::quoted(request.to)));
	model::ShardPlacement &target = collection->shards.at(targets.front()); /* resharding never removes the first */
	Migration migration{.kind = target.is_filling ? MigrationKind::kPromotion : MigrationKind::kMerge,
						.key = request.to,
						.is_driven = true};
	if (const std::optional<model::Filter> &filter = request.filter)
		migration.filter = shard::encode_stored_filter(*filter);
	if (migration.filter.size() > kLargestPromotionFilter)
		throw model::bad_request(fmt::format("The filter of replicate_points has {} bytes; the limit is {}",
											 migration.filter.size(), kLargestPromotionFilter));
	const uint64_t hash = promotion_hash(sources.front(), migration.filter);
	if (target.is_filling)
		target.promotion = hash;
	else if (target.promotion == hash)
		throw model::bad_request(fmt::format("Shard key {} is no longer Partial: this replicate_points has filled it "
											 "already, and would now overwrite newer points",
											 model::quoted(request.to)));
	begin_migration(collection, std::move(migration), sources, targets);
}

Migration &resharding_in(CollectionMetadata *collection)
{
	Migration &migration = migration_in(collection);
	if (!migration.is_resharding())
		throw model::bad_request("Resharding is not in progress for collection " + collection->name);
	return migration;
}

void take_step(CollectionMetadata *collection, MigrationStage next)
{
	Migration &migration = migration_in(collection);
	const bool follows_copy = next == MigrationStage::kCopied || next == MigrationStage::kDraining;
	if (follows_copy ? migration.stage > MigrationStage::kCopied
					 : static_cast<int>(migration.stage) + 1 != static_cast<int>(next))
		throw model::bad_request(
			fmt::format("This step is out of turn: the resharding of collection {} is in the stage `{}`",
						collection->name, model::name_of(migration.stage)));
	if (follows_copy && !is_copied(migration))
		throw model::bad_request("The points of collection " + collection->name +
								 " are still being copied. Try again when shard_transfers is empty");
	if (next == MigrationStage::kDraining)
		return reroute_to(collection, next);
	migration.stage = next;
	if (next == MigrationStage::kFinishing)
		migration.cleaning = shards_with_leftovers(migration);
}

void request_cleanup(CollectionMetadata *collection, ShardId shard)
{
	std::optional<Migration> &migration = collection->sharding.migration;
	if (!migration || !migration->is_resharding() || !shards_in(*migration).contains(shard))
		return;
	if (migration->stage < MigrationStage::kCommitted)
		throw model::bad_request(
			fmt::format("Shard {} of {} cannot be cleaned before commit_write_hash_ring", shard, collection->name));
	if (migration->stage == MigrationStage::kCommitted && shards_with_leftovers(*migration).contains(shard))
		migration->cleaning.insert(shard);
}

void abort_migration(CollectionMetadata *collection)
{
	Migration &migration = migration_in(collection);
	if (migration.has_switched())
		throw model::bad_request("It is too late to abort: collection " + collection->name +
								 " has switched to its new shards");
	if (migration.stage == MigrationStage::kAborting)
		return;
	if (migration.kind != MigrationKind::kMerge)
		migration.cleaning = ends_of_relays(migration, &model::RelayRoute::to);
	reroute_to(collection, MigrationStage::kAborting);
	if (migration.kind == MigrationKind::kUp)
		end_migration(collection);
}

void forget_deleted_shards(CollectionMetadata *collection)
{
	const std::optional<Migration> &known = collection->sharding.migration;
	const auto exists = [&](ShardId id) { return collection->shards.contains(id); };
	if (!known || std::ranges::all_of(shards_in(*known), exists))
		return;
	if (!shards_of_key(collection->shards, known->key).empty())
		throw model::bad_request("The shard key is the source of replicate_points. Wait for it, or abort it first");
	renew_routing(collection);
	collection->sharding.migration.reset();
}

/* ---- reports of leaders ---- */

void note_relay(const CollectionMetadata &seen, model::RelayRoute route, const model::RelayState &state,
				CollectionMetadata *collection)
{
	if (is_same_term(seen, *collection, route.to))
		migration_in(collection).relays.at(route) = state;
}

void note_cleaned(const CollectionMetadata &seen, ShardId shard, CollectionMetadata *collection)
{
	if (is_same_term(seen, *collection, shard))
		migration_in(collection).cleaning.erase(shard);
}

/* ---- the cluster's steps ---- */

bool is_copied(const Migration &migration)
{
	return std::ranges::all_of(migration.relays, [](const auto &relay) { return relay.second.is_copied(); });
}

bool needs_barrier(const Migration &migration)
{
	return migration.stage == MigrationStage::kStarting || migration.stage == MigrationStage::kSwitching;
}

std::set<ShardId> shards_in(const Migration &migration)
{
	std::set<ShardId> shards = ends_of_relays(migration, &model::RelayRoute::from);
	shards.merge(ends_of_relays(migration, &model::RelayRoute::to));
	return shards;
}

void advance_migration(CollectionMetadata *collection)
{
	Migration &migration = migration_in(collection);
	const auto has_lost = [&](ShardId id) { return is_lost(*collection, id); };
	const auto is_drained = [](const auto &relay) { return relay.second.is_drained; };
	const MigrationStage stage = migration.stage;
	std::erase_if(migration.cleaning, has_lost);
	if (stage <= MigrationStage::kDraining &&
		(migration.must_abort || std::ranges::any_of(shards_in(migration), has_lost)))
		abort_migration(collection);
	else if (stage == MigrationStage::kStarting)
		migration.stage = MigrationStage::kCopying;
	else if (stage == MigrationStage::kDraining && std::ranges::all_of(migration.relays, is_drained))
		switch_reads(collection);
	else if (stage == MigrationStage::kSwitching)
		reroute_to(collection, MigrationStage::kSwitched);
	else if ((stage >= MigrationStage::kFinishing && migration.cleaning.empty()) ||
			 (stage == MigrationStage::kSwitched && !migration.is_resharding()))
		end_migration(collection);
	else if (const std::optional<MigrationStage> next = driven_step(migration); next && migration.is_driven)
		take_step(collection, *next);
}

void give_up_drain(CollectionMetadata *collection)
{
	if (migration_in(collection).stage == MigrationStage::kDraining)
		reroute_to(collection, MigrationStage::kCopied);
}

} /* namespace vecext::collection */
