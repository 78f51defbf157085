/*
 * choice.cpp: see choice.h.
 */
#include "shard/routing/choice.h"

#include <algorithm>
#include <random>

#include "peer/network.h"
#include "vecext/sip_hash.h"

namespace vecext::shard {

using model::PeerId;

namespace {

/* Rendezvous hashing: when a replica leaves, only its own tokens move. */
uint64_t affinity_weight(std::string_view token, PeerId peer)
{
	const std::string key = std::to_string(peer).append(":").append(token);
	return sip_hash(reinterpret_cast<const unsigned char *>(key.data()), key.size());
}

/* If all coordinators took the fastest of all replicas, they would overrun it together. */
void rank_by_speed(const Replicas &replicas, std::vector<PeerId> *peers)
{
	const auto now = Observations::Clock::now();
	std::minstd_rand dice(std::hash<double>()(static_cast<double>(now.time_since_epoch().count())));
	std::shuffle(peers->begin(), peers->end(), dice);
	const auto others = std::partition(peers->begin(), peers->end(), [&](PeerId id) { return id == replicas.self; });
	const auto failed =
		std::partition(others, peers->end(), [&](PeerId id) { return !replicas.seen->has_just_failed(id, now); });
	if (failed - others >= 2 && replicas.seen->cost(others[1], now) < replicas.seen->cost(others[0], now))
		std::swap(others[0], others[1]);
}

} /* namespace */

std::vector<PeerId> ranked(const Replicas &replicas, std::vector<PeerId> peers, std::string_view affinity)
{
	if (peers.size() < 2)
		return peers;
	if (affinity.empty())
		rank_by_speed(replicas, &peers);
	else
		std::ranges::sort(peers, {}, [affinity](PeerId id) { return affinity_weight(affinity, id); });
	std::stable_partition(peers.begin(), peers.end(), [&](PeerId id) { return !seems_silent(*replicas.network, id); });
	return peers;
}

bool seems_silent(const peer::Network &network, PeerId peer)
{
	return network.silence(peer) > 2 * network.options().ping_period;
}

} /* namespace vecext::shard */
