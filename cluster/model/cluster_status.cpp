/*
 * cluster_status.cpp: see cluster_status.h.
 */
#include "model/cluster_status.h"

namespace vecext::model {

namespace {

/* Operators see a repair as Qdrant shows one: as a transfer that keeps its source. */
void add_transfers(ShardId id, const ShardPlacement &shard, std::vector<TransferInfo> *out)
{
	for (const auto &replica : shard.replicas) {
		const PeerId peer = replica.first;
		const auto requested = shard.transfers.find(peer);
		const bool is_requested = requested != shard.transfers.end();
		if (!is_requested && replica.second != ReplicaState::kRecovery && replica.second != ReplicaState::kPartial)
			continue;
		Transfer transfer = is_requested ? requested->second : Transfer{shard.leader, TransferMethod::kWalDelta};
		if (transfer.method == TransferMethod::kWalDelta && shard.full_copies.contains(peer))
			transfer.method = TransferMethod::kStreamRecords;
		out->push_back({id, std::nullopt, transfer.from, peer, transfer.keeps_source, transfer.method});
	}
}

/* A promotion has no other sign than its transfers, so they stay until it ends. */
void add_relays(const Placement &shards, const Migration &migration, std::vector<TransferInfo> *out)
{
	const TransferMethod method =
		migration.is_resharding() ? TransferMethod::kReshardingStreamRecords : TransferMethod::kStreamRecords;
	for (const auto &relay : migration.relays) {
		const RelayRoute route = relay.first;
		if (migration.is_resharding() && (relay.second.is_copied() || migration.stage > MigrationStage::kCopying))
			continue;
		out->push_back({route.from, route.to, shards.at(route.from).leader, shards.at(route.to).leader, true, method});
	}
}

} /* namespace */

std::string_view CollectionClusterInfo::shown_state(ShardId shard, PeerId peer) const
{
	const ShardPlacement &placement = shards.at(shard);
	const ReplicaState state = placement.replicas.at(peer);
	if (state != ReplicaState::kActive)
		return name_of(state);
	if (placement.is_filling)
		return name_of(ReplicaState::kPartial);
	if (!migration || !migration->is_resharding() || migration->key != placement.key)
		return name_of(state);
	if (migration->kind == MigrationKind::kUp)
		return shard == migration->shard && migration->stage < MigrationStage::kCopied ? "Resharding" : name_of(state);
	return shard != migration->shard && !migration->has_switched() ? "ReshardingScaleDown" : name_of(state);
}

std::vector<TransferInfo> transfers_of(const Placement &shards, const std::optional<Migration> &migration)
{
	std::vector<TransferInfo> transfers;
	for (const auto &shard : shards)
		add_transfers(shard.first, shard.second, &transfers);
	if (migration)
		add_relays(shards, *migration, &transfers);
	return transfers;
}

} /* namespace vecext::model */
