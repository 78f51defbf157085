/*
 * activator.cpp: see activator.h.
 */
#include "maintenance/activator.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "maintenance.pb.h"
#include "peer/messages.h"
#include "peer/network.h"

namespace vecext::maintenance {

namespace {

constexpr char kActivateMethod[] = "Peers/Activate";
constexpr size_t kMostLoneActivations = 3;
constexpr std::chrono::milliseconds kReportPoll{125}, kReportRetry{1000};
constexpr std::chrono::milliseconds kWaitPerReport{125}, kWaitForReports{2000}, kWaitForLeader{5000};
constexpr std::chrono::seconds kReportTimeout{10};

/* Unset if the state lacks the collection, or is older than the report. */
std::optional<std::set<model::PeerId>> initializing_peers(const model::ClusterState &state,
														  const collection::ActivateReplicas &change)
{
	const auto found = state.collections.find(change.name);
	if (found == state.collections.end() || found->second->number != change.number ||
		found->second->sharding.last_stamp < change.last_stamp)
		return std::nullopt;
	std::set<model::PeerId> peers;
	for (const auto &shard : found->second->shards)
		for (const auto &replica : shard.second.replicas)
			if (replica.second == model::ReplicaState::kInitializing)
				peers.insert(replica.first);
	return peers;
}

} /* namespace */

Activator::Activator(consensus::Store &store, peer::Network &network) : store_(store), network_(network)
{
	task_.start({"activator", kReportRetry, logging::Failures::kExpected}, [this] { step(); });
	network.serve(kActivateMethod, peer::Pool::kQuick, [this](std::string_view bytes, const peer::Caller &caller) {
		const auto report = peer::parse<pb::Activation>(bytes);
		add({caller.peer, report.name(), report.collection(), report.last_stamp()});
		return std::string();
	});
}

void Activator::add(const collection::ActivateReplicas &change)
{
	const std::lock_guard lock(mutex_);
	arrivals_.push_back(change);
	task_.wake();
}

void Activator::step()
{
	take_arrivals();
	for (auto entry = open_.begin(); entry != open_.end() && !task_.stopping();)
		entry = advance(&entry->second) ? open_.erase(entry) : std::next(entry);
	task_.set_next_pause(open_.empty() ? scheduling::PeriodicTask::kUntilWoken : kReportPoll);
}

void Activator::take_arrivals()
{
	const std::lock_guard lock(mutex_);
	for (const collection::ActivateReplicas &change : std::exchange(arrivals_, {})) {
		Reports &reports = open_[change.number];
		const auto earlier = reports.by_peer.find(change.peer);
		if (reports.is_handed_over && earlier != reports.by_peer.end() &&
			earlier->second.last_stamp < change.last_stamp)
			reports = {}; /* the leader has not heard of the newer tables */
		reports.by_peer[change.peer] = change;
	}
}

/* Returns whether these reports are dealt with. */
bool Activator::advance(Reports *reports)
{
	const model::PeerId self = network_.options().peer_id;
	const Clock::duration age = Clock::now() - reports->since;
	auto &changes = reports->by_peer;
	if (age > kWaitForLeader) /* the others see to their own by now, and may have lost those tables since */
		std::erase_if(changes, [&](const auto &entry) { return entry.first != self; });
	if (changes.empty())
		return true;
	const collection::ActivateReplicas &first = changes.begin()->second;
	const bool is_own = changes.size() == 1 && first.peer == self;
	const auto known = initializing_peers(*store_.state(), first);
	if (is_own && known && !known->contains(self))
		return true;
	if (known && age < kWaitForLeader && (!is_own || reports->is_handed_over || known->size() > kMostLoneActivations)) {
		const model::PeerId leader = store_.status().leader.value_or(self);
		if (is_own && leader != self && !reports->is_handed_over)
			reports->is_handed_over = hand_over(leader, first);
		const auto is_due = [&](model::PeerId peer) { return !changes.contains(peer) && !network_.is_silent(peer); };
		const auto patience = std::min(kWaitPerReport * std::ssize(*known), kWaitForReports);
		if (reports->is_handed_over || (leader == self && age < patience && std::ranges::any_of(*known, is_due)))
			return false;
	}
	const auto edit = [&](model::ClusterState *state) {
		for (const auto &entry : changes)
			collection::apply_change(entry.second, {}, state);
	};
	store_.change(edit, kReportTimeout);
	return true;
}

/* Version 0.2.0 lacks the method. */
bool Activator::hand_over(model::PeerId leader, const collection::ActivateReplicas &change)
{
	pb::Activation report;
	report.set_name(change.name);
	report.set_collection(change.number);
	report.set_last_stamp(change.last_stamp);
	try {
		network_.call(leader, kActivateMethod, report.SerializeAsString(), Clock::now() + kWaitForReports);
		return true;
	} catch (const model::Error &error) {
		spdlog::debug("peer {} does not activate the replicas of collection {}: {}", leader, change.name, error.what());
		return false;
	}
}

} /* namespace vecext::maintenance */
