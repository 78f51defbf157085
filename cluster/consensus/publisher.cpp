/*
 * publisher.cpp: see publisher.h.
 */
#include "consensus/publisher.h"

#include "consensus/peer_changes.h"

namespace vecext::consensus {

void Publisher::expect_cluster(const std::string &id)
{
	const std::lock_guard lock(mutex_);
	cluster_ = id;
}

void Publisher::restore(const StatePtr &state)
{
	check_cluster(*state);
	update_book(*state);
	publish(state);
}

void Publisher::take(const StatePtr &state, const Snapshot &before, const Entries &changes)
{
	check_cluster(*state);
	update_book(*state);
	if (!is_full_member(*state, network_.options().peer_id))
		return;
	saved_.save(before, changes, state->revision);
	publish(state);
}

StatePtr Publisher::state() const
{
	const std::lock_guard lock(mutex_);
	return state_;
}

void Publisher::watch(std::function<void(const StatePtr &)> listener)
{
	const std::lock_guard listening(listening_);
	listener_ = std::move(listener);
	if (const StatePtr present = state(); listener_ && present->revision > 0)
		listener_(present);
}

void Publisher::check_cluster(const model::ClusterState &state) const
{
	const std::lock_guard lock(mutex_);
	if (state.id != cluster_)
		throw std::runtime_error("the consensus data has the state of cluster `" + state.id +
								 "`, but this peer belongs to " + cluster_);
}

void Publisher::update_book(const model::ClusterState &state)
{
	std::vector<peer::Address> news;
	for (peer::Address &address : network_.addresses()) {
		if (!address.removed && is_retired(state, address)) {
			address.removed = true;
			news.push_back(std::move(address));
		}
	}
	for (const auto &[id, metadata] : state.peers)
		news.push_back({id, parse_member(metadata.member).member, metadata.boot, metadata.uri});
	network_.require_level(state.level);
	network_.learn(news);
}

void Publisher::publish(const StatePtr &state)
{
	const std::lock_guard listening(listening_);
	{
		const std::lock_guard lock(mutex_);
		state_ = state;
	}
	if (listener_)
		listener_(state);
}

} /* namespace vecext::consensus */
