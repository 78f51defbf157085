/*
 * leader.h: the part of a Machine that exists while it leads one epoch. It makes the other
 * replicas equal (W6), acknowledges operations (W3), evicts (W4), repairs and admits (W5).
 *
 * At most one call to each replica is under way. What is committed meanwhile goes with the next.
 */
#pragma once

#include <utility>

#include "shard/replica/failure_detector.h"
#include "shard/replica/knowledge.h"
#include "shard/replica/outbox.h"
#include "shard/replica/repair_pace.h"

namespace vecext::replica {

class Leader {
public:
	explicit Leader(Knowledge &known) : known_(known) {}

	/* The events of machine.h. */
	void see_placement();
	void committed(Change change) { outbox_.add(std::move(change)); }
	void answered(const Call &call, const Reply &reply);
	void failed(const Call &call, const Failure &failure);
	void asked_to_recover(PeerId peer);

	/* Only while the own status is certain, and has this epoch as its promise. */
	void advance(std::vector<Call> *calls);
	std::optional<Proposal> proposal() const;

	/* A member has more than this replica: a patch to apply, or if that would be too large, the member. */
	std::optional<Patch> take_fetched() { return std::exchange(fetched_, std::nullopt); }
	std::optional<PeerId> better_leader() const;

	bool has_settled() const { return has_settled_; }
	bool needs_own_epoch() const;
	bool takes_updates() const;
	uint64_t acknowledged() const { return acknowledged_; }
	uint64_t journal_needed_after() const;

	/* A round is confirmed when every awaited replica has answered a call that began after it. */
	uint64_t begin_round() { return ++round_; }
	bool is_confirmed(uint64_t round) const;

	std::optional<std::string> obstacle(Time since) const;
	std::optional<std::string> obstacle_to_growth() const;
	bool has_too_few_members() const { return members() < fewest_members(); }

private:
	struct Follower {
		model::ReplicaState state = model::ReplicaState::kDead;
		std::optional<Status> status; /* it has promised this epoch */
		uint64_t token = 0;
		uint64_t call = 0; /* under way; 0 for none */
		uint64_t round_at_call = 0, operation_at_call = 0;
		uint64_t confirmed_round = 0;
		FailureDetector failures;
		bool is_lost = false;          /* to be evicted */
		Time next_fetch = Time::min(); /* it is too far ahead for a patch, and should take over until then */
		bool has_asked = false;        /* for a repair or another look, since the last call */
		Time next_look = Time::min();
		bool has_answered = false;
		bool gets_full_copy = false; /* by its last reply */
		model::Stamp table = 0;
		Standing standing = Standing::kReady;
		bool is_close = false; /* its last reply had all that was committed before the call */
		uint64_t needs_journal_after = UINT64_MAX;
		RepairPace pace;
		std::string over_quota;                       /* from its last reply */
		std::optional<std::string> rewrite_from = ""; /* unset when a rewrite has sent all rows */

		bool is_member() const;
		bool is_awaited() const { return is_member() || state == model::ReplicaState::kPartial; }
	};

	Follower *end_call(const Call &call); /* null if the call no longer counts */
	bool has(const Follower &follower, uint64_t operation) const;
	bool is_ahead(const Follower &follower) const;
	bool needs_full_copy(const Status &status) const;
	void acknowledge();
	std::optional<Call> next_call(PeerId peer, Follower &follower);
	bool is_look_due(const Follower &follower);
	std::optional<Call> repair_call(PeerId peer, Follower &follower, Status status);

	size_t members() const;
	size_t fewest_members() const;
	bool may_evict(const Follower &follower) const;
	std::string need_for(PeerId peer, const std::string &problem) const;
	Proposal change_of(PeerId peer, model::ReplicaState state, std::string reason) const;
	std::optional<Proposal> end_of_rewrite() const;
	std::optional<Proposal> promotion(PeerId peer, const Follower &follower) const;
	std::optional<Proposal> end_of_repair(PeerId peer, const Follower &follower) const;

	Knowledge &known_;
	std::map<PeerId, Follower> followers_;
	Outbox outbox_;
	std::optional<Patch> fetched_;
	bool has_settled_ = false;
	uint64_t acknowledged_ = 0, round_ = 0;
};

} /* namespace vecext::replica */
