/*
 * decode_shards.cpp: see decode_shards.h.
 */
#include "api/grpc/decode_shards.h"

#include "api/common/shard_rules.h"
#include "api/grpc/decode.h"

namespace vecext::api::grpc {

namespace {

model::TransferMethod decode_transfer_method(pb::ShardTransferMethod method, const Place &place)
{
	switch (method) {
	case pb::StreamRecords:
		return model::TransferMethod::kStreamRecords;
	case pb::Snapshot:
		return model::TransferMethod::kSnapshot;
	case pb::WalDelta:
		return model::TransferMethod::kWalDelta;
	case pb::ReshardingStreamRecords:
		return model::TransferMethod::kReshardingStreamRecords;
	default:
		place.malformed("unknown method of transfer: " + std::to_string(method));
	}
}

template <class Message> model::TransferRequest decode_transfer_ends(const Message &message, const Place &place)
{
	model::TransferRequest transfer;
	transfer.shard = message.shard_id();
	if (message.has_to_shard_id())
		transfer.to_shard = message.to_shard_id();
	transfer.from = message.from_peer_id();
	transfer.to = message.to_peer_id();
	if (const auto problem = transfer_problem(transfer))
		place.in("to_peer_id").violation(*problem);
	return transfer;
}

template <class Message> model::TransferRequest decode_new_transfer(const Message &message, const Place &place)
{
	model::TransferRequest transfer = decode_transfer_ends(message, place);
	if (message.has_method())
		transfer.method = decode_transfer_method(message.method(), place.in("method"));
	return transfer;
}

model::RestartTransfer decode_restart_transfer(const pb::RestartTransfer &message, const Place &place)
{
	model::RestartTransfer restart{decode_transfer_ends(message, place)};
	restart.method = decode_transfer_method(message.method(), place.in("method"));
	return restart;
}

bool decode_initial_state(pb::ReplicaState state, const Place &place)
{
	if (!pb::ReplicaState_IsValid(state))
		place.malformed("unknown state of a replica: " + std::to_string(state));
	return is_partial_start(pb::ReplicaState_Name(state));
}

model::CreateShardKey decode_new_key(const pb::CreateShardKey &message, const Place &place)
{
	model::CreateShardKey create;
	create.key = decode_shard_key(message.shard_key(), place.in("shard_key"));
	if (const auto problem = new_shard_key_problem(create.key))
		place.in("shard_key").violation(*problem);
	if (message.has_shards_number())
		create.shards_number = place.in("shards_number").at_least(uint64_t{message.shards_number()}, 1);
	if (message.has_replication_factor())
		create.replication_factor = place.in("replication_factor").at_least(uint64_t{message.replication_factor()}, 1);
	if (!message.placement().empty())
		create.placement.emplace(message.placement().begin(), message.placement().end());
	if (message.has_initial_state())
		create.is_partial = decode_initial_state(message.initial_state(), place.in("initial_state"));
	return create;
}

model::DropShardKey decode_dropped_key(const pb::DeleteShardKey &message, const Place &place)
{
	return {decode_shard_key(message.shard_key(), place.in("shard_key"))};
}

model::ReplicatePoints decode_replicate_points(const pb::ReplicatePoints &message, const Place &place)
{
	model::ReplicatePoints replicate;
	replicate.from = decode_shard_key(message.from_shard_key(), place.in("from_shard_key"));
	replicate.to = decode_shard_key(message.to_shard_key(), place.in("to_shard_key"));
	if (message.has_filter())
		replicate.filter = decode_filter(message.filter(), place.in("filter"));
	return replicate;
}

} /* namespace */

model::ShardOperation decode_shard_operation(const pb::UpdateCollectionClusterSetupRequest &request, const Place &place)
{
	using Request = pb::UpdateCollectionClusterSetupRequest;
	const Place inner = place.in("operation");
	switch (request.operation_case()) {
	case Request::kMoveShard:
		return model::MoveShard{decode_new_transfer(request.move_shard(), inner)};
	case Request::kReplicateShard:
		return model::ReplicateShard{decode_new_transfer(request.replicate_shard(), inner)};
	case Request::kAbortTransfer:
		return model::AbortTransfer{decode_transfer_ends(request.abort_transfer(), inner)};
	case Request::kRestartTransfer:
		return decode_restart_transfer(request.restart_transfer(), inner);
	case Request::kDropReplica:
		return model::DropReplica{request.drop_replica().shard_id(), request.drop_replica().peer_id()};
	case Request::kCreateShardKey:
		return decode_new_key(request.create_shard_key(), inner);
	case Request::kDeleteShardKey:
		return decode_dropped_key(request.delete_shard_key(), inner);
	case Request::kReplicatePoints:
		return decode_replicate_points(request.replicate_points(), inner);
	case Request::OPERATION_NOT_SET:
		break;
	}
	place.malformed("the request has no operation");
}

model::ShardOperation decode_create_shard_key(const pb::CreateShardKeyRequest &request, const Place &place)
{
	return decode_new_key(request.request(), place.in("request"));
}

model::ShardOperation decode_delete_shard_key(const pb::DeleteShardKeyRequest &request, const Place &place)
{
	return decode_dropped_key(request.request(), place.in("request"));
}

} /* namespace vecext::api::grpc */
