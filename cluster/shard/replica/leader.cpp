/*
 * leader.cpp: see leader.h.
 */
#include "shard/replica/leader.h"

namespace vecext::replica {

using model::ReplicaState;

namespace {

constexpr std::chrono::seconds kTimeToTakeOver{3}, kLookAtBuild{1};

/* An initializing replica activates itself, so it must not miss an acknowledged update either. */
bool is_member_state(ReplicaState state)
{
	return state == ReplicaState::kActive || state == ReplicaState::kInitializing;
}

} /* namespace */

bool Leader::Follower::is_member() const
{
	return is_member_state(state);
}

/* ---- events ---- */

void Leader::see_placement()
{
	const auto &replicas = known_.placement.replicas;
	std::erase_if(followers_, [&](const auto &entry) { return !replicas.contains(entry.first); });
	for (const auto &replica : replicas) {
		if (replica.first == known_.self)
			continue;
		Follower &follower = followers_[replica.first];
		const model::Stamp table = known_.placement.table_of(replica.first);
		if ((replica.second == ReplicaState::kDead && follower.state != ReplicaState::kDead) || table != follower.table)
			follower = {};
		follower.table = table;
		follower.state = replica.second;
	}
}

Leader::Follower *Leader::end_call(const Call &call)
{
	const auto found = followers_.find(call.peer);
	if (found == followers_.end() || found->second.call != call.id)
		return nullptr;
	found->second.call = 0;
	return &found->second;
}

void Leader::answered(const Call &call, const Reply &reply)
{
	Follower *follower = end_call(call);
	if (!follower)
		return;
	const Request::Kind kind = call.request.kind;
	follower->status = reply.status;
	follower->token = reply.token;
	follower->over_quota = reply.over_quota;
	follower->standing = reply.standing;
	follower->has_answered = true;
	follower->gets_full_copy = needs_full_copy(reply.status);
	follower->confirmed_round = follower->round_at_call;
	follower->is_close = has(*follower, follower->operation_at_call);
	/* A replica that cannot write can still repeat its promise. */
	if (kind != Request::kPromise || follower->is_close || follower->failures.last().is_unreachable()) {
		follower->failures = {};
		follower->is_lost = false;
	}
	if (kind == Request::kRepair)
		follower->pace.note_step(reply.status);
	/* If another request had come between, the patch would have been ignored. */
	if (call.patch_for && call.patch_for->rewrite_from && reply.token == call.request.token + 1) {
		const std::string &next = call.request.patch.rewrite_next;
		follower->rewrite_from = next.empty() ? std::nullopt : std::optional(next);
	}
	if (kind == Request::kFetch && is_ahead(*follower)) {
		if (reply.patch.completes)
			fetched_ = reply.patch;
		else
			follower->next_fetch = known_.now + kTimeToTakeOver;
	}
}

void Leader::failed(const Call &call, const Failure &failure)
{
	Follower *follower = end_call(call);
	if (!follower)
		return;
	if (follower->state == ReplicaState::kDead) {
		*follower = {}; /* it asks again */
		follower->table = call.request.table;
		return;
	}
	follower->pace = {};
	follower->failures.add(failure, known_.now);
	/* A member that nobody waits for stays, so that a restart in a quiet time changes nothing. */
	const bool is_missed = known_.clients > 0 || (has_settled_ && acknowledged_ < known_.last_operation());
	follower->is_lost =
		follower->failures.is_conclusive() && (is_missed || !follower->is_member() || failure.kind == Failure::kTooFar);
}

void Leader::asked_to_recover(PeerId peer)
{
	const auto found = followers_.find(peer);
	if (found == followers_.end())
		return;
	Follower &follower = found->second;
	follower.has_asked = true;
	/* The target of a transfer was busy until it had its table. */
	if (follower.state == ReplicaState::kRecovery && !follower.has_answered &&
		follower.failures.last().kind == Failure::kBusy)
		follower.failures = {};
}

/* ---- where the followers are ---- */

/* Whether it is whole, and has this leader's history up to the operation or further. */
bool Leader::has(const Follower &follower, uint64_t operation) const
{
	if (!follower.status || !follower.status->is_whole())
		return false;
	const Position last = follower.status->history.last();
	/* A patch can carry an operation of this epoch before its commit is reported here. */
	const bool is_ours =
		known_.own.history.at(last.operation) == last || (has_settled_ && last.epoch == known_.placement.epoch);
	return is_ours && last.operation >= operation;
}

bool Leader::is_ahead(const Follower &follower) const
{
	return !has_settled_ && follower.state == ReplicaState::kActive && follower.status && follower.status->is_whole() &&
		   follower.status->history.last() > known_.own.history.last();
}

bool Leader::needs_full_copy(const Status &status) const
{
	return status.is_copying || !common_position(known_.own.history, status.history);
}

std::optional<PeerId> Leader::better_leader() const
{
	for (const auto &entry : followers_)
		if (entry.second.next_fetch > known_.now && is_ahead(entry.second))
			return entry.first;
	return std::nullopt;
}

bool Leader::is_confirmed(uint64_t round) const
{
	return std::ranges::all_of(followers_, [&](const auto &entry) {
		return !entry.second.is_awaited() || entry.second.confirmed_round >= round;
	});
}

bool Leader::takes_updates() const
{
	const auto holds_updates = [](const auto &entry) {
		const Follower &follower = entry.second;
		if (follower.is_awaited())
			return follower.is_lost;
		return follower.standing != Standing::kListening && follower.pace.holds_updates();
	};
	return has_settled_ && !outbox_.is_full() && !has_too_few_members() &&
		   std::ranges::none_of(followers_, holds_updates);
}

uint64_t Leader::journal_needed_after() const
{
	uint64_t operation = acknowledged_;
	for (const auto &entry : followers_)
		if (!entry.second.is_member() && !entry.second.is_lost && !has(entry.second, acknowledged_))
			operation = std::min(operation, entry.second.needs_journal_after);
	return operation;
}

/* Rule W9. An earlier process may have led this epoch, and the storage may have lost its last commits since.
 * Settling finds those that a member has, but not those of any other replica. */
bool Leader::needs_own_epoch() const
{
	return !has_settled_ && known_.begun_epoch != known_.placement.epoch &&
		   std::ranges::any_of(followers_, [](const auto &entry) { return !entry.second.is_awaited(); });
}

void Leader::acknowledge()
{
	if (needs_own_epoch())
		return;
	uint64_t everywhere = known_.last_operation();
	for (const auto &entry : followers_) {
		const Follower &follower = entry.second;
		if (!follower.is_awaited())
			continue;
		if (!follower.status || !has(follower, has_settled_ ? acknowledged_ : known_.last_operation()))
			return;
		everywhere = std::min(everywhere, follower.status->history.last().operation);
	}
	has_settled_ = true;
	acknowledged_ = everywhere;
	outbox_.drop_through(acknowledged_);
}

/* ---- calls ---- */

void Leader::advance(std::vector<Call> *calls)
{
	acknowledge();
	for (auto &entry : followers_) {
		Follower &follower = entry.second;
		if (follower.call != 0 || !known_.is_due(follower.failures.next_try(known_.clients > 0)))
			continue;
		if (std::optional<Call> call = next_call(entry.first, follower)) {
			follower.call = call->id;
			follower.has_asked = false;
			follower.next_look = known_.now + kLookAtBuild;
			follower.round_at_call = round_;
			follower.operation_at_call = known_.last_operation();
			calls->push_back(*std::move(call));
		}
	}
}

std::optional<Call> Leader::next_call(PeerId peer, Follower &follower)
{
	if (follower.state == ReplicaState::kDead && (!follower.has_asked || follower.status))
		return std::nullopt;
	/* On an older disk the placement is old too. That replica may be a member by now, and a repair would rewind it. */
	if (!follower.is_awaited() && needs_own_epoch())
		return std::nullopt;
	if (!follower.status)
		return known_.new_call(peer, Request::kPromise);
	const Status &status = *follower.status;
	if (is_ahead(follower)) {
		if (!known_.is_due(follower.next_fetch))
			return std::nullopt;
		Call call = known_.new_call(peer, Request::kFetch);
		call.request.history = known_.own.history;
		return call;
	}
	if (has_settled_ && follower.rewrite_from && known_.placement.is_rewritten(peer) &&
		known_.placement.transfers.at(peer).from == known_.self) {
		Status target = status;
		target.rewrite_from = follower.rewrite_from;
		return repair_call(peer, follower, std::move(target));
	}
	std::vector<Change> changes;
	/* A filled table takes no rows while it gets its indexes. The journal keeps what it misses. */
	const bool is_building = follower.standing == Standing::kIndexing && !follower.is_awaited() && has(follower, 1);
	if (is_building)
		follower.needs_journal_after = status.history.last().operation;
	if (!is_building && !has(follower, known_.last_operation())) {
		/* A quota refuses changes but not patches. A refusal by a member that must stay would block deletions too. */
		const bool needs_patch = follower.failures.last().kind == Failure::kBroken && !may_evict(follower);
		if (has(follower, 0) && !needs_patch)
			changes = outbox_.after(status.history.last().operation);
		if (changes.empty())
			return repair_call(peer, follower, status);
	} else if (follower.confirmed_round == round_ && follower.failures.empty() && !is_look_due(follower)) {
		return std::nullopt;
	}
	Call call = known_.new_call(peer, Request::kAppend);
	call.request.previous = status.history.last();
	call.request.changes = std::move(changes);
	call.request.acknowledged = acknowledged_;
	return call;
}

/* A target that dies while it builds its indexes stops asking. */
bool Leader::is_look_due(const Follower &follower)
{
	return follower.has_asked || (follower.standing == Standing::kIndexing && known_.is_due(follower.next_look));
}

/* An awaited replica may lead at any moment, so it must never be left half repaired. */
std::optional<Call> Leader::repair_call(PeerId peer, Follower &follower, Status status)
{
	if (follower.is_awaited() && needs_full_copy(status)) {
		follower.failures.add({Failure::kTooFar, "it needs a full copy"}, known_.now);
		follower.is_lost = true;
		return std::nullopt;
	}
	const History &history = known_.own.history;
	follower.needs_journal_after = common_position(history, status.history).value_or(history.last()).operation;
	Call call = known_.new_call(peer, Request::kRepair);
	call.request.token = follower.token;
	call.patch_for = std::move(status);
	call.must_complete = follower.is_awaited();
	if (!call.must_complete)
		follower.status.reset();
	return call;
}

/* ---- the in-sync set ---- */

size_t Leader::members() const
{
	return std::ranges::count_if(known_.placement.replicas,
								 [](const auto &entry) { return is_member_state(entry.second); });
}

size_t Leader::fewest_members() const
{
	const model::ShardPlacement &placement = known_.placement;
	const size_t replicas =
		std::ranges::count_if(placement.replicas, [&](const auto &replica) { return placement.lasts(replica.first); });
	return std::min<size_t>(known_.write_consistency_factor, replicas);
}

/* A member that is too far behind must leave in any case, since only then can it be repaired. */
bool Leader::may_evict(const Follower &follower) const
{
	return !follower.is_member() || members() > fewest_members() || follower.failures.last().kind == Failure::kTooFar;
}

std::optional<std::string> Leader::obstacle(Time since) const
{
	for (const auto &entry : followers_) {
		const Follower &follower = entry.second;
		if (follower.is_lost && follower.failures.has_failed_since(since) && !may_evict(follower))
			return need_for(entry.first, follower.failures.last().text);
	}
	return std::nullopt;
}

std::optional<std::string> Leader::obstacle_to_growth() const
{
	for (const auto &entry : followers_)
		if (!entry.second.over_quota.empty() && !may_evict(entry.second))
			return need_for(entry.first, entry.second.over_quota);
	return std::nullopt;
}

std::string Leader::need_for(PeerId peer, const std::string &problem) const
{
	return "write_consistency_factor " + std::to_string(known_.write_consistency_factor) +
		   " needs the replica on peer " + std::to_string(peer) + ": " + problem;
}

std::optional<Proposal> Leader::proposal() const
{
	for (const auto &entry : followers_)
		if (entry.second.is_lost && may_evict(entry.second))
			return change_of(entry.first, ReplicaState::kDead, entry.second.failures.last().text);
	if (needs_own_epoch()) {
		Proposal change{known_.placement, known_.placement, "it begins to lead while a replica is out of sync"};
		change.to.epoch++;
		return change;
	}
	if (std::optional<Proposal> change = end_of_rewrite())
		return change;
	/* A new repair may have to wait for those that run, so it must not stand in their way. */
	for (const bool is_dead : {false, true})
		for (const auto &entry : followers_)
			if ((entry.second.state == ReplicaState::kDead) == is_dead)
				if (std::optional<Proposal> change = promotion(entry.first, entry.second))
					return change;
	return std::nullopt;
}

/* A rewrite that cannot go on leaves both replicas as they are. */
std::optional<Proposal> Leader::end_of_rewrite() const
{
	for (const auto &transfer : known_.placement.transfers) {
		const PeerId peer = transfer.first;
		if (!known_.placement.is_rewritten(peer))
			continue;
		const Follower *target =
			transfer.second.from == known_.self && peer != known_.self ? &followers_.at(peer) : nullptr;
		if (target && !target->rewrite_from)
			return change_of(peer, ReplicaState::kActive, "it has all rows");
		if (target && !target->failures.is_conclusive())
			continue;
		Proposal change{known_.placement, known_.placement,
						"it is aborted: " + (target ? target->failures.last().text : "its source does not lead")};
		change.to.transfers.erase(peer);
		return change;
	}
	return std::nullopt;
}

/* Partial comes before Active so that a restarted leader knows whom to wait for, even if the
 * outcome of its last proposal is unknown. */
std::optional<Proposal> Leader::promotion(PeerId peer, const Follower &follower) const
{
	if (follower.state == ReplicaState::kDead && follower.status) {
		if (!needs_full_copy(*follower.status))
			return change_of(peer, ReplicaState::kRecovery, "it is back, and gets the rows that changed");
		Proposal change = change_of(peer, ReplicaState::kRecovery, "it is back, and gets a full copy");
		change.to.full_copies.insert(peer);
		return change;
	}
	if (follower.state == ReplicaState::kRecovery || follower.state == ReplicaState::kListener)
		return end_of_repair(peer, follower);
	if (follower.state == ReplicaState::kPartial &&
		has(follower, has_settled_ ? acknowledged_ : known_.last_operation()))
		return change_of(peer, ReplicaState::kActive, "it has every acknowledged update");
	if (follower.state == ReplicaState::kActive && follower.standing == Standing::kListening && has_settled_ &&
		may_evict(follower))
		return change_of(peer, ReplicaState::kListener, "its peer is a listener");
	return std::nullopt;
}

std::optional<Proposal> Leader::end_of_repair(PeerId peer, const Follower &follower) const
{
	const bool is_repaired = follower.state == ReplicaState::kRecovery;
	if (is_repaired && follower.gets_full_copy && !known_.placement.full_copies.contains(peer)) {
		Proposal change = change_of(peer, follower.state, "it gets a full copy");
		change.to.full_copies.insert(peer);
		return change;
	}
	if ((!follower.is_close && !has(follower, known_.last_operation())) || !follower.failures.empty())
		return std::nullopt;
	if (follower.standing == Standing::kReady)
		return change_of(peer, ReplicaState::kPartial, "it has nearly caught up");
	if (follower.standing == Standing::kListening && is_repaired)
		return change_of(peer, ReplicaState::kListener, "it has caught up, and its peer is a listener");
	return std::nullopt;
}

Proposal Leader::change_of(PeerId peer, ReplicaState state, std::string reason) const
{
	Proposal change{known_.placement, known_.placement, std::move(reason)};
	model::ShardPlacement &to = change.to;
	to.distrusted.erase(peer);
	if (state == ReplicaState::kDead && to.transfers.contains(peer))
		to.fail_transfer(peer);
	else if (state == ReplicaState::kDead || state == ReplicaState::kListener)
		to.set_aside(peer, state);
	else
		to.replicas[peer] = state;
	if (state == ReplicaState::kActive || state == ReplicaState::kListener) {
		to.full_copies.erase(peer);
		to.complete_transfer(peer);
	}
	return change;
}

} /* namespace vecext::replica */
