/*
 * rebalance.cpp: see rebalance.h.
 */
#include "collection/metadata/rebalance.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "collection/metadata/placement.h"
#include "collection/metadata/shard_changes.h"
#include "collection/metadata/transfers.h"
#include "model/error.h"

namespace vecext::collection {

using model::CollectionMetadata;
using model::PeerId;
using model::PlannedMove;
using model::RebalanceStatus;
using model::ShardId;

namespace {

using Peers = std::set<PeerId>;

/* Finds the final places first, so that the moves are only the difference. */
class RebalancePlanner {
public:
	RebalancePlanner(const model::ClusterState &state, Peers takers, Peers full)
		: state_(state), takers_(std::move(takers)), full_(std::move(full))
	{
		for (const auto &named : state.collections) {
			Spread &spread = spreads_.emplace_back(Spread{named.second.get()});
			for (const auto &shard : named.second->shards)
				for (const auto &replica : shard.second.replicas)
					put(spread, shard.first, replica.first);
		}
	}

	void drain(PeerId peer)
	{
		for (Spread &spread : spreads_)
			for (const auto &shard : spread.places) {
				if (!shard.second.contains(peer))
					continue;
				take(spread, shard.first, peer);
				if (!add_replica(spread, shard.first) && !add_replica(spread, shard.first, Scope::kAnyPeer))
					throw model::bad_request(fmt::format(
						"Peer {} cannot be drained: no other running peer lacks shard {} of collection {} and has "
						"room. Add a peer, or use drop_replica",
						peer, shard.first, spread.collection->name));
			}
	}

	void bring_home()
	{
		for (Spread &spread : spreads_)
			for (const auto &shard : spread.places)
				for (const PeerId peer : Peers(shard.second))
					if (takers_.contains(peer) && !is_home(state_, spread.collection->shards.at(shard.first), peer) &&
						add_replica(spread, shard.first))
						take(spread, shard.first, peer);
	}

	void restore_replicas()
	{
		for (Spread &spread : spreads_)
			for (const auto &shard : spread.places)
				while (shard.second.size() <
					   wanted_replicas(spread.collection->config, spread.collection->shards.at(shard.first)))
					if (!add_replica(spread, shard.first))
						break;
	}

	void separate_zones()
	{
		for (Spread &spread : spreads_)
			for (const auto &shard : spread.places)
				for (const PeerId peer : Peers(shard.second)) {
					const auto helps = [&](PeerId to) {
						return can_take(spread, shard.first, to) &&
							   added_zone_pairs(state_, shard.second, peer, to) < 0;
					};
					if (!takers_.contains(peer) || zone_mates(state_, shard.second, peer) == 0 ||
						std::ranges::none_of(takers_, helps))
						continue;
					take(spread, shard.first, peer);
					add_replica(spread, shard.first);
				}
	}

	/* A move from the fuller peer within a collection keeps that collection even. */
	void even_out()
	{
		for (Spread &spread : spreads_)
			while (even_out_once(spread))
				;
		const auto move_any = [this](PeerId from, PeerId to) {
			return totals_[from] > totals_[to] + 1 &&
				   std::ranges::any_of(spreads_, [&](Spread &spread) { return move(spread, from, to); });
		};
		while (try_pairs([this](PeerId peer) { return totals_[peer]; }, move_any))
			;
	}

	model::PlannedMoves moves() const
	{
		model::PlannedMoves all;
		for (const Spread &spread : spreads_)
			for (const auto &shard : spread.places)
				add_moves(*spread.collection, shard.first, shard.second, &all);
		return all;
	}

private:
	enum class Scope : uint8_t { kPlacement, kAnyPeer };

	struct Spread {
		const CollectionMetadata *collection = nullptr;
		std::map<ShardId, Peers> places{};
		std::map<PeerId, size_t> counts{};
	};

	void put(Spread &spread, ShardId shard, PeerId peer)
	{
		spread.places[shard].insert(peer);
		spread.counts[peer]++;
		totals_[peer]++;
	}

	void take(Spread &spread, ShardId shard, PeerId peer)
	{
		spread.places[shard].erase(peer);
		spread.counts[peer]--;
		totals_[peer]--;
	}

	auto load_in(Spread &spread)
	{
		return [this, &spread](PeerId peer) { return std::pair(spread.counts[peer], totals_[peer]); };
	}

