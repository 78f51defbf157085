/*
 * upkeep.cpp: see upkeep.h.
 */
#include "collection/metadata/upkeep.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstdlib>
#include <tuple>

#include "collection/metadata/placement.h"
#include "collection/metadata/rebalance.h"

namespace vecext::collection {

using model::PeerId;

namespace {

/* Sizes grow stale while a plan runs. */
constexpr size_t kLongestUpkeepPlan = 256;
/* So that empty shards spread too, and the noise in the sizes of small ones moves nothing. */
constexpr int64_t kWeightOfEmptyShard = 1 << 20;
/* After a move, its target must be lighter than its source was, by this part of the mean or of the shard. */
constexpr int64_t kToleranceDivisor = 10;

size_t sources_outside(const model::ShardPlacement &shard, const std::set<PeerId> &peers)
{
	return std::ranges::count_if(shard.replicas, [&](const auto &replica) {
		return replica.second == model::ReplicaState::kActive && !peers.contains(replica.first);
	});
}

class UpkeepPlanner {
public:
	UpkeepPlanner(const model::ClusterState &state, const Survey &survey) : state_(state), survey_(survey)
	{
		for (const auto &peer : state.peers)
			if (peer.second.takes_shards() && !peer.second.is_drained && !survey.silent.contains(peer.first))
				workers_.push_back(peer.first);
		for (const auto &named : state.collections)
			for (const auto &shard : named.second->shards)
				add(*named.second, shard.first);
		if (const auto &last = state.rebalance;
			last && last->status == model::RebalanceStatus::kFailed && last->done < last->moves->size())
			failed_ = last->moves->at(last->done);
	}

	model::PlannedMoves heal()
	{
		std::ranges::stable_sort(
			shards_, {}, [this](const Shard &shard) { return sources_outside(*shard.placement, survey_.silent); });
		for (Shard &shard : shards_)
			for (const PeerId peer : shard.holders)
				if (survey_.away.contains(peer) && can_move(shard) &&
					sources_outside(*shard.placement, survey_.silent) > 0)
					if (const std::optional<PeerId> target = best_target(shard, peer))
						move(shard, peer, *target);
		return finish();
	}

	model::PlannedMoves balance()
	{
		keeps_margin_ = true;
		std::erase_if(shards_, [this](const Shard &shard) { return !is_healthy(shard); });
		for (Shard &shard : shards_) {
			separate(shard);
			for (const PeerId peer : shard.holders)
				held_[peer].push_back(&shard);
		}
		while (!workers_.empty() && even_out_once())
			;
		return finish();
	}

private:
	struct Shard {
		const model::CollectionMetadata *collection = nullptr;
		model::ShardId id = 0;
		const model::ShardPlacement *placement = nullptr;
		ShardSize size{};
		std::set<PeerId> holders{}; /* before the plan, and without listeners */
		bool is_moving = false;

		int64_t weight() const { return static_cast<int64_t>(size.bytes) + kWeightOfEmptyShard; }
	};

	void add(const model::CollectionMetadata &collection, model::ShardId id)
	{
		Shard &shard = shards_.emplace_back(Shard{&collection, id, &collection.shards.at(id)});
		shard.is_moving = !shard.placement->transfers.empty() || !shard.placement->leaving.empty();
		if (const auto size = survey_.sizes.find({collection.number, id}); size != survey_.sizes.end())
			shard.size = size->second;
		for (const auto &replica : shard.placement->replicas) {
			if (const auto peer = state_.peers.find(replica.first);
				peer != state_.peers.end() && peer->second.is_listener)
				continue;
			shard.holders.insert(replica.first);
			count(shard, replica.first, 1);
		}
	}

	void count(const Shard &shard, PeerId peer, int replicas)
	{
		loads_[peer] += replicas * shard.weight();
		counts_[{shard.collection->number, peer}] += replicas;
	}

	bool can_move(const Shard &shard) const { return !shard.is_moving && moves_.size() < kLongestUpkeepPlan; }

