/*
 * seats.h: which peers vote in etcd. All functions are pure.
 *
 *   none -> learner -> voter -> retiring -> none
 *
 * A learner that fails retires too. A seat becomes `none` only after etcd has removed its member, so only then
 * may the peer discard its log. One seat changes at a time.
 */
#pragma once

#include "consensus/peer_changes.h"

namespace vecext::consensus {

inline constexpr size_t kMaxVoters = 7;

model::Seat seat_of(const model::ClusterState &state, model::PeerId peer); /* an unknown peer may be a voter */
PeerSet members_with(const model::ClusterState &state, model::Seat seat);  /* of the full members */

/* For a peer that has just been entered. It may raise the cluster's level. */
void choose_first_seat(model::ClusterState *state, model::PeerId newcomer);

struct Attendance {
	model::PeerId leader = 0;
	PeerSet ready{}; /* they follow the cluster's state */
	PeerSet away{};  /* they have been silent for long */
};

struct SeatChange {
	model::PeerId peer = 0;
	model::Seat seat = model::Seat::kNone;
	bool operator==(const SeatChange &) const = default;
};

/* The next step towards seven running voters that are spread over the zones. A running voter retires only
 * while all voters are ready. */
std::optional<SeatChange> next_seat_change(const model::ClusterState &state, const Attendance &attendance);

} /* namespace vecext::consensus */
