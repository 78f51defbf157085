/*
 * driver.h: one local replica at work. It connects a replica::Machine to the storage, the other
 * peers, consensus and the threads of clients.
 *
 * All calls may come from any thread. Locks: `turn_`, then the storage's own or `mutex_`, then that of `queue_`. None
 * is held while a thread waits for another peer.
 */
#pragma once

#include "shard/commit_queue.h"
#include "shard/replica/acceptor.h"
#include "shard/replica/machine.h"
#include "replication/courier.h"
#include "replication/database_watch.h"
#include "replication/options.h"
#include "replication/proposals.h"
#include "replication/read_ahead.h"
#include "replication/transfer_meter.h"
#include "shard/replica_storage.h"

namespace vecext::replication {

/* What all drivers share. */
struct Services {
	peer::Network &network;
	Scheduler &scheduler;
	Proposals &proposals;
	const DatabaseWatch &database;
	const Options &options;
};

class Driver : public std::enable_shared_from_this<Driver> {
public:
	Driver(const Services &services, shard::ShardAddress address, model::Stamp table,
		   std::shared_ptr<shard::ReplicaStorage> storage);

	model::Stamp table() const { return table_; }

	/* These never wait. After close(), clients get `why` and no more work begins. */
	void see(const model::ShardPlacement &placement, uint32_t write_consistency_factor);
	void close(const model::Error &why);
	void retire(const model::ShardPlacement &placement); /* which lacks this table; clients get NotLeader */
	void resign();
	void give_up(model::PeerId peer);
	bool is_readable() const { return is_in_sync_ && (is_alone_ || is_healthy()); }
	std::map<model::PeerId, TransferMeter> transfers(); /* that this replica feeds */

	/* A request of another replica. Throws the storage's errors. */
	replica::Reply serve(const replica::Request &request, model::PeerId caller);

	/* As in shard::LocalReplicas; driver_clients.cpp. */
	shard::UpdateOutcome update(const shard::LeaderCall &call, const shard::UpdateRequest &request);
	void read_confirmed(const shard::LeaderCall &call, const std::function<void()> &read);
	void replace_rows(const shard::LeaderCall &call, const std::function<void(uint64_t)> &replace);

private:
	class Client;
	using Clock = std::chrono::steady_clock;

	/* Reports an event to the machine, and starts what follows from it. */
	template <class Event> void tell(const Event &event)
	{
		const std::lock_guard lock(mutex_);
		machine_.set_time(Clock::now());
		event();
		advance();
	}

	/* With mutex_ held. */
	void advance();
	void start(replica::Call call);
	void set_timer(replica::Time time);
	void log_changes(const model::ShardPlacement &before, const model::ShardPlacement &after) const;

	bool is_healthy() const { return !is_broken_ && !services_.database.is_down(); }
	void carry_out(replica::Call call, replica::Time since);
	std::optional<replica::Failure> prepare(replica::Call *call);
	void shed_deleted_points(model::PeerId leader);
	Outcome outcome_of(replica::Call *call, replica::Time since);
	replica::Reply accept(const replica::Request &request);

	bool waits_for_indexes(const replica::Request &request);
	replica::Standing standing_after(const replica::Request &request, const replica::Status &status);

	using Statement = std::function<std::vector<shard::Executed>()>;
	using Turn = std::unique_lock<std::timed_mutex>;
	using Member = shard::CommitQueue::Member;
	bool write_next(Client &client, Member &own);
	Turn take_turn(Client &client);
	bool accepts(const shard::SenderMark &mark);
	shard::Leadership leadership(replica::Epoch epoch);
	void write_alone(Client &client, Turn turn, Member &own);
	void write_group(Client &client, Turn turn, shard::CommitQueue::Group group);
	std::vector<shard::Executed> execute(Client &client, const Statement &statement);

	const Services services_;
	const shard::ShardAddress address_;
	const std::string title_; /* "shard 0 of collection `c`" */
	const model::PeerId self_;
	const model::Stamp table_;
	const std::shared_ptr<shard::ReplicaStorage> storage_;

	shard::CommitQueue queue_; /* of the updates that wait for turn_ */
	std::timed_mutex turn_;    /* for a call of the storage and its report to the machine */
	replica::Acceptor acceptor_;
	ReadAhead read_ahead_{*storage_};
	bool has_begun_indexing_ = false; /* under turn_ */

	std::mutex mutex_;
	std::condition_variable changed_;
	std::map<uint64_t, uint64_t> marks_; /* the highest SenderMark of each sender */
	replica::Machine machine_;
	replica::Proposal last_proposal_;
	replica::Time timer_ = replica::Time::max();
	uint64_t updates_begun_ = 0, updates_ended_ = 0;
	uint64_t updates_before_routing_ = 0; /* that had begun when the routing last changed */
	std::map<model::PeerId, TransferMeter> meters_;
	std::exception_ptr closing_error_;

	std::atomic<bool> is_closed_ = false, is_in_sync_ = false, is_alone_ = false;
	/* Its last write for a leader failed. With a full disk it cannot learn of its eviction. */
	std::atomic<bool> is_broken_ = false;
};

} /* namespace vecext::replication */
