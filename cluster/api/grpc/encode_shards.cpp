/*
 * encode_shards.cpp: where a collection's shards are, and which are on the move.
 */
#include "api/common/cluster_answers.h"
#include "api/grpc/encode.h"

namespace vecext::api::grpc {

namespace {

template <class Replica>
Replica &described(Replica *out, const model::CollectionClusterInfo &info, model::ShardId shard, model::PeerId peer)
{
	const std::string name(info.shown_state(shard, peer));
	pb::ReplicaState state = pb::Dead;
	if (!pb::ReplicaState_Parse(name, &state))
		throw model::internal("unknown state of a replica: " + name);
	out->set_shard_id(shard);
	out->set_state(state);
	if (const auto &key = info.shards.at(shard).key)
		encode(*key, out->mutable_shard_key());
	return *out;
}

void encode_replica(const model::CollectionClusterInfo &info, model::ShardId shard, model::PeerId peer,
					pb::CollectionClusterInfoResponse *out)
{
	if (peer == info.peer_id)
		described(out->add_local_shards(), info, shard, peer).set_points_count(local_points_of(info, shard));
	else
		described(out->add_remote_shards(), info, shard, peer).set_peer_id(peer);
}

void encode_transfer(const model::TransferInfo &transfer, pb::ShardTransferInfo *out)
{
	out->set_shard_id(transfer.shard);
	if (transfer.to_shard)
		out->set_to_shard_id(*transfer.to_shard);
	out->set_from(transfer.from);
	out->set_to(transfer.to);
	out->set_sync(transfer.sync);
}

void encode_resharding(const model::Migration &resharding, pb::ReshardingInfo *out)
{
	out->set_direction(resharding.kind == model::MigrationKind::kUp ? pb::Up : pb::Down);
	out->set_shard_id(resharding.shard);
	out->set_peer_id(resharding.peer);
	if (resharding.key)
		encode(*resharding.key, out->mutable_shard_key());
}

} /* namespace */

void encode(const model::CollectionClusterInfo &info, pb::CollectionClusterInfoResponse *out)
{
	out->set_peer_id(info.peer_id);
	out->set_shard_count(info.shards.size());
	for (const auto &shard : info.shards)
		for (const auto &replica : shard.second.replicas)
			encode_replica(info, shard.first, replica.first, out);
	for (const model::TransferInfo &transfer : info.transfers)
		encode_transfer(transfer, out->add_shard_transfers());
	if (const model::Migration *resharding = resharding_of(info))
		encode_resharding(*resharding, out->add_resharding_operations());
}

} /* namespace vecext::api::grpc */