	/* What the peer gives away does not count, since that move may come later or fail. */
	bool fits(const Shard &shard, PeerId peer) const
	{
		const auto room = survey_.rooms.find(peer);
		if (room == survey_.rooms.end())
			return true;
		const uint64_t bytes = shard.size.total() + (given_.contains(peer) ? given_.at(peer) : 0);
		return bytes + std::min(bytes, room->second.log) + (keeps_margin_ ? room->second.margin : 0) <
			   room->second.bytes;
	}

	bool can_take(const Shard &shard, PeerId peer) const
	{
		return survey_.roomy.contains(peer) && !shard.placement->replicas.contains(peer) &&
			   is_home(state_, *shard.placement, peer) && fits(shard, peer);
	}

	bool is_healthy(const Shard &shard) const
	{
		return !shard.collection->sharding.migration && std::ranges::all_of(shard.holders, [&](PeerId peer) {
			return shard.placement->is_readable(peer) && !survey_.silent.contains(peer);
		});
	}

	std::optional<PeerId> best_target(const Shard &shard, PeerId from)
	{
		std::vector<PeerId> free = workers_;
		std::erase_if(free, [&](PeerId peer) { return !can_take(shard, peer); });
		const auto rank = [&](PeerId peer) {
			return std::tuple(added_zone_pairs(state_, shard.holders, from, peer), peer == failed_.to, loads_[peer]);
		};
		return free.empty() ? std::nullopt : std::optional(std::ranges::min(free, {}, rank));
	}

	void separate(Shard &shard)
	{
		if (!can_move(shard) || shard.holders.empty())
			return;
		const auto crowding = [&](PeerId peer) {
			return std::pair(zone_mates(state_, shard.holders, peer), loads_[peer]);
		};
		const PeerId from = std::ranges::max(shard.holders, {}, crowding);
		if (crowding(from).first == 0)
			return;
		if (const auto to = best_target(shard, from); to && added_zone_pairs(state_, shard.holders, from, *to) < 0)
			move(shard, from, *to);
	}

	/* Each move lowers the sum of the squared loads, so shards never go round in circles. */
	bool even_out_once()
	{
		std::ranges::stable_sort(workers_, {}, [this](PeerId peer) { return loads_[peer]; });
		int64_t mean = 0;
		for (const PeerId peer : workers_)
			mean += loads_[peer] / std::ssize(workers_);
		for (size_t to = 0; to < workers_.size(); to++)
			for (size_t from = workers_.size() - 1; from > to; from--)
				if (move_best(workers_[from], workers_[to], mean))
					return true;
		return false;
	}

	/* The best shard is of a collection that the target has fewer of, and fills half of the gap. */
	bool move_best(PeerId from, PeerId to, int64_t mean)
	{
		const int64_t gap = loads_[from] - loads_[to];
		std::vector<Shard *> useful;
		for (Shard *shard : held_[from])
			if (gap - shard->weight() > std::max(mean, shard->weight()) / kToleranceDivisor && can_move(*shard) &&
				can_take(*shard, to) && added_zone_pairs(state_, shard->holders, from, to) <= 0)
				useful.push_back(shard);
		const auto rank = [&](const Shard *shard) {
			const uint64_t number = shard->collection->number;
			return std::pair(counts_[{number, to}] >= counts_[{number, from}], std::abs(gap - 2 * shard->weight()));
		};
		if (!useful.empty())
			move(*std::ranges::min(useful, {}, rank), from, to);
		return !useful.empty();
	}

	void move(Shard &shard, PeerId from, PeerId to)
	{
		shard.is_moving = true;
		count(shard, from, -1);
		count(shard, to, 1);
		given_[to] += shard.size.total();
		moves_.push_back({shard.collection->name, shard.id, from, to, false, shard.size.points, shard.size.bytes});
	}

	/* A failure ends a plan. The next begins after that shard, so that hopeless ones cannot block the others. */
	model::PlannedMoves finish()
	{
		const auto last = std::ranges::find_if(moves_, [this](const model::PlannedMove &planned) {
			return planned.collection == failed_.collection && planned.shard == failed_.shard;
		});
		if (last != moves_.end())
			std::rotate(moves_.begin(), last + 1, moves_.end());
		return std::move(moves_);
	}

