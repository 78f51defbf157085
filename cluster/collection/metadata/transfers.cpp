/*
 * transfers.cpp: see transfers.h.
 */
#include "collection/metadata/transfers.h"

#include <fmt/core.h>

#include <algorithm>

#include "collection/metadata/placement.h"
#include "model/cluster_status.h"
#include "model/error.h"

namespace vecext::collection {

using model::CollectionMetadata;
using model::PeerId;
using model::ReplicaState;
using model::ShardId;
using model::ShardPlacement;
using model::TransferMethod;

namespace {

size_t readable_besides(const ShardPlacement &shard, PeerId peer)
{
	return std::ranges::count_if(
		shard.replicas, [&](const auto &replica) { return replica.first != peer && shard.is_readable(replica.first); });
}

void refuse_if_involved(ShardId id, const ShardPlacement &shard, PeerId peer)
{
	for (const auto &transfer : shard.transfers)
		if (transfer.first == peer || transfer.second.from == peer)
			throw model::bad_request(fmt::format("Shard {} is already involved in transfer {} -> {}", id,
												 transfer.second.from, transfer.first));
	if (shard.leaving.contains(peer))
		throw model::bad_request(fmt::format("The replica of shard {} on peer {} is being dropped", id, peer));
}

void check_transfer(const CollectionMetadata &collection, ShardId id, PeerId source, PeerId target)
{
	const ShardPlacement &shard = collection.shards.at(id);
	refuse_if_involved(id, shard, source);
	refuse_if_involved(id, shard, target);
	const size_t others = readable_besides(shard, target);
	if (others == 0)
		throw model::bad_request(fmt::format("Shard {} has no active replica to copy from", id));
	const uint32_t needed = collection.config.write_consistency_factor;
	if (shard.has(target, ReplicaState::kActive) && others < needed)
		throw model::bad_request(fmt::format(
			"Shard {} is already active on peer {}, and write_consistency_factor {} needs it", id, target, needed));
}

/* The other replicas may be lost already, so the target must not leave the in-sync set. The source leads a new
 * epoch, which makes its rows the ones that are sent. */
void start_rewrite(ShardPlacement *shard, PeerId target, model::Transfer transfer)
{
	transfer.rewrites = true;
	shard->transfers[target] = transfer;
	if (transfer.method == TransferMethod::kWalDelta)
		return shard->complete_transfer(target);
	if (shard->is_readable(transfer.from))
		shard->leader = transfer.from;
	shard->epoch++;
}

} /* namespace */

ShardPlacement &shard_in(CollectionMetadata *collection, ShardId shard)
{
	const auto found = collection->shards.find(shard);
	if (found == collection->shards.end())
		throw model::bad_request(fmt::format("Shard {} of {} does not exist", shard, collection->name));
	return found->second;
}

void require_peer(const model::ClusterState &state, PeerId peer)
{
	if (!is_member(state, peer) || !state.peers.at(peer).joined)
		throw model::bad_request(fmt::format("Peer {} does not exist", peer));
}

void renew_table(CollectionMetadata *collection, ShardPlacement *shard, PeerId peer)
{
	shard->tables[peer] = ++collection->sharding.last_stamp;
}

void start_transfer(CollectionMetadata *collection, ShardId shard, PeerId target, model::Transfer transfer)
{
	ShardPlacement &placement = shard_in(collection, shard);
	check_transfer(*collection, shard, transfer.from, target);
	transfer.adds_replica = !placement.replicas.contains(target);
	if (placement.has(target, ReplicaState::kActive))
		return start_rewrite(&placement, target, transfer);
	if (transfer.adds_replica && transfer.method == TransferMethod::kWalDelta)
		transfer.method = TransferMethod::kSnapshot;
	if (transfer.method != TransferMethod::kWalDelta)
		renew_table(collection, &placement, target);
	placement.set_aside(target, ReplicaState::kRecovery);
	placement.transfers[target] = transfer;
}

model::Transfer requested_transfer(const CollectionMetadata &collection, const model::TransferRequest &request)
{
	for (const model::TransferInfo &shown : model::transfers_of(collection.shards, collection.sharding.migration)) {
		if (shown.shard != request.shard || shown.to_shard != request.to_shard || shown.from != request.from ||
			shown.to != request.to)
			continue;
		const auto &transfers = collection.shards.at(request.shard).transfers;
		const auto found = transfers.find(request.to);
		return found != transfers.end() ? found->second : model::Transfer{shown.from, shown.method, true, false};
	}
	throw model::not_found(fmt::format("Shard transfer {} -> {} for collection {}:{} does not exist", request.from,
									   request.to, collection.name, request.shard));
}

void abort_transfer(CollectionMetadata *collection, const model::TransferRequest &request)
{
	const model::Transfer transfer = requested_transfer(*collection, request);
	ShardPlacement &shard = shard_in(collection, request.shard);
	if (!shard.has(request.to, ReplicaState::kActive)) {
		shard.transfers[request.to] = transfer;
		return shard.fail_transfer(request.to);
	}
	/* The target serves reads. If the transfer has added it, it leaves as any other does. */
	shard.transfers.erase(request.to);
	shard.leaving.erase(request.from);
	if (transfer.adds_replica && shard.is_readable(request.from))
		shard.leaving.insert(request.to);
}

void restart_transfer(CollectionMetadata *collection, const model::TransferRequest &request)
{
	model::Transfer transfer = requested_transfer(*collection, request);
	const bool adds_replica = transfer.adds_replica;
	abort_transfer(collection, request);
	shard_in(collection, request.shard).leaving.erase(request.to);
	transfer.method = request.method.value_or(transfer.method);
	start_transfer(collection, request.shard, request.to, transfer);
	auto &transfers = shard_in(collection, request.shard).transfers;
	if (const auto restarted = transfers.find(request.to); restarted != transfers.end())
		restarted->second.adds_replica = adds_replica;
}

/* Peers that have not heard of the drop would serve stale reads from an active replica. */
void drop_replica(CollectionMetadata *collection, const model::DropReplica &request)
{
	ShardPlacement &shard = shard_in(collection, request.shard);
	if (!shard.replicas.contains(request.peer))
		throw model::bad_request(fmt::format("Peer {} has no replica of shard {}", request.peer, request.shard));
	if (readable_besides(shard, request.peer) == 0)
		throw model::bad_request(fmt::format("Shard {} must have at least one active replica after removing {}",
											 request.shard, request.peer));
	if (const auto transfer = shard.transfers.extract(request.peer))
		shard.leaving.erase(transfer.mapped().from);
	if (shard.has(request.peer, ReplicaState::kActive))
		shard.leaving.insert(request.peer);
	else
		shard.drop(request.peer);
}

void claim_shard(CollectionMetadata *collection, ShardId shard, PeerId peer)
{
	ShardPlacement &placement = shard_in(collection, shard);
	const bool is_lost = std::ranges::none_of(placement.replicas, [](const auto &replica) {
		return replica.second == ReplicaState::kActive || replica.second == ReplicaState::kInitializing;
	});
	if (is_lost) {
		placement.transfers.clear();
		placement.set_aside(peer, ReplicaState::kInitializing);
		renew_table(collection, &placement, peer);
	}
	if (is_lost || (placement.is_readable(peer) && placement.leader != peer)) {
		placement.leader = peer;
		placement.epoch++;
	} else if (!placement.replicas.contains(peer) && placement.is_readable(placement.leader) &&
			   placement.transfers.empty()) {
		start_transfer(collection, shard, peer, {placement.leader});
	}
}

} /* namespace vecext::collection */
