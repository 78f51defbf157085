/*
 * levels.cpp: see levels.h.
 */
#include "model/levels.h"

#include <algorithm>

#include "model/cluster_state.h"
#include "model/error.h"

namespace vecext::model {

void require_level(ClusterState *state, uint32_t level, const std::string &feature)
{
	for (const auto &entry : state->peers)
		if (const PeerMetadata &peer = entry.second; peer.level < level)
			throw bad_request(feature + " needs protocol level " + std::to_string(level) + " on all peers, but peer " +
							  std::to_string(entry.first) + " at " + peer.uri + " has level " +
							  std::to_string(peer.level) + " (version " + peer.version + "). Upgrade it first");
	state->level = std::max(state->level, level);
}

bool all_peers_speak(const ClusterState &state, uint32_t level)
{
	return std::ranges::all_of(state.peers, [&](const auto &peer) { return peer.second.level >= level; });
}

} /* namespace vecext::model */
