/*
 * leader_duties.h: what the peer does whose etcd member leads. It makes etcd's members match the
 * seats of the state, gives out free seats, and compacts the history.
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
	void advance_seat(model::PeerId id, const model::PeerMetadata &peer, const Member *member);
	enum class Progress : uint8_t { kWaiting, kAnswers, kHopeless };
	Progress watch_learner(model::PeerId id, const model::PeerMetadata &peer, const Member *member);
	void review_seats();
	void change_peer(model::PeerId id, const model::PeerMetadata &seen, const Store::Edit &edit);
	void compact(const EtcdStatus &status);

	struct Learner {
		Time first_seen = Clock::now(), last_answer = first_seen;
	};

	Context &context_;
	uint64_t term_ = 0;
	uint64_t settled_commit_ = 0;               /* Raft's index when nothing was left to do */
	std::map<std::string, Learner> learners_;   /* by the member's name */
	std::map<model::PeerId, Time> passed_over_; /* failed learners, and until when */
	Time next_review_{};
	model::Revision compacted_ = 0;
	Time next_compaction_{};
};

} /* namespace vecext::consensus */
