/*
 * publisher.h: passes the mirror's states to the address book, the disk and the rest of the program,
 * in this order.
 *
 * The program sees only states in which this peer is a full member. A removed peer therefore
 * keeps the last state in which it had its shards, and drops no table.
 */
#pragma once

#include <mutex>

#include "consensus/saved_state.h"
#include "consensus/store.h"
#include "peer/network.h"

namespace vecext::consensus {

class Publisher {
public:
	Publisher(peer::Network &network, SavedState &saved) : network_(network), saved_(saved) {}

	/* take() throws for the state of any other cluster. */
	void expect_cluster(const std::string &id);

	/* Publishes the state that was saved. */
	void restore(const StatePtr &state);

	/* A Mirror::Sink. */
	void take(const StatePtr &state, const Snapshot &before, const Entries &changes);

	/* As in Store. The revision is 0 until a state is known. */
	StatePtr state() const;
	void watch(std::function<void(const StatePtr &)> listener);

private:
	void check_cluster(const model::ClusterState &state) const;
	void update_book(const model::ClusterState &state);
	void publish(const StatePtr &state);

	peer::Network &network_;
	SavedState &saved_;

	std::mutex listening_; /* taken before mutex_ */
	std::function<void(const StatePtr &)> listener_;
	mutable std::mutex mutex_;
	std::string cluster_;
	StatePtr state_ = std::make_shared<const model::ClusterState>();
};

} /* namespace vecext::consensus */
