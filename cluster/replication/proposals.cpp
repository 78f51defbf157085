/*
 * proposals.cpp: see proposals.h.
 */
#include "replication/proposals.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "peer/network.h"

namespace vecext::replication {

namespace {

constexpr size_t kLargestBatch = 2000;
/* Short, so that a proposal whose reason has passed is not committed when a majority returns. */
constexpr std::chrono::seconds kProposalTimeout{3};

std::optional<model::PeerId> repair_begun_by(const replica::Proposal &proposal)
{
	for (const auto &replica : proposal.to.replicas)
		if (replica.second == model::ReplicaState::kRecovery &&
			proposal.from.has(replica.first, model::ReplicaState::kDead))
			return replica.first;
	return std::nullopt;
}

} /* namespace */

std::shared_ptr<const model::ShardPlacement> find_placement(const model::ClusterState &state,
															const shard::ShardAddress &address)
{
	const auto collection = state.collections.find(address.name);
	if (collection == state.collections.end() || collection->second->number != address.collection)
		return nullptr;
	const auto shard = collection->second->shards.find(address.shard);
	if (shard == collection->second->shards.end())
		return nullptr;
	return {collection->second, &shard->second};
}

void Proposals::submit(shard::ShardAddress address, replica::Proposal proposal, std::function<void(bool)> ended)
{
	const std::lock_guard lock(mutex_);
	waiting_.push_back({std::move(address), std::move(proposal), std::move(ended)});
	scheduler_.post({Lane::kProposals}, [this] { commit_batch(); });
}

void Proposals::commit_batch()
{
	std::vector<Waiting> batch;
	{
		const std::lock_guard lock(mutex_);
		for (; !waiting_.empty() && batch.size() < kLargestBatch; waiting_.pop_front())
			batch.push_back(std::move(waiting_.front()));
	}
	if (batch.empty())
		return;
	try {
		/* Repairs that wait for their turn are proposed again and again. */
		const consensus::StatePtr known = store_.state();
		if (std::ranges::any_of(batch, [&](const Waiting &waiting) { return applies(waiting, *known); }))
			store_.change([&](model::ClusterState *state) { apply(batch, state); }, kProposalTimeout);
		is_failing_ = false;
	} catch (const std::exception &error) {
		if (!std::exchange(is_failing_, true))
			spdlog::warn("this peer cannot change the states of replicas, and keeps trying: {}", error.what());
	}
	for (const Waiting &waiting : batch)
		waiting.ended(waiting.is_applied && !is_failing_);
}

bool Proposals::applies(const Waiting &waiting, const model::ClusterState &state) const
{
	const auto placement = find_placement(state, waiting.address);
	if (is_suspended_ || !placement || *placement != waiting.proposal.from)
		return false;
	const std::optional<model::PeerId> target = repair_begun_by(waiting.proposal);
	const model::Placement &shards = state.collections.at(waiting.address.name)->shards;
	return !target || has_room_for_repair(shards, placement->leader, *target);
}

/* A transfer without a running leader makes no progress, so it must not keep its place. */
bool Proposals::has_room_for_repair(const model::Placement &shards, model::PeerId from, model::PeerId to) const
{
	uint32_t outgoing = 0, incoming = 0;
	for (const model::TransferInfo &transfer : model::transfers_of(shards, std::nullopt)) {
		const model::ShardPlacement &shard = shards.at(transfer.shard);
		if (!shard.has(shard.leader, model::ReplicaState::kActive) || network_.is_silent(shard.leader))
			continue;
		outgoing += shard.leader == from;
		incoming += transfer.to == to;
	}
	return outgoing < options_.outgoing_transfers && incoming < options_.incoming_transfers;
}

void Proposals::apply(std::vector<Waiting> &batch, model::ClusterState *state) const
{
	std::map<uint64_t, std::shared_ptr<model::CollectionMetadata>> copies;
	for (Waiting &waiting : batch) {
		waiting.is_applied = applies(waiting, *state);
		if (!waiting.is_applied)
			continue;
		auto &collection = state->collections.at(waiting.address.name);
		auto &copy = copies[waiting.address.collection];
		if (!copy)
			collection = copy = std::make_shared<model::CollectionMetadata>(*collection);
		copy->shards[waiting.address.shard] = waiting.proposal.to;
	}
}

} /* namespace vecext::replication */