	bool can_take(const Spread &spread, ShardId shard, PeerId peer, Scope scope = Scope::kPlacement) const
	{
		return !full_.contains(peer) && !spread.places.at(shard).contains(peer) &&
			   (scope == Scope::kAnyPeer || is_home(state_, spread.collection->shards.at(shard), peer));
	}

	bool add_replica(Spread &spread, ShardId shard, Scope scope = Scope::kPlacement)
	{
		Peers free = takers_;
		std::erase_if(free, [&](PeerId peer) { return !can_take(spread, shard, peer, scope); });
		const auto rank = [&](PeerId peer) {
			return std::pair(zone_mates(state_, spread.places[shard], peer), load_in(spread)(peer));
		};
		if (!free.empty())
			put(spread, shard, std::ranges::min(free, {}, rank));
		return !free.empty();
	}

	/* From the fullest and the emptiest peer inwards, because zones can forbid a pair. */
	template <class Load, class Move> bool try_pairs(Load load, Move try_move)
	{
		std::vector<PeerId> peers(takers_.begin(), takers_.end());
		std::ranges::stable_sort(peers, {}, load);
		for (size_t from = peers.size(); from-- > 0;)
			for (size_t to = 0; to < from; to++)
				if (try_move(peers[from], peers[to]))
					return true;
		return false;
	}

	bool even_out_once(Spread &spread)
	{
		return try_pairs(load_in(spread), [&](PeerId from, PeerId to) {
			return spread.counts[from] > spread.counts[to] + 1 && move(spread, from, to);
		});
	}

	/* A replica that is only planned there costs nothing to send elsewhere. */
	bool move(Spread &spread, PeerId from, PeerId to)
	{
		if (spread.counts[from] <= spread.counts[to])
			return false;
		std::optional<ShardId> chosen;
		for (const auto &shard : spread.places) {
			if (!shard.second.contains(from) || !can_take(spread, shard.first, to) ||
				added_zone_pairs(state_, shard.second, from, to) > 0)
				continue;
			chosen = shard.first;
			if (!spread.collection->shards.at(shard.first).replicas.contains(from))
				break;
		}
		if (!chosen)
			return false;
		take(spread, *chosen, from);
		put(spread, *chosen, to);
		return true;
	}

	static void add_moves(const CollectionMetadata &collection, ShardId id, const Peers &wanted,
						  model::PlannedMoves *out)
	{
		const model::ShardPlacement &shard = collection.shards.at(id);
		std::vector<PeerId> sources;
		for (const auto &replica : shard.replicas)
			if (!wanted.contains(replica.first))
				sources.push_back(replica.first);
		size_t next = 0;
		for (const PeerId target : wanted) {
			if (shard.replicas.contains(target))
				continue;
			const bool is_copy = next == sources.size();
			out->push_back({collection.name, id, is_copy ? shard.leader : sources[next++], target, is_copy});
		}
	}

