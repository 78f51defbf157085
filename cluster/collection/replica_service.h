/*
 * replica_service.h: what a collection's local replicas do for coordinators and for replication.
 *
 * The coordinator has applied strict mode and rate limits, and has prepared the request for the columns
 * that it names. A vector deleted since then is unknown_vector, even if its name is in use again.
 * Only a leader calls peers. Calls may come from any thread.
 */
#pragma once

#include "collection/collection.h"
#include "collection/replica_reports.h"
#include "shard/replica_storage.h"
#include "shard/wire/shard_wire.h"

namespace vecext::collection {

enum class ServedAs : uint8_t { kAnyReplica, kLeader };

template <class Result> struct Served {
	Result result;
	uint64_t points = 0; /* of the shard, afterwards */
};

class ReplicaService {
public:
	explicit ReplicaService(Collection &collection) : collection_(collection) {}

	Served<shard::ReadAnswer> read(const shard::ReadCall &call, ServedAs role, model::Deadline deadline) const;
	Served<shard::UpdateOutcome> update(const shard::UpdateCall &call, model::Deadline begin_until) const;

	/* A report for each shard of the call. A damaged index is an error of its replica only. */
	ReplicaReports inspect(const shard::InspectionCall &call, model::Deadline deadline) const;
	InspectHere inspector() const { return std::bind_front(&ReplicaService::inspect, *this); }

	/* Call it once for each local shard. Asks PostgreSQL nothing. Null if there is no such table here.
	 * The storage may outlive the collection. */
	std::shared_ptr<shard::ReplicaStorage> open_storage(model::ShardId id, model::Stamp stamp) const;

private:
	Collection &collection_;
};

} /* namespace vecext::collection */
