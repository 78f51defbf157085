/*
 * proposals.cpp: see proposals.h.
 */
#include "replication/proposals.h"

#include <spdlog/spdlog.h>

#include <utility>

namespace vecext::replication {

namespace {

constexpr size_t kLargestBatch = 2000;
/* Short, so that a proposal whose reason has passed is not committed when a majority returns. */
constexpr std::chrono::seconds kProposalTimeout{3};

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

void Proposals::submit(shard::ShardAddress address, replica::Proposal proposal, std::function<void()> ended)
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
		store_.change([&](model::ClusterState *state) { apply(batch, state); }, kProposalTimeout);
		is_failing_ = false;
	} catch (const std::exception &error) {
		if (!std::exchange(is_failing_, true))
			spdlog::warn("this peer cannot change the states of replicas, and keeps trying: {}", error.what());
	}
	for (const Waiting &waiting : batch)
		waiting.ended();
}

void Proposals::apply(const std::vector<Waiting> &batch, model::ClusterState *state)
{
	std::map<uint64_t, std::shared_ptr<model::CollectionMetadata>> copies;
	for (const Waiting &waiting : batch) {
		const auto placement = find_placement(*state, waiting.address);
		if (!placement || *placement != waiting.proposal.from)
			continue;
		auto &collection = state->collections.at(waiting.address.name);
		auto &copy = copies[waiting.address.collection];
		if (!copy)
			collection = copy = std::make_shared<model::CollectionMetadata>(*collection);
		copy->shards[waiting.address.shard] = waiting.proposal.to;
	}
}

} /* namespace vecext::replication */