	const model::ClusterState &state_;
	const Peers takers_, full_; /* a full taker can only give */
	std::vector<Spread> spreads_;
	std::map<PeerId, size_t> totals_;
};

void refuse_while_shards_move(const model::ClusterState &state)
{
	refuse_second_rebalance(state);
	for (const auto &named : state.collections)
		for (const auto &shard : named.second->shards)
			if (!shard.second.transfers.empty() || !shard.second.leaving.empty())
				throw model::bad_request(fmt::format(
					"Shard {} of collection {} is being transferred. Wait for that first", shard.first, named.first));
}

/* Null if none runs. */
model::Rebalance *running_rebalance(model::ClusterState *state)
{
	std::optional<model::Rebalance> &last = state->rebalance;
	return last && last->status == RebalanceStatus::kRunning ? &*last : nullptr;
}

std::string title_of(const PlannedMove &move)
{
	return fmt::format("the {} of shard {} of collection `{}` from peer {} to peer {}",
					   move.keeps_source ? "copy" : "move", move.shard, move.collection, move.from, move.to);
}

void begin_move(model::ClusterState *state, const PlannedMove &move, model::TransferMethod method)
{
	require_peer(*state, move.to);
	edit_collection(state, *state->collections.at(move.collection), [&](CollectionMetadata *collection) {
		const PeerId from = move.keeps_source ? collection->shards.at(move.shard).leader : move.from;
		start_transfer(collection, move.shard, move.to, {from, method, move.keeps_source});
	});
}

/* Throws why the rebalance cannot go on. A copy that has failed leaves a dead replica, which recovers by itself. */
std::string advance_move(model::ClusterState *state, model::Rebalance *rebalance, model::TransferMethod method)
{
	const PlannedMove &move = rebalance->moves->at(rebalance->done);
	const model::ShardPlacement *shard = placement_for(*state, move);
	if (shard && (!shard->transfers.empty() || !shard->leaving.empty()))
		return "";
	const bool has_target =
		shard && shard->replicas.contains(move.to) && shard->has(shard->leader, model::ReplicaState::kActive);
	const bool has_source = shard && (move.keeps_source || shard->replicas.contains(move.from));
	const bool has_begun = std::exchange(rebalance->has_begun, false);
	if (has_begun && shard && (!has_target || (has_source && !move.keeps_source)))
		throw model::bad_request("it was aborted, or a peer has failed");
	if (!has_begun && has_source && !has_target) {
		begin_move(state, move, method);
		rebalance->has_begun = true;
		return fmt::format("{} begins ({} of {})", title_of(move), rebalance->done + 1, rebalance->moves->size());
	}
	rebalance->done++;
	return title_of(move) + (has_begun ? " is done" : " is no longer needed");
}

} /* namespace */

const model::ShardPlacement *placement_for(const model::ClusterState &state, const PlannedMove &move)
{
	const auto collection = state.collections.find(move.collection);
	if (collection == state.collections.end())
		return nullptr;
	const auto shard = collection->second->shards.find(move.shard);
	return shard == collection->second->shards.end() ? nullptr : &shard->second;
}

model::PlannedMoves plan_rebalance(const model::ClusterState &state, const model::RebalanceRequest &request,
								   const UnfitPeers &unfit)
{
	refuse_while_shards_move(state);
	for (const PeerId peer : request.drain)
		require_peer(state, peer);
	Peers takers;
	for (const auto &peer : state.peers)
		if (peer.second.takes_shards() && !request.drain.contains(peer.first) &&
			!unfit.unreachable.contains(peer.first))
			takers.insert(peer.first);
	if (takers.empty())
		throw model::bad_request("No running peer is left that can take a shard");
	RebalancePlanner planner(state, std::move(takers), unfit.full);
	for (const PeerId peer : request.drain)
		planner.drain(peer);
	planner.bring_home();
	if (request.restore_replicas)
		planner.restore_replicas();
	planner.separate_zones();
	planner.even_out();
	return planner.moves();
}

void refuse_second_rebalance(const model::ClusterState &state)
{
	if (state.rebalance && state.rebalance->status == RebalanceStatus::kRunning)
		throw model::bad_request("A rebalance is already running. DELETE /cluster/rebalance stops it");
}

std::string advance_rebalance(model::ClusterState *state, model::TransferMethod method)
{
	model::Rebalance *rebalance = running_rebalance(state);
	if (!rebalance)
		return "";
	if (rebalance->done >= rebalance->moves->size()) {
		rebalance->status = RebalanceStatus::kDone;
		return "all moves are done";
	}
	try {
		return advance_move(state, rebalance, method);
	} catch (const model::Error &error) {
		rebalance->status = RebalanceStatus::kFailed;
		rebalance->error = title_of(rebalance->moves->at(rebalance->done)) + " has failed: " + model::bare_text(error);
		return rebalance->error;
	}
}

bool stop_rebalance(model::ClusterState *state)
{
	model::Rebalance *rebalance = running_rebalance(state);
	if (!rebalance)
		return false;
	rebalance->status = RebalanceStatus::kStopped;
	if (!std::exchange(rebalance->has_begun, false))
		return true;
	const PlannedMove &move = rebalance->moves->at(rebalance->done);
	const model::ShardPlacement *shard = placement_for(*state, move);
	if (shard && shard->transfers.contains(move.to) && !shard->has(move.to, model::ReplicaState::kActive))
		edit_collection(state, *state->collections.at(move.collection),
						[&](CollectionMetadata *collection) { collection->shards.at(move.shard).drop(move.to); });
	return true;
}

} /* namespace vecext::collection */
