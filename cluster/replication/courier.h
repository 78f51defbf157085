/*
 * courier.h: carries a replica's calls to other peers, and tells a dead peer from a slow one.
 * Safe to use from many threads.
 */
#pragma once

#include <variant>

#include "peer/network.h"
#include "replication/codec.h"

namespace vecext::replication {

/* Requests for an Acceptor wait for PostgreSQL. Those for a Machine wait for nothing. */
inline constexpr char kAcceptorMethod[] = "Replicas/Accept", kMachineMethod[] = "Replicas/Ask";
/* Its request and reply are empty. It fails while the peer's PostgreSQL is down. */
inline constexpr char kHealthMethod[] = "Replicas/Health";

using Outcome = std::variant<replica::Reply, replica::Failure>;

/* What an error of a storage or of the network says about a replica. */
replica::Failure failure_from(const std::exception &error);

/* Asks the peer, unless it is silent already. A complaint counts as an answer. */
bool is_reachable(peer::Network &network, model::PeerId peer);

/* Waits as long as the peer and its PostgreSQL live, up to a minute, or more for a large request.
 * `since` is when the call was first wanted. */
Outcome deliver(peer::Network &network, model::PeerId peer, const AddressedRequest &request, replica::Time since,
				const std::atomic<bool> &cancelled);

} /* namespace vecext::replication */
