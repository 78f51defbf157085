/*
 * seats.cpp: see seats.h.
 */
#include "consensus/seats.h"

#include <algorithm>

namespace vecext::consensus {

using model::PeerId;
using model::Seat;

Seat seat_of(const model::ClusterState &state, PeerId peer)
{
	const auto found = state.peers.find(peer);
	return found == state.peers.end() ? Seat::kVoter : found->second.seat;
}

PeerSet members_with(const model::ClusterState &state, Seat seat)
{
	PeerSet members = full_members(state);
	std::erase_if(members, [&](PeerId peer) { return seat_of(state, peer) != seat; });
	return members;
}

/* A newcomer takes etcd's members from its address book. So it can join as a voter only if all peers vote. */
void choose_first_seat(model::ClusterState *state, PeerId newcomer)
{
	const auto votes = [](const auto &peer) { return peer.second.seat == Seat::kVoter; };
	const auto is_older = [](const auto &peer) { return peer.second.level < model::kLevelGrowth; };
	const size_t seats = std::ranges::any_of(state->peers, is_older) ? kMaxOlderPeers : kMaxVoters;
	if (state->peers.size() <= seats && std::ranges::all_of(state->peers, votes))
		return;
	model::require_level(state, model::kLevelGrowth, "A cluster of more than " + std::to_string(seats) + " peers");
	state->peers.at(newcomer).seat = Seat::kNone;
}

std::optional<SeatChange> next_seat_change(const model::ClusterState &state, const Attendance &attendance)
{
	const PeerSet voters = members_with(state, Seat::kVoter);
	PeerSet spare = members_with(state, Seat::kNone);
	if (state.level < model::kLevelGrowth || voters.size() + spare.size() < state.peers.size())
		return std::nullopt;
	const auto is_ready = [&](PeerId peer) { return attendance.ready.contains(peer); };
	const auto voters_in_zone = [&](PeerId peer) {
		return std::ranges::count(voters, state.peers.at(peer).zone,
								  [&](PeerId voter) { return state.peers.at(voter).zone; });
	};
	std::erase_if(spare, [&](PeerId peer) { return !is_ready(peer); });
	const bool has_surplus = voters.size() > kMaxVoters;
	if (spare.empty() && !has_surplus)
		return std::nullopt;
	const PeerId heir = spare.empty() ? 0 : std::ranges::min(spare, {}, voters_in_zone);
	if (voters.size() < kMaxVoters)
		return SeatChange{heir, Seat::kLearner};

	for (const PeerId voter : voters)
		if (attendance.away.contains(voter))
			return SeatChange{voter, Seat::kRetiring};
	const PeerId crowded = std::ranges::max(
		voters, {}, [&](PeerId peer) { return std::pair(peer != attendance.leader, voters_in_zone(peer)); });
	if (std::ranges::all_of(voters, is_ready) && (has_surplus || voters_in_zone(crowded) > voters_in_zone(heir) + 1))
		return SeatChange{crowded, Seat::kRetiring};
	return std::nullopt;
}

} /* namespace vecext::consensus */
