/*
 * machine.cpp: see machine.h.
 */
#include "shard/replica/machine.h"

namespace vecext::replica {

using model::ReplicaState;

namespace {

/* A new leader gets this long to settle. Eager candidates would raise the epoch for ever. */
constexpr std::chrono::seconds kYoungEpoch{2};
constexpr std::chrono::seconds kTakeoverWish{3};
constexpr std::chrono::milliseconds kProposalPause{100}, kPleaPause{500};
constexpr unsigned kMostDoublings = 5; /* of the pause after repairs that failed */
constexpr std::chrono::minutes kBusyAfterUpdate{5};
/* No update has asked for an early failover, so it must not leave a shard with a single copy. */
constexpr uint32_t kFewestAfterEarlyFailover = 2;

ReplicaState state_in(const model::ShardPlacement &placement, PeerId peer)
{
	const auto found = placement.replicas.find(peer);
	return found == placement.replicas.end() ? ReplicaState::kInitializing : found->second;
}

} /* namespace */

/* ---- events ---- */

void Machine::see(const model::ShardPlacement &placement, uint32_t write_consistency_factor)
{
	if (placement.epoch != known_.placement.epoch && !known_.placement.replicas.empty()) {
		leader_.reset();
		leader_failures_ = {};
		resigns_ = false;
		next_takeover_ = known_.now + kYoungEpoch;
	}
	const ReplicaState before = state_in(known_.placement, known_.self), state = state_in(placement, known_.self);
	if (state == ReplicaState::kActive)
		failed_repairs_ = 0;
	else if (state == ReplicaState::kDead && (before == ReplicaState::kRecovery || before == ReplicaState::kPartial))
		next_plea_ = known_.now + kPleaPause * (1 << std::min(failed_repairs_++, kMostDoublings));
	known_.placement = placement;
	known_.write_consistency_factor = write_consistency_factor;

	if (placement.leader != known_.self || state != ReplicaState::kActive || placement.epoch < newest_epoch_ ||
		placement.epoch == spent_epoch_) {
		leader_.reset();
		return;
	}
	if (!leader_)
		leader_ = std::make_unique<Leader>(known_);
	leader_->see_placement();
}

void Machine::hear_of(Epoch epoch)
{
	newest_epoch_ = std::max(newest_epoch_, epoch);
	if (newest_epoch_ > known_.placement.epoch)
		leader_.reset();
}

void Machine::stored(Status status, std::optional<Change> change)
{
	hear_of(status.promised);
	/* As when an external PostgreSQL fails over. In the same epoch, numbers would be given twice. */
	if (leader_ && status.history.last() < known_.own.history.last()) {
		leader_.reset();
		spent_epoch_ = known_.placement.epoch;
		takeover_ = {spent_epoch_, Time::max(), "its database has lost commits"};
	}
	if (is_certain_ && status.history.last() != known_.own.history.last())
		busy_until_ = known_.now + kBusyAfterUpdate;
	known_.own = std::move(status);
	is_certain_ = true;
	if (leader_ && change && change->body)
		leader_->committed(*std::move(change));
}

void Machine::answered(const Call &call, const Reply &reply)
{
	hear_of(reply.status.promised);
	if (!call.request.is_for_acceptor()) {
		is_pleading_ = false;
		leader_failures_ = {};
	} else if (call.peer == known_.self) {
		has_own_call_ = false;
		own_token_ = reply.token;
		own_failures_ = {};
	} else if (leader_) {
		leader_->answered(call, reply);
	}
}

void Machine::failed(const Call &call, const Failure &failure)
{
	if (!call.request.is_for_acceptor()) {
		is_pleading_ = false;
		if (call.peer == known_.placement.leader && failure.is_unreachable())
			leader_failures_.add(failure, known_.now);
		else
			leader_failures_ = {};
	} else if (call.peer == known_.self) {
		has_own_call_ = false;
		own_failures_.add(failure, known_.now);
		resign();
	} else if (leader_) {
		leader_->failed(call, failure);
	}
}

void Machine::proposed(bool is_committed)
{
	if (is_committed && proposed_epoch_ > proposed_from_.epoch)
		known_.begun_epoch = proposed_epoch_;
	if (!is_committed && leader_ && leader_->needs_own_epoch() && known_.placement == proposed_from_)
		resign(); /* another member may have consensus */
	is_proposing_ = false;
	next_proposal_ = known_.now + kProposalPause;
}

void Machine::asked_to_recover(PeerId peer)
{
	if (leader_)
		leader_->asked_to_recover(peer);
}

void Machine::asked_to_take_over(Epoch epoch, const std::string &reason)
{
	if (epoch >= known_.placement.epoch && epoch != spent_epoch_)
		takeover_ = {epoch, known_.now + kTakeoverWish, reason};
}

void Machine::resign()
{
	resigns_ = leader_ != nullptr;
}

/* ---- actions ---- */

Actions Machine::advance()
{
	Actions actions;
	known_.wake_at = Time::max();
	const std::optional<PeerId> lost = std::exchange(given_up_, std::nullopt);
	if (prepare_storage(&actions.calls) && is_in_sync()) {
		if (leader_)
			leader_->advance(&actions.calls);
		if (!is_proposing_ && (known_.placement != proposed_from_ || known_.is_due(next_proposal_)))
			actions.proposal = leader_ ? leader_->proposal() : takeover();
		if (lost && !is_proposing_ && !actions.proposal)
			actions.proposal = early_failover(*lost);
	}
	if (actions.proposal) {
		is_proposing_ = true;
		proposed_from_ = known_.placement;
		proposed_epoch_ = actions.proposal->to.epoch;
	}
	if (is_pleading_ || !known_.is_due(next_plea_))
		return actions;
	if (std::optional<Call> plea = next_plea()) {
		is_pleading_ = true;
		next_plea_ = known_.now + kPleaPause;
		actions.calls.push_back(*std::move(plea));
	}
	return actions;
}

/* Loads the own status. A leader also promises its own epoch, which fences the last leader, and
 * applies what a member has more. Returns whether all that is done. */
bool Machine::prepare_storage(std::vector<Call> *calls)
{
	if (has_own_call_ || !known_.is_due(own_failures_.next_try(known_.clients > 0)))
		return false;
	std::optional<Patch> patch = leader_ ? leader_->take_fetched() : std::nullopt;
	if (is_certain_ && !patch && (!leader_ || known_.own.promised == known_.placement.epoch))
		return true;
	Call call = known_.new_call(known_.self, patch ? Request::kRepair : Request::kPromise);
	if (!leader_)
		call.request.epoch = 0;
	call.request.patch = std::move(patch).value_or(Patch{});
	call.request.token = own_token_;
	calls->push_back(std::move(call));
	has_own_call_ = true;
	return false;
}

std::optional<Proposal> Machine::takeover()
{
	const model::ShardPlacement &placement = known_.placement;
	if (takeover_.epoch != placement.epoch || newest_epoch_ > placement.epoch || known_.now > takeover_.until ||
		!known_.is_due(next_takeover_))
		return std::nullopt;
	Proposal change{placement, placement, takeover_.reason};
	change.to.leader = known_.self;
	change.to.epoch++;
	return change;
}

/* The leader evicts a follower. The first candidate evicts a leader, and takes over in the same change. */
std::optional<Proposal> Machine::early_failover(PeerId lost) const
{
	const model::ShardPlacement &placement = known_.placement;
	const std::vector<PeerId> followers = candidates();
	if (known_.now > busy_until_ || known_.is_listener || lost == known_.self || !known_.is_active(lost) ||
		newest_epoch_ > placement.epoch || !placement.transfers.empty() || !placement.leaving.empty() ||
		followers.size() < std::max(kFewestAfterEarlyFailover, known_.write_consistency_factor))
		return std::nullopt;
	if (lost == placement.leader ? followers.front() != known_.self : role() != Role::kLeading)
		return std::nullopt;
	Proposal change{placement, placement, "many shards have lost peer " + std::to_string(lost)};
	change.to.set_aside(lost, ReplicaState::kDead);
	change.to.leader = known_.self;
	return change;
}

std::optional<Call> Machine::next_plea()
{
	if (leader_) {
		has_reported_start_ = true;
		if (const std::optional<PeerId> peer = leader_->better_leader())
			return known_.new_call(*peer, Request::kTakeOver);
		const bool gives_way = std::exchange(resigns_, false) || !is_in_sync() || known_.is_listener;
		return gives_way ? plea_for_takeover() : std::nullopt;
	}
	const ReplicaState state = state_in(known_.placement, known_.self);
	const ReplicaState goal = known_.is_listener ? ReplicaState::kListener : ReplicaState::kActive;
	if (!is_certain_)
		return std::nullopt;
	/* An idle leader would not notice that this storage has lost commits. */
	const bool has_started = !std::exchange(has_reported_start_, true);
	const bool needs_leader = has_started || known_.placement.is_rewritten(known_.self);
	if (state == ReplicaState::kInitializing || (state == goal && !needs_leader))
		return std::nullopt;
	const bool has_leader = known_.is_active(known_.placement.leader);
	if (has_started && state == goal && !has_leader)
		return std::nullopt;
	if (!has_leader || leader_failures_.is_conclusive())
		if (std::optional<Call> plea = plea_for_takeover())
			return plea;
	return has_leader ? std::optional(known_.new_call(known_.placement.leader, Request::kRecover)) : std::nullopt;
}

/* The candidate makes the proposal: a peer whose disk is full cannot take part in consensus. */
std::optional<Call> Machine::plea_for_takeover()
{
	const std::vector<PeerId> peers = candidates();
	if (peers.empty())
		return std::nullopt;
	return known_.new_call(peers[takeover_pleas_++ % peers.size()], Request::kTakeOver);
}

std::vector<PeerId> Machine::candidates() const
{
	std::vector<PeerId> peers;
	for (const auto &replica : known_.placement.replicas)
		if (replica.second == ReplicaState::kActive && replica.first != known_.placement.leader)
			peers.insert(peers.begin(), replica.first);
	return peers;
}

/* ---- for clients ---- */

Role Machine::role() const
{
	if (!is_in_sync())
		return Role::kOutOfSync;
	if (!leader_)
		return Role::kFollowing;
	return leader_->has_settled() ? Role::kLeading : Role::kSettling;
}

Ticket Machine::ticket_for_read(Epoch epoch)
{
	return {epoch, known_.last_operation(), leader_ ? leader_->begin_round() : 0};
}

bool Machine::is_acknowledged(const Ticket &ticket) const
{
	return leads(ticket.epoch) && leader_->acknowledged() >= ticket.operation && leader_->is_confirmed(ticket.round);
}

std::optional<std::string> Machine::missing_replica(Time since) const
{
	return leader_ ? leader_->obstacle(since) : std::nullopt;
}

std::optional<std::string> Machine::obstacle_to_growth() const
{
	return leader_ ? leader_->obstacle_to_growth() : std::nullopt;
}

std::optional<Failure> Machine::storage_failure(Time since) const
{
	return own_failures_.has_failed_since(since) ? std::optional(own_failures_.last()) : std::nullopt;
}

} /* namespace vecext::replica */
