/*
 * peer_changes.h: the rules of joining and leaving, as edits of a state. No I/O.
 *
 *   absent -> admitted -> joined -> leaving -> absent
 *
 * An absent peer can have replicas: after a --reinit, and when its return was given up.
 */
#pragma once

#include <set>

#include "consensus/succession.h"
#include "peer/address.h"

namespace vecext::consensus {

using PeerSet = std::set<model::PeerId>;

/* Every peer has a connection to every other. Below kLevelGrowth, all of them vote too. */
inline constexpr size_t kMaxPeers = 100, kMaxOlderPeers = 32;

struct Newcomer {
	model::PeerId id = 0;
	std::string uri{}, version{};
	uint32_t level = model::kHighestLevel;
	std::optional<Past> past{}; /* set if it returns with its tables */
	std::string zone{};
};

/* The peer and the number in a member's name; zeros for a name that is not ours. */
peer::Address parse_member(const std::string &name);

/* Whether this member once belonged to the cluster and never will again. Numbers are given once,
 * so even a stale state is right when it says yes. */
bool is_retired(const model::ClusterState &state, const peer::Address &member);

/* Joined and not leaving. */
bool is_full_member(const model::ClusterState &state, model::PeerId peer);
PeerSet full_members(const model::ClusterState &state);

/* Those that have replicas, but are not among the peers. */
PeerSet absent_peers(const model::ClusterState &state);

/* The peers that have the newcomer's id or URI. */
PeerSet predecessors(const model::ClusterState &state, const Newcomer &newcomer);

/* Makes it the only peer, and returns its member number. */
uint64_t admit_first(model::ClusterState *state, const Newcomer &newcomer);

/* Returns the newcomer's member number, or 0 if it has to wait for another join or a removal.
 * Begins the removal of its predecessors, but a returning peer just replaces its own member.
 * Throws model::Error if a predecessor has shards or is `running`, if the cluster is full, or if
 * the newcomer's level or past does not fit. */
uint64_t admit(model::ClusterState *state, const Newcomer &newcomer, const PeerSet &running);

/* Marks the peer as leaving. Throws kBadRequest if it has shards without `force`, or if the
 * `running` peers would be no majority of the voters that stay. */
void begin_removal(model::ClusterState *state, model::PeerId peer, bool force, const PeerSet &running);

/* Drops as many replicas of a leaving peer as fit a transaction, and the peer with the last one.
 * A peer that has not joined keeps its replicas, so that a failed return loses nothing. */
void continue_removal(model::ClusterState *state, model::PeerId peer);

/* The same for an absent peer. Returns whether replicas are left. Throws kBadRequest without `force`. */
bool remove_absent(model::ClusterState *state, model::PeerId peer, bool force);

} /* namespace vecext::consensus */
