/*
 * machine.h: the decisions of one replica of one shard. README.md has the rules W1 to W9.
 *
 * It has no thread, clock, network or disk. Its driver sets the time, reports events, calls
 * advance(), and carries out the actions. It is not thread-safe.
 */
#pragma once

#include "shard/replica/leader.h"

namespace vecext::replica {

enum class Role : uint8_t {
	kOutOfSync,
	kFollowing,
	kSettling, /* it is the leader, and is making the other replicas equal */
	kLeading,
};

/* What an answer to a client waits for. */
struct Ticket {
	Epoch epoch = 0;
	uint64_t operation = 0, round = 0;
};

class Machine {
public:
	explicit Machine(PeerId self) : known_{self} {}

	Machine(const Machine &) = delete;
	Machine &operator=(const Machine &) = delete;

	/* ---- events ---- */

	void set_time(Time now) { known_.now = now; }
	void become_listener() { known_.is_listener = true; }

	/* Placements may be skipped, but never go back, even across a restart. */
	void see(const model::ShardPlacement &placement, uint32_t write_consistency_factor);

	/* One of these two follows each update and each Acceptor::answer(), before the next begins.
	 * `change` is that of an update. */
	void stored(Status status, std::optional<Change> change = std::nullopt);
	void doubt_storage() { is_certain_ = false; }

	void answered(const Call &call, const Reply &reply);
	void failed(const Call &call, const Failure &failure);
	void proposed(bool is_committed); /* false also if the outcome is unknown; see() tells it */

	void asked_to_recover(PeerId peer);
	void asked_to_take_over(Epoch epoch, const std::string &reason);
	void resign(); /* asks a follower to take over */

	/* Many other shards have lost this peer. If this one was updated lately, it need not wait for its next update
	 * to do the same. The wish lapses unless the next advance() can propose it. */
	void give_up(PeerId peer) { given_up_ = peer; }

	/* Apart from that, members are evicted only when somebody waits for them. */
	void client_came() { known_.clients++; }
	void client_left() { known_.clients--; }

	/* Call it after events, and at wake_at(). */
	Actions advance();
	Time wake_at() const { return known_.wake_at; }

	/* ---- for clients ---- */

	const model::ShardPlacement &placement() const { return known_.placement; }
	Role role() const;
	bool leads(Epoch epoch) const { return leader_ && epoch == known_.placement.epoch; }
	bool is_in_sync() const { return known_.is_active(known_.self) && known_.own.is_whole(); }
	bool has_successor() const { return !candidates().empty(); }
	bool knows_storage() const { return is_certain_; }

	/* Ask while no other call of the storage can begin, and then commit in the placement's epoch. */
	bool takes_updates() const { return leader_ && is_certain_ && leader_->takes_updates(); }
	uint64_t journal_needed_after() const { return leader_ ? leader_->journal_needed_after() : 0; }

	/* For all that stored() has reported, when the update or read began while leading in `epoch`.
	 * A read also needs the word of each member that no other replica leads. */
	Ticket ticket_for_update(Epoch epoch) const { return {epoch, known_.last_operation()}; }
	Ticket ticket_for_read(Epoch epoch);
	bool is_acknowledged(const Ticket &ticket) const;

	/* Why a client that has waited since then should give up. */
	std::optional<std::string> missing_replica(Time since) const;
	std::optional<Failure> storage_failure(Time since) const;
	bool has_too_few_members() const { return leader_ && leader_->has_too_few_members(); }

	/* A member that must stay was over its quota at its last reply. A read's ticket gets new replies. */
	std::optional<std::string> obstacle_to_growth() const;

private:
	struct Takeover {
		Epoch epoch = 0; /* to be ended */
		Time until{};
		std::string reason{};
	};

	void hear_of(Epoch epoch);
	bool prepare_storage(std::vector<Call> *calls);
	std::optional<Call> next_plea();
	std::optional<Call> plea_for_takeover();
	std::vector<PeerId> candidates() const; /* the other members, highest id first */
	std::optional<Proposal> takeover();
	std::optional<Proposal> early_failover(PeerId lost) const;

	Knowledge known_;
	std::unique_ptr<Leader> leader_;
	Epoch newest_epoch_ = 0; /* that anybody has told of */
	Epoch spent_epoch_ = 0;  /* in which this leader's storage lost commits */

	bool is_certain_ = false; /* known_.own is what the disk has */
	bool has_own_call_ = false;
	uint64_t own_token_ = 0;
	FailureDetector own_failures_;

	bool is_proposing_ = false;
	Time next_proposal_ = Time::min();
	model::ShardPlacement proposed_from_;
	Epoch proposed_epoch_ = 0;
	Takeover takeover_;
	Time next_takeover_ = Time::min();
	std::optional<PeerId> given_up_;
	Time busy_until_ = Time::min(); /* another update is likely */

	/* A plea is a call of the kind kRecover or kTakeOver. */
	bool is_pleading_ = false, resigns_ = false;
	bool has_reported_start_ = false;
	Time next_plea_ = Time::min();
	size_t takeover_pleas_ = 0;
	unsigned failed_repairs_ = 0;
	FailureDetector leader_failures_;
};

} /* namespace vecext::replica */
