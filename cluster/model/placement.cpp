/*
 * placement.cpp: see placement.h.
 */
#include "model/placement.h"

#include <algorithm>
#include <tuple>

namespace vecext::model {

namespace {

/* The target of a move inherits the leadership, so that leaders stay spread. */
PeerId successor_of(const ShardPlacement &shard, PeerId leader)
{
	const auto rank = [&](PeerId peer) {
		const auto transfer = shard.transfers.find(peer);
		const bool is_heir = transfer != shard.transfers.end() && transfer->second.from == leader;
		return std::tuple(shard.has(peer, ReplicaState::kActive), shard.is_readable(peer), is_heir);
	};
	PeerId best = 0;
	for (const auto &replica : shard.replicas)
		if (replica.first != leader && (best == 0 || rank(replica.first) >= rank(best)))
			best = replica.first;
	return best;
}

} /* namespace */

Stamp ShardPlacement::table_of(PeerId peer) const
{
	const auto found = tables.find(peer);
	return found == tables.end() ? 0 : found->second;
}

bool ShardPlacement::has(PeerId peer, ReplicaState state) const
{
	const auto found = replicas.find(peer);
	return found != replicas.end() && found->second == state;
}

bool ShardPlacement::is_rewritten(PeerId peer) const
{
	const auto transfer = transfers.find(peer);
	return transfer != transfers.end() && transfer->second.rewrites && has(peer, ReplicaState::kActive);
}

bool ShardPlacement::lasts(PeerId peer) const
{
	const auto transfer = transfers.find(peer);
	const bool is_new =
		transfer != transfers.end() && transfer->second.adds_replica && !has(peer, ReplicaState::kActive);
	return !is_new && !leaving.contains(peer) && !has(peer, ReplicaState::kListener);
}

void ShardPlacement::set_aside(PeerId peer, ReplicaState state)
{
	replicas[peer] = state;
	full_copies.erase(peer);
	distrusted.erase(peer);
	if (std::ranges::none_of(replicas, [this](const auto &replica) { return is_readable(replica.first); }))
		keep_leaving_replicas();
	if (leader != peer)
		return;
	leader = successor_of(*this, peer);
	epoch++;
}

void ShardPlacement::drop(PeerId peer)
{
	set_aside(peer, ReplicaState::kDead);
	replicas.erase(peer);
	tables.erase(peer);
	leaving.erase(peer);
	std::erase_if(transfers, [&](const auto &entry) {
		return entry.first == peer || (entry.second.from == peer && has(entry.first, ReplicaState::kActive));
	});
	if (has(leader, ReplicaState::kActive) || has(leader, ReplicaState::kInitializing))
		return;
	transfers.clear(); /* nobody is left to copy from */
	full_copies.clear();
	for (auto &replica : replicas)
		if (replica.second != ReplicaState::kInitializing)
			replica.second = ReplicaState::kDead;
	if (distrusted.empty())
		return;
	leader = distrusted.extract(distrusted.begin()).value();
	replicas[leader] = ReplicaState::kActive;
	epoch++;
}

void ShardPlacement::keep_leaving_replicas()
{
	leaving.clear();
	std::erase_if(transfers, [this](const auto &entry) { return has(entry.first, ReplicaState::kActive); });
}

void ShardPlacement::complete_transfer(PeerId target)
{
	const auto found = transfers.find(target);
	if (found == transfers.end())
		return;
	Transfer &transfer = found->second;
	transfer.rewrites = false;
	if (transfer.keeps_source || !replicas.contains(transfer.from) || !has(target, ReplicaState::kActive))
		transfers.erase(found);
	else
		leaving.insert(transfer.from);
}

void ShardPlacement::fail_transfer(PeerId target)
{
	const auto entry = transfers.extract(target);
	if (!entry)
		return;
	const Transfer &transfer = entry.mapped();
	if (!transfer.keeps_source)
		leaving.erase(transfer.from);
	if (!transfer.keeps_source && transfer.adds_replica)
		drop(target);
	else
		set_aside(target, ReplicaState::kDead);
}

} /* namespace vecext::model */
