/*
 * replica_set.h: one shard, as the node that a client called sees it. On a single node it is the
 * local table. In a cluster, dispatch/shard_service.h answers for the replicas on other peers.
 *
 * Errors of a replica arrive with their kind and text. If too few can be reached, the error is
 * kInternal, or kTimeout after the deadline. Safe to use from many threads.
 */
#pragma once

#include "shard/routing/read_options.h"
#include "shard/routing/replicas.h"

namespace vecext::shard {

/* A read has two steps, so that one thread can ask many peers at once. Dropping this cancels it. */
struct PendingRead {
	/* Call it at most once, while the set, the schema and the request live. The result holds the
	 * request's Answer type. */
	std::function<ReadAnswer()> finish;
	bool is_under_way = false; /* if not, finish() does all the work, and deserves a thread */
};

RequestId random_request_id();

class ReplicaSet {
public:
	explicit ReplicaSet(Replicas replicas) : replicas_(std::move(replicas)) {}

	const Replicas &replicas() const { return replicas_; }

	/* The number of points, if it is known without asking. It is at most a second old. */
	std::optional<uint64_t> recent_points() const;

	/* Never waits. */
	PendingRead read(const ShardSchema &schema, const ReadRequest &request, const ReadOptions &options) const;

	/* Only in a cluster. Throws if the placement rules out an update with that ordering. */
	void check_update(model::WriteOrdering ordering) const;

	/* Only in a cluster. As LocalReplicas::update(), wherever the leader is. Vectors are as_stored(). */
	UpdateOutcome update(const ShardSchema &schema, const model::UpdateOperation &operation, const RequestId &id,
						 model::Deadline begin_until) const;

private:
	ReadAnswer read_own_first(const ShardSchema &schema, const ReadRequest &request, const ReadOptions &options) const;
	PendingRead read_placed(const ShardSchema &schema, const ReadRequest &request, const ReadOptions &options) const;
	ReadAnswer read_from_leader(const ShardSchema &schema, const ReadRequest &request, model::Deadline deadline) const;

	const Replicas replicas_;
};

} /* namespace vecext::shard */
