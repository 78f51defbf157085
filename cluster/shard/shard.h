/*
 * shard.h: one shard of a collection, in this node's PostgreSQL or on another peer.
 *
 * A call has two steps, so that one thread can ask many peers at once: it returns a Pending,
 * and calling that gives the result. A remote shard sends its request in the first step and
 * waits in the second. A local shard does all of its work in the second.
 *
 * Safe to use from many threads.
 */
#pragma once

#include <chrono>
#include <functional>
#include <optional>

#include "model/cluster_state.h"
#include "model/update.h"
#include "postgres/connection.h"
#include "shard/read_request.h"
#include "shard/shard_schema.h"
#include "shard/update_outcome.h"

namespace vecext::shard {

/* Call it at most once, while the shard and the call's arguments live. It throws the call's
 * errors. Dropping it cancels the call, though a remote update may still be applied. */
template <class Result> using Pending = std::function<Result()>;

class Shard {
public:
	using Time = std::chrono::steady_clock::time_point;

	virtual ~Shard() = default;

	virtual model::ShardId id() const = 0;
	virtual bool is_local() const = 0;

	/* The number of points, if it is known without asking. It is at most a second old. */
	virtual std::optional<uint64_t> recent_points() const = 0;

	/* The result holds the request's Answer type. */
	virtual Pending<ReadAnswer> read(const ShardSchema &schema, const ReadRequest &request,
									 postgres::Deadline deadline) = 0;

	/* The operation gets one number and one commit, unless earlier ones last beyond
	 * `begin_until`. Vectors are as_stored(). */
	virtual Pending<UpdateOutcome> update(const ShardSchema &schema, const model::UpdateOperation &operation,
										  Time begin_until) = 0;
};

} /* namespace vecext::shard */
