/*
 * replicas.h: where the replicas of one shard are, and the means to reach them.
 *
 * The members never change. All calls may come from any thread.
 */
#pragma once

#include "shard/local_replicas.h"
#include "shard/routing/observations.h"
#include "shard/routing/read_options.h"
#include "shard/wire/shard_wire.h"

namespace vecext::peer {
class Network;
}

namespace vecext::shard {

class LocalShard;

using PlacementPtr = std::shared_ptr<const model::ShardPlacement>;
using Failures = std::map<model::PeerId, std::string>;

/* The collection's read_fan_out_factor and read_fan_out_delay_ms. Zero means none. */
struct FanOut {
	uint32_t factor = 0;
	std::chrono::milliseconds delay{0};
};

struct Replicas {
	ShardAddress address{};
	model::PeerId self = 0;
	std::shared_ptr<LocalShard> table{}; /* null if this node has no replica */
	PlacementPtr adopted{};              /* that the tables follow */

	/* The rest is unset on a single node. */
	std::shared_ptr<peer::Network> network{};
	std::shared_ptr<LocalReplicas> own{};
	FanOut fan_out{};
	std::shared_ptr<Observations> seen{};
	std::function<void()> before_wait{}; /* a thread is about to wait for a peer */

	PlacementPtr placement() const; /* the newest; never null */
	model::Stamp routing() const { return adopted->routing; }
	Target target(const ShardSchema &schema, const Asking &asking) const;
	bool fans_out(const ReadRequest &request, const ReadOptions &options) const;

	template <class Result> Result noted(Reply<Result> reply) const
	{
		seen->note_points(reply.points, Observations::Clock::now());
		return std::move(reply.result);
	}

	bool is_readable_here() const;

	/* Throws kUnavailable if the local replica is not in sync, or if PostgreSQL is down. Throws Rerouted if
	 * it is leaving, or knows a newer routing than the one that the request has followed. */
	ReadAnswer read_here(const ShardSchema &schema, const ReadRequest &request, model::Stamp routing, Patience patience,
						 model::Deadline deadline) const;

	/* As LocalReplicas::read_confirmed(). */
	ReadAnswer read_as_leader(const ShardSchema &schema, const ReadRequest &request, const LeaderCall &call) const;

	std::string name() const;                      /* "Shard 2 of collection `items`" */
	std::string name_on(model::PeerId peer) const; /* "shard 2 on peer 7" */

	/* Both begin with Qdrant's words. */
	model::Error read_failure(model::ErrorKind kind, const Failures &failures, size_t asked) const;
	model::Error too_few() const;
};

/* By ascending id. */
std::vector<model::PeerId> replicas_in(const model::ShardPlacement &placement, model::ReplicaState state);

/* Whether another replica might not have this error of a read. */
bool may_differ_elsewhere(const model::Error &error);

} /* namespace vecext::shard */
