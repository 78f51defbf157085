/*
 * leader_duties.h: what the peer does whose etcd member leads. It makes etcd's members match the
 * peers of the state, and compacts the history.
 *
 * Each step follows from the state and the member list alone, so a new leader carries on where
 * the old one died. A step is also safe on a peer that only believes that it leads.
 */
#pragma once

#include "consensus/context.h"

namespace vecext::consensus {

/* A learner that has not caught up by then is removed. */
inline constexpr std::chrono::seconds kLongestJoin{60};

/* Makes another running peer the leader, if there is one. Throws rpc::Failure. */
void hand_over_leadership(Context &context, Clock::duration time);

/* For one thread. */
class LeaderDuties {
public:
	explicit LeaderDuties(Context &context) : context_(context) {}

	/* Returns whether more is to be done soon. Throws model::Error or rpc::Failure. */
	bool step(const EtcdStatus &status);

private:
	void advance_join(model::PeerId id, const model::PeerMetadata &peer, const Member *member);
	void advance_removal(model::PeerId id, const model::PeerMetadata &peer, const Member *member);
	void change_peer(model::PeerId id, const model::PeerMetadata &seen, const Store::Edit &edit);
	void compact(const EtcdStatus &status);

	struct Learner {
		std::string name{};
		Time first_seen{}, last_answer{};
	};

	Context &context_;
	uint64_t term_ = 0;
	uint64_t settled_commit_ = 0; /* Raft's index when nothing was left to do */
	Learner learner_;
	model::Revision compacted_ = 0;
	Time next_compaction_{};
};

} /* namespace vecext::consensus */
