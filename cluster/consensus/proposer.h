/*
 * proposer.h: turns edits of the state into serializable transactions. README.md has the argument.
 *
 * A peer proposes one change at a time, in the order of the calls.
 */
#pragma once

#include <list>

#include "consensus/mirror.h"
#include "model/error.h"

namespace vecext::consensus {

/* The time that a change may take. */
struct Timeout {
	explicit Timeout(std::chrono::seconds time);

	std::chrono::seconds length;
	Time end;
};

/* "Waiting for consensus operation commit failed. " and `why`. */
model::Error commit_failed(const std::string &why);

class Proposer {
public:
	Proposer(model::PeerId self, const EtcdClient &etcd, const Mirror &mirror, Waits &waits);

	/* As Store::change(). */
	model::Revision change(const Store::Edit &edit, const Timeout &timeout);

	/* A state with every change that was committed before the call. Throws as change() does. */
	StatePtr fresh_state(const Timeout &timeout) const;

	/* Writes a new cluster's state into an empty etcd, in as many transactions as it needs. */
	void write_first_state(const model::ClusterState &state, const Timeout &timeout) const;

	/* The error for a wait that ended without its result. */
	model::Error expired(const Timeout &timeout) const;

private:
	class Turn;

	std::optional<model::Revision> try_change(const Store::Edit &edit, const Timeout &timeout);
	Snapshot catch_up(const Timeout &timeout) const;
	void await_other_peers(const Timeout &timeout);
	void enter_queue(const Timeout &timeout);
	void leave_queue();
	TransactionResult commit(const Transaction &transaction, const Timeout &timeout) const;
	void pad_log(const Entries &writes, const Timeout &timeout) const;
	template <class Call> auto repeat(const Timeout &timeout, Call call) const;

	const std::string last_key_, waiting_key_;
	const EtcdClient &etcd_;
	const Mirror &mirror_;
	Waits &waits_;

	std::mutex mutex_;
	std::list<const Turn *> turns_; /* of this peer's calls; the first owns the members below */
	bool queued_ = false;           /* waiting_key_ exists */
	model::Revision head_ = 0;      /* of the first key in the peers' queue, when we last looked */
	Time head_expires_;
};

} /* namespace vecext::consensus */
