/*
 * caretaker.h: decides when the cluster heals or balances itself. It only starts a rebalance, which the
 * controller carries out like a requested one.
 *
 * Every peer has one, which tells the others the sizes of its shards. That of Raft's leader acts, by its own
 * settings. A wrong suspicion costs a needless copy, but no data.
 */
#pragma once

#include "base/scheduling/periodic_task.h"
#include "collection/metadata/upkeep.h"
#include "consensus/store.h"

namespace vecext::collection {
class TableOfContent;
}

namespace vecext::peer {
class Network;
}

namespace vecext::maintenance {

class Caretaker {
public:
	/* The arguments outlive it; stop the store and the network before it ends. */
	Caretaker(collection::TableOfContent &toc, consensus::Store &store, peer::Network &network);

private:
	using Clock = std::chrono::steady_clock;

	void step();
	void note_end(const model::ClusterState &state);
	collection::Survey survey_silence(const model::ClusterState &state) const;
	void revise(const model::ClusterState &seen, collection::Survey survey);
	void plan(const model::ClusterState &seen, collection::Survey survey);
	bool add_sizes(const model::ClusterState &state, collection::Survey *survey);
	std::string own_sizes() const;
	void start(model::PlannedMoves moves, model::RebalanceCause cause);

	collection::TableOfContent &toc_;
	consensus::Store &store_;
	peer::Network &network_;
	const Clock::time_point started_ = Clock::now();

	/* Only the thread uses these. */
	Clock::time_point led_since_ = started_, paused_until_{}, next_plan_{}, next_measuring_{};
	std::shared_ptr<const model::PlannedMoves> ended_; /* of the last rebalance whose end is noted */
	unsigned failures_ = 0;                            /* of rebalances in a row */
	collection::Survey planned_for_;                   /* without sizes */
	model::PlannedMove measured_move_;                 /* that was running when revise() last asked for sizes */
	model::Revision planned_at_ = 0;                   /* the last change of a collection at that time */
	scheduling::PeriodicTask task_;
};

} /* namespace vecext::maintenance */
