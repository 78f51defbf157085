/*
 * peer_changes.cpp: see peer_changes.h.
 */
#include "consensus/peer_changes.h"

#include <algorithm>
#include <sstream>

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
	if (has_shards(state, id))
		throw model::bad_request(taken +
								 ", which has shards. If its storage is lost, remove it with DELETE /cluster/peer/" +
								 number + "?force=true");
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

PeerSet predecessors(const model::ClusterState &state, const Newcomer &newcomer)
{
	const std::string address = peer::host_and_port(newcomer.uri);
	PeerSet all;
	for (const auto &[id, metadata] : state.peers)
		if (id == newcomer.id || peer::host_and_port(metadata.uri) == address)
			all.insert(id);
	return all;
}

uint64_t admit(model::ClusterState *state, const Newcomer &newcomer, const PeerSet &running)
{
	for (const model::PeerId id : predecessors(*state, newcomer)) {
		check_replaceable(*state, id, newcomer, running);
		state->peers[id].leaving = true;
	}
	/* etcd takes one learner at a time, and a learner starts only with the exact list of members. */
	if (full_members(*state).size() < state->peers.size())
		return 0;
	if (state->peers.size() >= kMaxPeers)
		throw model::unsupported("A cluster of more than " + std::to_string(kMaxPeers) + " peers");
	const uint64_t member = state->next_member++;
	state->peers[newcomer.id] = {newcomer.uri, 1, peer::member_name(newcomer.id, member), newcomer.version,
								 newcomer.level};
	return member;
}

void begin_removal(model::ClusterState *state, model::PeerId peer, bool force, const PeerSet &running)
{
	const auto found = state->peers.find(peer);
	if (found == state->peers.end() || found->second.leaving)
		return;
	const std::string cannot = "Cannot remove peer " + std::to_string(peer) + " as ";
	if (!force && has_shards(*state, peer))
		throw model::bad_request(cannot + "there are shards on it");
	PeerSet staying = full_members(*state);
	staying.erase(peer);
	if (staying.empty())
		throw model::bad_request(cannot + "it is the last peer of the cluster");
	PeerSet silent = staying;
	std::erase_if(silent, [&](model::PeerId id) { return running.contains(id); });
	if (2 * silent.size() >= staying.size())
		throw model::bad_request(cannot + "the others would have no majority: peer " + std::to_string(*silent.begin()) +
								 " does not answer or takes no part in consensus");
	found->second.leaving = true;
}

void continue_removal(model::ClusterState *state, model::PeerId peer)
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
				return;
			shard.drop(peer);
		}
	}
	state->peers.erase(peer);
}

} /* namespace vecext::consensus */