	const model::ClusterState &state_;
	const Survey &survey_;
	model::PlannedMove failed_{};
	std::vector<PeerId> workers_;
	std::vector<Shard> shards_;
	std::map<PeerId, std::vector<Shard *>> held_;
	std::map<PeerId, int64_t> loads_;
	std::map<PeerId, uint64_t> given_; /* bytes, by this plan */
	bool keeps_margin_ = false;
	std::map<std::pair<uint64_t, PeerId>, int> counts_; /* of replicas, by the collection's number */
	model::PlannedMoves moves_;
};

/* The move under way goes on, or a peer that keeps crashing would never be replaced. */
std::string drop_needless_moves(model::Rebalance *healing, const Survey &survey)
{
	model::PlannedMoves kept;
	for (const model::PlannedMove &move : *healing->moves)
		if (kept.size() < healing->done + healing->has_begun || survey.silent.contains(move.from))
			kept.push_back(move);
	const size_t dropped = healing->moves->size() - kept.size();
	if (dropped == 0)
		return "";
	healing->moves = std::make_shared<const model::PlannedMoves>(std::move(kept));
	return fmt::format("{} moves are no longer needed, because their peer is back", dropped);
}

/* The shard or its target may have grown since the plan. An unfinished index takes room but has no size. So
 * indexes count only during the first half of the copy. */
bool lacks_room(const model::CollectionMetadata &collection, const model::PlannedMove &move, const Survey &survey)
{
	const auto room = survey.rooms.find(move.to);
	const auto size = survey.sizes.find({collection.number, move.shard});
	if (room == survey.rooms.end() || size == survey.sizes.end() ||
		collection.shards.at(move.shard).has(move.to, model::ReplicaState::kActive))
		return false;
	const ShardSize &whole = size->second;
	const uint64_t indexes = survey.arrived < whole.bytes / 2 ? whole.index_bytes : 0;
	return whole.bytes - std::min(whole.bytes, survey.arrived) + indexes >= room->second.bytes;
}

std::string give_up_rebalance(model::ClusterState *state, model::Rebalance *rebalance, const std::string &why)
{
	stop_rebalance(state);
	rebalance->status = model::RebalanceStatus::kFailed;
	return rebalance->error = why;
}

} /* namespace */

model::PlannedMoves plan_healing(const model::ClusterState &state, const Survey &survey)
{
	return survey.away.empty() ? model::PlannedMoves() : UpkeepPlanner(state, survey).heal();
}

model::PlannedMoves plan_balancing(const model::ClusterState &state, const Survey &survey)
{
	return UpkeepPlanner(state, survey).balance();
}

std::string revise_rebalance(model::ClusterState *state, const Survey &survey)
{
	std::optional<model::Rebalance> &last = state->rebalance;
	if (!last || last->status != model::RebalanceStatus::kRunning || last->done >= last->moves->size())
		return "";
	const model::PlannedMove move = last->moves->at(last->done);
	const model::ShardPlacement *shard = placement_for(*state, move);
	if (shard && sources_outside(*shard, {}) > 0 && sources_outside(*shard, survey.away) == 0)
		return give_up_rebalance(
			state, &*last,
			fmt::format("all active replicas of shard {} of collection `{}` are away", move.shard, move.collection));
	if (shard && last->cause != model::RebalanceCause::kRequest &&
		lacks_room(*state->collections.at(move.collection), move, survey))
		return give_up_rebalance(
			state, &*last,
			fmt::format("peer {} has no room for shard {} of collection `{}`", move.to, move.shard, move.collection));
	if (last->cause == model::RebalanceCause::kBalancing && !plan_healing(*state, survey).empty())
		return give_up_rebalance(state, &*last, "it has given way to the healing of a peer that is away");
	return last->cause == model::RebalanceCause::kHealing ? drop_needless_moves(&*last, survey) : "";
}

} /* namespace vecext::collection */
