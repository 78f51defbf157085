/*
 * reserving.h: asks the leaders of a collection's shards to reserve the points of a COMMIT.
 * replication/reservations.h is their side.
 *
 * All commits take their shards in ascending order, so that they do not wait for each other in a circle.
 * The caller holds no lock or connection.
 */
#pragma once

#include "collection/state.h"
#include "model/commit_step.h"
#include "model/update.h"

namespace vecext::collection {

struct WantedPoints {
	uint64_t commit = 0;
	std::vector<model::DeletePoints> points; /* only their ids and keys count; a layout can split this form */
	bool is_serial = false;                  /* it also takes the collection's turn */
	bool may_begin_again = true;             /* the commit holds no other points of the collection */

	/* The collection's turn is kept by its first shard. Throws for an unknown shard key. */
	std::map<model::ShardId, std::vector<model::PointId>> by_shard(const State &state) const;
};

/* Returns the shards that hold points. A leader before 0.5.0 holds none. An error releases the shards that this call has
 * taken. Throws kTimeout, model::reservation_expired() and shard::Rerouted. */
std::set<model::ShardId> reserve_points(const State &state, const WantedPoints &wanted,
										const model::UpdateParams &params);

/* False if a shard has lost the reservation, or does not answer soon. */
bool renew_points(const State &state, uint64_t commit, const std::set<model::ShardId> &shards);

/* A reservation expires if its shard does not answer soon. */
void release_points(const State &state, uint64_t commit, const std::set<model::ShardId> &shards);

} /* namespace vecext::collection */
