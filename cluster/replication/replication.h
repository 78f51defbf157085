/*
 * replication.h: all replicas of this peer. It keeps a Driver for each one that has its table,
 * and hands it the placements, the calls of other peers and the requests of clients.
 *
 * All calls may come from any thread.
 */
#pragma once

#include <shared_mutex>

#include "replication/database_watch.h"
#include "replication/proposals.h"
#include "replication/reservations.h"
#include "replication/transfer_meter.h"
#include "replication/update_holds.h"

namespace vecext::peer {
class Network;
}

namespace vecext::shard {
class ReplicaStorage;
}

namespace vecext::replication {

class Driver;

class Replication final : public shard::LocalReplicas {
public:
	/* Null while the shard has no table with that stamp here. It must not wait. */
	using OpenStorage =
		std::function<std::shared_ptr<shard::ReplicaStorage>(const shard::ShardAddress &, model::Stamp)>;

	/* The store and the network last until stop(). */
	Replication(consensus::Store &store, peer::Network &network, const Options &options);
	/* NOLINTNEXTLINE(bugprone-exception-escape): it counts the jobs that a driver posts to other threads */
	~Replication() override;

	/* Once, before see(). From then on it answers other peers. */
	void start(OpenStorage open_storage, DatabaseWatch::Probe probe);

	/* Neither waits for I/O. */
	void see(const consensus::StatePtr &state);
	void see_tables(const std::string &collection);

	/* For a database that has lost commits. While this is set, its replicas serve nobody and propose nothing. */
	void suspend(bool suspends) { proposals_.suspend(suspends); }
	bool is_suspended() const { return proposals_.is_suspended(); }

	/* Whether a replica here is out of sync, and another one could repair it. */
	bool is_recovering() const;

	/* By target. Empty unless this peer leads the shard. */
	std::map<model::PeerId, TransferMeter> transfers(const shard::ShardAddress &address) const;

	UpdateHolds &holds() { return holds_; }

	void end_calls(); /* fails the requests that wait, and all later ones */
	void stop();      /* also waits for its threads, and lets go of the storages */

	std::shared_ptr<const model::ShardPlacement> placement(const shard::ShardAddress &address) const override;
	bool is_readable(const shard::ShardAddress &address) const override;
	shard::UpdateOutcome update(const shard::ShardAddress &address, const shard::LeaderCall &call,
								const shard::UpdateRequest &request) override;
	bool reserve(const shard::ShardAddress &address, const shard::LeaderCall &call,
				 const shard::Reservation &reservation) override;
	void read_confirmed(const shard::ShardAddress &address, const shard::LeaderCall &call,
						const std::function<void()> &read) override;
	void replace_rows(const shard::ShardAddress &address, const shard::LeaderCall &call,
					  const std::function<void(uint64_t)> &replace) override;

private:
	using Drivers = std::map<std::pair<uint64_t, model::ShardId>, std::shared_ptr<Driver>>;

	consensus::StatePtr state() const;
	std::shared_ptr<Driver> find(const shard::ShardAddress &address) const;
	std::shared_ptr<Driver> get(const shard::ShardAddress &address) const; /* throws NotLeader or kUnavailable */
	void resign_all() const;
	void give_up_if_unreachable(model::PeerId peer);

	/* With changing_ held. */
	void count_evictions(const model::Placement &before, const model::Placement &now);
	void follow(const model::CollectionMetadata &collection);
	std::shared_ptr<Driver> open(const shard::ShardAddress &address, model::Stamp table);
	std::shared_ptr<Driver> take_out(uint64_t collection, model::ShardId shard);
	void close_missing(const model::CollectionMetadata &before, const model::CollectionMetadata *now);

	peer::Network &network_;
	const model::PeerId self_;
	const Options options_;
	Scheduler scheduler_;
	Proposals proposals_;
	DatabaseWatch database_;
	UpdateHolds holds_;
	Reservations reservations_;
	std::atomic<bool> has_replicated_ = false; /* until then nobody could stand in, so nothing is probed */

	std::mutex changing_;      /* keeps the placements of each driver in order */
	OpenStorage open_storage_; /* empty before start() and after end_calls() */
	/* Of each peer's replicas, since it was last probed or one of them came back. */
	std::map<model::PeerId, unsigned> evictions_;

	mutable std::shared_mutex mutex_; /* after changing_; writers of these two hold both */
	consensus::StatePtr state_;
	Drivers drivers_;
};

} /* namespace vecext::replication */
