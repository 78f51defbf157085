/*
 * choice.h: the order in which a read asks the replicas of a shard.
 */
#pragma once

#include "shard/routing/replicas.h"

namespace vecext::shard {

/* Best first. The local replica leads, followed by the faster of two that are drawn by lot. A token
 * fixes the order instead, and every peer finds the same. Peers that seem to be down come last. */
std::vector<model::PeerId> ranked(const Replicas &replicas, std::vector<model::PeerId> peers,
								  std::string_view affinity);

/* Whether the peer has missed a greeting. */
bool seems_silent(const peer::Network &network, model::PeerId peer);

} /* namespace vecext::shard */
