/*
 * local_replicas.h: this peer's replicas, as the requests of clients see them.
 * replication/replication.h implements it.
 *
 * All calls may come from any thread. The caller holds no lock, connection or seat, since update()
 * and read_confirmed() wait for other peers.
 */
#pragma once

#include <array>
#include <functional>

#include "model/error.h"
#include "model/update.h"
#include "postgres/connection.h"
#include "shard/shard_schema.h"
#include "shard/update_outcome.h"

namespace vecext::shard {

struct ShardAddress {
	uint64_t collection = 0; /* its number */
	std::string name;        /* of the collection */
	model::ShardId shard = 0;
};

/* Random. A request that is repeated within kRepeatWindow is applied once. */
using RequestId = std::array<uint8_t, 16>;
inline constexpr std::chrono::seconds kRepeatWindow{60};

struct UpdateRequest {
	RequestId id;
	const Columns &known; /* that the operation was prepared for */
	const model::UpdateOperation &operation;
};

/* A sender counts the updates of a shard that it has left with an attempt unanswered. A leader that has seen a count
 * refuses lower ones. So such an attempt cannot take effect after the sender's next update. */
struct SenderMark {
	uint64_t sender = 0; /* random for each process; 0 from this one, and from versions before 0.5.0 */
	uint64_t abandoned = 0;
};

struct LeaderCall {
	uint64_t epoch = 0;     /* that the caller knows; a replica that is behind waits a moment for it */
	bool take_over = false; /* the caller cannot reach that epoch's leader */
	model::Deadline deadline;
	model::Stamp routing = 0; /* of the placement that the request was routed by */
	bool is_pinned = false;   /* a later epoch will not do */
	SenderMark mark{};
};

/* What a COMMIT from SQL asks of a leader. replication/reservations.h has the rules. */
struct Reservation {
	enum Kind : uint8_t { kTake, kRenew, kRelease };

	Kind kind = kTake;
	uint64_t commit = 0;
	std::vector<model::PointId> ids{};
	bool is_serial = false; /* it also excludes all others that are serial */
};

/* The replica does not lead, or no longer. Read the placement again, and repeat the request. */
class NotLeader : public model::Error {
public:
	NotLeader(const std::string &why, bool has_begun) : Error(model::ErrorKind::kUnavailable, why), began(has_begun) {}

	bool began; /* the update may have been applied */
};

/* The shards have changed since the request was routed, and it was not carried out, or only some parts of
 * an update by filter. Route it again when the collection has a newer state. */
class Rerouted : public model::Error {
public:
	explicit Rerouted(const std::string &why) : Error(model::ErrorKind::kUnavailable, why) {}
};

class LocalReplicas {
public:
	virtual ~LocalReplicas() = default;

	/* The newest that this peer knows, which can be ahead of its tables. Null if the shard or its
	 * collection is deleted. A removed peer keeps the last one that it saw. Never waits. */
	virtual std::shared_ptr<const model::ShardPlacement> placement(const ShardAddress &shard) const = 0;

	/* Whether this peer has the replica, knows it as in sync, and is not repairing it. Never waits. */
	virtual bool is_readable(const ShardAddress &shard) const = 0;

	/* Returns when every in-sync replica has committed the update. The outcome has no number if the
	 * update did not begin before the deadline. Throws NotLeader and Rerouted; all other errors are final. */
	virtual UpdateOutcome update(const ShardAddress &shard, const LeaderCall &call, const UpdateRequest &request) = 0;

	/* After a kTake, every in-sync replica has the last updates of the points. False if the deadline came first, or if
	 * the reservation to renew is lost. Throws as update() does. */
	virtual bool reserve(const ShardAddress &shard, const LeaderCall &call, const Reservation &reservation) = 0;

	/* A linearizable read. Calls `read`, which reads the local table. Returns when every in-sync
	 * replica has all that it saw, and has confirmed that this one leads. Throws as update() does. */
	virtual void read_confirmed(const ShardAddress &shard, const LeaderCall &call,
								const std::function<void()> &read) = 0;

	/* Calls `replace` in the turn of an update. It commits an operation of that epoch which the journal
	 * does not have, so the other replicas get full copies. Does not wait for them. Throws as update(). */
	virtual void replace_rows(const ShardAddress &shard, const LeaderCall &call,
							  const std::function<void(uint64_t epoch)> &replace) = 0;
};

} /* namespace vecext::shard */
