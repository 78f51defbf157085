/*
 * decode_shards.cpp: see decode_shards.h.
 */
#include "api/rest/decode_shards.h"

#include "api/common/shard_rules.h"
#include "api/rest/decode.h"

namespace vecext::api::rest {

namespace {

uint32_t decode_u32(const Node &node)
{
	const uint64_t value = node.unsigned_integer();
	if (value > UINT32_MAX)
		node.malformed("invalid value: integer `" + std::to_string(value) + "`, expected u32");
	return static_cast<uint32_t>(value);
}

std::optional<uint32_t> optional_nonzero_u32(const std::optional<Node> &node)
{
	if (!node)
		return std::nullopt;
	if (node->unsigned_integer() == 0)
		node->malformed("invalid value: integer `0`, expected a nonzero u32");
	return decode_u32(*node);
}

std::vector<model::PeerId> decode_peer_ids(const Node &node)
{
	std::vector<model::PeerId> peers;
	for (const auto value : node.array())
		peers.push_back(node.element(value, static_cast<int64_t>(peers.size())).unsigned_integer());
	return peers;
}

std::string_view decode_replica_state(const Node &node)
{
	node.word({"Active", "Dead", "Partial", "Initializing", "Listener", "PartialSnapshot", "Recovery", "Resharding",
			   "ReshardingScaleDown", "ActiveRead", "ManualRecovery"});
	return node.text();
}

model::TransferMethod decode_transfer_method(const Node &node)
{
	return static_cast<model::TransferMethod>(node.word_among(model::kTransferMethodNames));
}

model::TransferRequest decode_transfer_ends(const Node &node)
{
	model::TransferRequest transfer;
	transfer.shard = decode_u32(node.required("shard_id"));
	if (const auto to_shard = node.field("to_shard_id"))
		transfer.to_shard = decode_u32(*to_shard);
	transfer.from = node.required("from_peer_id").unsigned_integer();
	const Node to = node.required("to_peer_id");
	transfer.to = to.unsigned_integer();
	if (const auto problem = transfer_problem(transfer))
		to.violation(*problem);
	return transfer;
}

template <class Operation> model::ShardOperation decode_new_transfer(const Node &node)
{
	Operation operation{decode_transfer_ends(node)};
	if (const auto method = node.field("method"))
		operation.method = decode_transfer_method(*method);
	return operation;
}

model::ShardOperation decode_abort_transfer(const Node &node)
{
	return model::AbortTransfer{decode_transfer_ends(node)};
}

model::ShardOperation decode_restart_transfer(const Node &node)
{
	model::RestartTransfer restart{decode_transfer_ends(node)};
	restart.method = decode_transfer_method(node.required("method"));
	return restart;
}

model::ShardOperation decode_drop_replica(const Node &node)
{
	return model::DropReplica{decode_u32(node.required("shard_id")), node.required("peer_id").unsigned_integer()};
}

model::ShardOperation decode_replicate_points(const Node &node)
{
	model::ReplicatePoints replicate;
	replicate.from = decode_shard_key(node.required("from_shard_key"));
	replicate.to = decode_shard_key(node.required("to_shard_key"));
	replicate.filter = optional_filter(node);
	return replicate;
}

model::ShardOperation decode_start_resharding(const Node &node)
{
	model::StartResharding start;
	const bool is_up = node.required("direction").word({"up", "down"}) == 0;
	start.direction = is_up ? model::MigrationKind::kUp : model::MigrationKind::kDown;
	if (const auto peer = node.field("peer_id"))
		start.peer = peer->unsigned_integer();
	if (const auto key = node.field("shard_key"))
		start.key = decode_shard_key(*key);
	return start;
}

template <class Step> model::ShardOperation decode_step(const Node &node)
{
	node.object();
	return Step();
}

template <auto Decode> model::ShardOperation as_shard_operation(const Node &node)
{
	return Decode(node);
}

struct ShardOperationKind {
	std::string_view name;
	model::ShardOperation (*decode)(const Node &);
};

/* In Qdrant's order: of several in one body, the first counts. */
constexpr ShardOperationKind kShardOperationKinds[] = {
	{"move_shard", decode_new_transfer<model::MoveShard>},
	{"replicate_shard", decode_new_transfer<model::ReplicateShard>},
	{"abort_transfer", decode_abort_transfer},
	{"drop_replica", decode_drop_replica},
	{"create_sharding_key", as_shard_operation<decode_create_shard_key>},
	{"drop_sharding_key", as_shard_operation<decode_drop_shard_key>},
	{"restart_transfer", decode_restart_transfer},
	{"start_resharding", decode_start_resharding},
	{"finish_migrating_points", decode_step<model::FinishMigratingPoints>},
	{"commit_read_hash_ring", decode_step<model::CommitReadHashRing>},
	{"commit_write_hash_ring", decode_step<model::CommitWriteHashRing>},
	{"finish_resharding", decode_step<model::FinishResharding>},
	{"abort_resharding", decode_step<model::AbortResharding>},
	{"replicate_points", decode_replicate_points},
};

} /* namespace */

model::ShardOperation decode_shard_operation(const Node &node)
{
	if (node.is_object())
		for (const ShardOperationKind &kind : kShardOperationKinds)
			if (const auto operation = node.field(kind.name))
				return kind.decode(*operation);
	node.malformed("data did not match any variant of untagged enum ClusterOperations");
}

model::CreateShardKey decode_create_shard_key(const Node &node)
{
	model::CreateShardKey create;
	const Node key = node.required("shard_key");
	create.key = decode_shard_key(key);
	if (const auto problem = new_shard_key_problem(create.key))
		key.violation(*problem);
	create.shards_number = optional_nonzero_u32(node.field("shards_number", "shard_number"));
	create.replication_factor = optional_nonzero_u32(node.field("replication_factor"));
	if (const auto placement = node.field("placement"))
		create.placement = decode_peer_ids(*placement);
	if (const auto state = node.field("initial_state"))
		create.is_partial = is_partial_start(decode_replica_state(*state));
	return create;
}

model::DropShardKey decode_drop_shard_key(const Node &node)
{
	return {decode_shard_key(node.required("shard_key"))};
}

/* Unknown fields are refused, because a misspelled dry_run would move shards. */
model::RebalanceRequest decode_rebalance(const Node &node)
{
	for (const auto field : node.object())
		if (field.key != "dry_run" && field.key != "drain" && field.key != "restore_replicas")
			node.malformed("unknown field `" + std::string(field.key) +
						   "`, expected one of `dry_run`, `drain`, `restore_replicas`");
	model::RebalanceRequest request;
	request.dry_run = optional_bool(node, "dry_run").value_or(false);
	request.restore_replicas = optional_bool(node, "restore_replicas").value_or(false);
	if (const auto drain = node.field("drain")) {
		const std::vector<model::PeerId> peers = decode_peer_ids(*drain);
		request.drain.insert(peers.begin(), peers.end());
	}
	return request;
}

std::optional<model::ShardId> optional_expected_shard(const Node &object)
{
	const auto filter = object.field("hash_ring_filter");
	return filter ? std::optional(decode_u32(filter->required("expected_shard_id"))) : std::nullopt;
}

} /* namespace vecext::api::rest */
