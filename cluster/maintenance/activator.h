/*
 * activator.h: tells the cluster that this peer has made the tables of its new replicas.
 *
 * Every change of the state costs work on every peer. So if many peers get replicas, they report to Raft's
 * leader, which commits their reports together. A peer whose report has no effect commits it itself.
 *
 * It has its own thread, since it waits for a majority and adoption must not.
 */
#pragma once

#include <mutex>

#include "base/scheduling/periodic_task.h"
#include "collection/metadata/metadata_change.h"
#include "consensus/store.h"

namespace vecext::peer {
class Network;
}

namespace vecext::maintenance {

class Activator {
public:
	/* Stop the store and the network before it ends. */
	Activator(consensus::Store &store, peer::Network &network);

	/* From any thread. Never waits. */
	void add(const collection::ActivateReplicas &change);

private:
	using Clock = std::chrono::steady_clock;

	/* Of one collection. */
	struct Reports {
		std::map<model::PeerId, collection::ActivateReplicas> by_peer;
		Clock::time_point since = Clock::now();
		bool is_handed_over = false;
	};

	void step();
	void take_arrivals();
	bool advance(Reports *reports);
	bool hand_over(model::PeerId leader, const collection::ActivateReplicas &change);

	consensus::Store &store_;
	peer::Network &network_;
	std::map<uint64_t, Reports> open_; /* by the collection's number; only the thread uses it */

	std::mutex mutex_;
	std::vector<collection::ActivateReplicas> arrivals_;
	scheduling::PeriodicTask task_;
};

} /* namespace vecext::maintenance */
