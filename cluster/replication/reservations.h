/*
 * reservations.h: keeps other writers away from the points of a COMMIT, at the shards that this peer leads.
 *
 * Reservations and updates stand in one line.
 *   1. A reservation excludes other commits' reservations and updates of its points. Updates do not exclude each other.
 *   2. An update by a filter may change any point.
 *   3. Nobody passes an earlier request that excludes it, except a commit that already holds points of the shard.
 *   4. A reservation whose lease is over is lost as soon as it is in somebody's way.
 *
 * Nothing is stored, so a new leader knows no reservation. Guarded writes therefore still compare their versions.
 * All calls may come from any thread.
 */
#pragma once

#include <condition_variable>
#include <list>
#include <mutex>

#include "shard/local_replicas.h"

namespace vecext::replication {

class Reservations {
public:
	explicit Reservations(std::chrono::milliseconds lease = std::chrono::seconds(10)) : lease_(lease) {}

	/* The update may run while the result lives. Null at the deadline. This object outlives the result. */
	[[nodiscard]] std::shared_ptr<void> admit(const shard::ShardAddress &shard, const model::UpdateOperation &operation,
											  model::Deadline deadline);

	/* Adds to the commit's points. False at the deadline. */
	[[nodiscard]] bool take(const shard::ShardAddress &shard, const shard::Reservation &wanted,
							model::Deadline deadline);

	/* Begins a new lease. False unless the commit still holds all that it has taken. */
	[[nodiscard]] bool renew(const shard::ShardAddress &shard, uint64_t commit);

	void release(const shard::ShardAddress &shard, uint64_t commit);

private:
	using Clock = std::chrono::steady_clock;
	using ShardName = std::pair<uint64_t, model::ShardId>;

	struct Entry {
		enum Kind : uint8_t { kUpdate, kUpdateByFilter, kReservation, kSerialReservation };
		enum State : uint8_t { kWaiting, kGranted, kLost };

		ShardName shard;
		uint64_t commit = 0; /* 0 for an update without reservations */
		Kind kind = kUpdate;
		std::vector<model::PointId> ids; /* ascending */
		State state = kWaiting;
		Clock::time_point expiry = Clock::time_point::max();

		bool is_reservation() const { return kind >= kReservation; }
		bool was_taken_by(const ShardName &name, uint64_t number) const;
		bool excludes(const Entry &other) const;
	};
	using Line = std::list<Entry>;

	/* With mutex_ held. */
	std::optional<Line::iterator> enter(std::unique_lock<std::mutex> &lock, Entry entry, model::Deadline deadline);
	bool clear_way(const Entry &own);

	const std::chrono::milliseconds lease_;
	std::mutex mutex_;
	std::condition_variable has_moved_;
	Line line_;
};

} /* namespace vecext::replication */
