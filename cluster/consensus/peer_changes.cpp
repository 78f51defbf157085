/*
 * peer_changes.cpp: see peer_changes.h.
 */
#include "consensus/peer_changes.h"

#include <algorithm>
#include <sstream>

#include "consensus/seats.h"
#include "model/error.h"

namespace vecext::consensus {

namespace {

constexpr size_t kReplicasInOneRemoval = 2000;

bool has_replica(const model::CollectionMetadata &collection, model::PeerId peer)
{
	return std::ranges::any_of(collection.shards,
							   [&](const auto &shard) { return shard.second.replicas.contains(peer); });
}

bool has_shards(const model::ClusterState &state, model::PeerId peer)
{
	return std::ranges::any_of(state.collections, [&](const auto &named) { return has_replica(*named.second, peer); });
}

void check_replaceable(const model::ClusterState &state, model::PeerId id, const Newcomer &newcomer,
					   const PeerSet &running)
{
	const model::PeerMetadata &old = state.peers.at(id);
	if (old.leaving || (id == newcomer.id && !old.joined))
		return;
	const std::string number = std::to_string(id);
	const std::string taken = id == newcomer.id ? "Peer id " + number + " belongs to the peer at " + old.uri
												: "URI " + newcomer.uri + " belongs to peer " + number;
	if (running.contains(id))
		throw model::bad_request(taken + ", which is running");
	if (has_shards(state, id) && !(newcomer.past && id == newcomer.id))
		throw model::bad_request(taken +
								 ", which has shards. If its storage is lost, remove it with DELETE /cluster/peer/" +
								 number + "?force=true");
}

void check_newcomer(const model::ClusterState &state, const Newcomer &newcomer)
{
	const std::string number = std::to_string(newcomer.id);
	if (newcomer.level < state.level)
		throw model::bad_request("The cluster uses protocol level " + std::to_string(state.level) + ", but version " +
								 newcomer.version + " has level " + std::to_string(newcomer.level));
	if (newcomer.past)
		check_continues(state, *newcomer.past);
	else if (!state.peers.contains(newcomer.id) && has_shards(state, newcomer.id))
		throw model::bad_request("Peer id " + number + " belongs to an absent peer, which has shards. If its storage " +
								 "is lost, remove it with DELETE /cluster/peer/" + number + "?force=true");
}

uint64_t enter(model::ClusterState *state, const Newcomer &newcomer)
{
	const uint64_t member = state->next_member++;
	state->peers[newcomer.id] = {newcomer.uri, 1, peer::member_name(newcomer.id, member), newcomer.version,
								 newcomer.level};
	state->peers[newcomer.id].zone = newcomer.zone;
	return member;
}

model::Error cannot_remove(model::PeerId peer, const std::string &reason)
{
	return model::bad_request("Cannot remove peer " + std::to_string(peer) + " as " + reason);
}

/* Returns whether replicas are left. */
bool drop_some_replicas(model::ClusterState *state, model::PeerId peer)
{
	size_t dropped = 0;
	for (auto &[name, collection] : state->collections) {
		if (!has_replica(*collection, peer))
			continue;
		const auto changed = std::make_shared<model::CollectionMetadata>(*collection);
		collection = changed;
		for (auto &[id, shard] : changed->shards) {
			if (!shard.replicas.contains(peer))
				continue;
			if (dropped++ == kReplicasInOneRemoval)
				return true;
			shard.drop(peer);
		}
	}
	return false;
}

} /* namespace */

peer::Address parse_member(const std::string &name)
{
	peer::Address address;
	char letter = 0, dash = 0;
	std::istringstream(name) >> letter >> address.peer >> dash >> address.member;
	return peer::member_name(address.peer, address.member) == name ? address : peer::Address{};
}

bool is_retired(const model::ClusterState &state, const peer::Address &member)
{
	const auto found = state.peers.find(member.peer);
	return member.member != 0 && member.member < state.next_member &&
		   (found == state.peers.end() || found->second.member != peer::member_name(member.peer, member.member));
}

bool is_full_member(const model::ClusterState &state, model::PeerId peer)
{
	const auto found = state.peers.find(peer);
	return found != state.peers.end() && found->second.joined && !found->second.leaving;
}

PeerSet full_members(const model::ClusterState &state)
{
	PeerSet all;
	for (const auto &[id, metadata] : state.peers)
		if (is_full_member(state, id))
			all.insert(id);
	return all;
}

PeerSet absent_peers(const model::ClusterState &state)
{
	PeerSet all;
	for (const auto &named : state.collections)
		for (const auto &shard : named.second->shards)
			for (const auto &replica : shard.second.replicas)
				if (!state.peers.contains(replica.first))
					all.insert(replica.first);
	return all;
}

PeerSet predecessors(const model::ClusterState &state, const Newcomer &newcomer)
{
	const std::string address = peer::host_and_port(newcomer.uri);
	PeerSet all;
	for (const auto &[id, metadata] : state.peers)
		if (id == newcomer.id || peer::host_and_port(metadata.uri) == address)
			all.insert(id);
	return all;
}

uint64_t admit_first(model::ClusterState *state, const Newcomer &newcomer)
{
	state->peers.clear();
	const uint64_t member = enter(state, newcomer);
	state->peers[newcomer.id].joined = true;
	return member;
}

uint64_t admit(model::ClusterState *state, const Newcomer &newcomer, const PeerSet &running)
{
	check_newcomer(*state, newcomer);
	size_t replaced = 0;
	for (const model::PeerId id : predecessors(*state, newcomer)) {
		check_replaceable(*state, id, newcomer, running);
		model::PeerMetadata &old = state->peers[id];
		if (newcomer.past && id == newcomer.id && old.joined && !old.leaving)
			replaced = 1;
		else
			old.leaving = true;
	}
	/* etcd takes one learner at a time, and a learner starts only with the exact list of members. */
	if (full_members(*state).size() < state->peers.size())
		return 0;
	if (state->peers.size() - replaced >= kMaxPeers)
		throw model::unsupported("A cluster of more than " + std::to_string(kMaxPeers) + " peers");
	const uint64_t member = enter(state, newcomer);
	choose_first_seat(state, newcomer.id);
	if (newcomer.past) {
		model::require_level(state, model::kLevelReinit, "--reinit");
		distrust_replicas(state, newcomer.id);
	}
	return member;
}

void begin_removal(model::ClusterState *state, model::PeerId peer, bool force, const PeerSet &running)
{
	const auto found = state->peers.find(peer);
	if (found == state->peers.end() || found->second.leaving)
		return;
	if (!force && has_shards(*state, peer))
		throw cannot_remove(peer, "there are shards on it");
	PeerSet staying = members_with(*state, model::Seat::kVoter);
	staying.erase(peer);
	if (staying.empty())
		throw cannot_remove(peer, full_members(*state).size() > 1 ? "no other peer votes yet"
																  : "it is the last peer of the cluster");
	PeerSet silent = staying;
	std::erase_if(silent, [&](model::PeerId id) { return running.contains(id); });
	if (2 * silent.size() >= staying.size())
		throw cannot_remove(peer, "the others would have no majority: peer " + std::to_string(*silent.begin()) +
									  " does not answer or takes no part in consensus");
	found->second.leaving = true;
}

void continue_removal(model::ClusterState *state, model::PeerId peer)
{
	if (!state->peers.at(peer).joined || !drop_some_replicas(state, peer))
		state->peers.erase(peer);
}

bool remove_absent(model::ClusterState *state, model::PeerId peer, bool force)
{
	if (state->peers.contains(peer) || !has_shards(*state, peer))
		return false;
	if (!force)
		throw cannot_remove(peer, "there are shards on it");
	return drop_some_replicas(state, peer);
}

} /* namespace vecext::consensus */
