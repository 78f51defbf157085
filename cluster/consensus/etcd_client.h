/*
 * etcd_client.h: calls to this peer's own etcd member, or to a voter's if it has none.
 *
 * Each call is sent once and throws rpc::Failure. Safe to use from many threads.
 *
 * All revisions here are etcd's plus a base. So they keep growing when --reinit starts a new etcd.
 */
#pragma once

#include <atomic>
#include <vector>

#include "consensus/entries.h"
#include "consensus/waits.h"
#include "peer/rpc/client.h"

namespace vecext::consensus {

struct Transaction {
	/* It is committed only if no key with the prefix `guard` was written after `since`. "": always. */
	std::string guard{};
	model::Revision since = 0;
	Entries writes{};
	std::string read_on_conflict{}; /* a key, or "" */
};

struct TransactionResult {
	bool committed = false;
	model::Revision revision = 0;
	Entry read{}; /* empty if the key is absent */
};

struct Member {
	uint64_t id = 0;
	std::string name{};
	bool is_learner = false, has_started = false;
};

struct EtcdStatus {
	uint64_t member = 0, leader = 0; /* ids of members; 0: none */
	uint64_t term = 0, commit = 0, used_bytes = 0;
	bool lacks_space = false; /* some member has raised that alarm, so all refuse writes */

	bool leads() const { return leader != 0 && leader == member; }
};

/* The changes of all keys, revision after revision. */
class Watch {
public:
	virtual ~Watch() = default;

	/* Waits for one or more whole revisions. Empty: the watch has ended or has missed a revision. */
	virtual Entries next() = 0;
	virtual model::Revision revision() const = 0;
	virtual void cancel() = 0; /* from any thread */
};

/* The way to another peer's etcd. */
class Detour {
public:
	virtual ~Detour() = default;

	virtual std::string call(const std::string &method, std::string request, Time deadline) const = 0;
	virtual std::shared_ptr<Watch> watch(model::Revision after) const = 0;
};

class EtcdClient {
public:
	struct KeyCount {
		uint64_t keys = 0;
		model::Revision revision = 0;
	};

	EtcdClient(const std::string &directory, const Waits &waits, const Detour &detour);

	/* Whether calls take the detour. */
	void set_remote(bool is_remote) { is_remote_ = is_remote; }
	bool is_remote() const { return is_remote_; }
	std::string call_own(const std::string &method, std::string request, Time deadline) const;

	void set_base(model::Revision base) { base_ = base; } /* before the first call */
	model::Revision base() const { return base_; }

	/* Linearizable, so it needs a majority. "" reads all keys. */
	Snapshot read(const std::string &prefix, Time deadline) const;
	TransactionResult commit(const Transaction &transaction, Time deadline) const;
	std::shared_ptr<Watch> watch(model::Revision after, Time deadline) const;
	void compact(model::Revision revision, Time deadline) const;
	void defragment(Time deadline) const; /* shrinks the own member's file, which answers nobody meanwhile */
	void disarm_space_alarms(Time deadline) const;

	/* The member answers these three alone. */
	KeyCount count_keys(Time deadline) const;
	EtcdStatus status(Time deadline) const;
	std::vector<Member> members(Time deadline) const;

	void add_learner(const std::string &name, Time deadline) const;
	void promote(uint64_t member, Time deadline) const; /* fails until the learner has caught up */
	void remove(uint64_t member, Time deadline) const;
	void move_leader(uint64_t member, Time deadline) const;

private:
	std::string call(const std::string &method, std::string request, Time deadline) const;

	rpc::Client client_;
	const Waits &waits_;
	const Detour &detour_;
	std::atomic<bool> is_remote_ = false;
	std::atomic<model::Revision> base_ = 0;
};

} /* namespace vecext::consensus */
