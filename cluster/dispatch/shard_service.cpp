/*
 * shard_service.cpp: see shard_service.h.
 */
#include "dispatch/shard_service.h"

#include "base/scheduling/lanes.h"
#include "collection/replica_service.h"
#include "peer/network.h"
#include "shard/wire/inspection_wire.h"
#include "shard/wire/shard_wire.h"

namespace vecext::dispatch {

namespace {

using collection::ReplicaService;
using collection::ServedAs;

void enter_peer_lane(const char *kind, const std::string &name, model::Deadline deadline)
{
	scheduling::Worker::enter_lane(kind + (" of collection `" + name + "`"), deadline.time);
}

std::string serve_shard_read(const CollectionAt &find, ServedAs role, std::string_view bytes,
							 const peer::Caller &caller)
{
	const shard::ReadCall call = shard::decode_read_call(bytes);
	const model::Deadline deadline = caller.deadline;
	enter_peer_lane("reads", call.target.name, deadline);
	const auto collection = find(call.target.collection, call.target.name, call.target.revision, deadline);
	try {
		const auto served = ReplicaService(*collection).read(call, role, deadline);
		scheduling::Worker::leave_lane(true);
		return shard::encode_read_reply(served.result, served.points);
	} catch (const shard::NotLeader &refusal) {
		return shard::encode_not_leader(refusal);
	} catch (const shard::Rerouted &refusal) {
		return shard::encode_rerouted(refusal);
	}
}

/* A commit that holds points must not wait in a lane behind those that wait for it. */
std::string lane_of_update(const shard::UpdateCall &call)
{
	if (call.reservation && call.reservation->kind == shard::Reservation::kTake)
		return "reservations in shard " + std::to_string(call.target.shard);
	return call.reservation || model::commit_of(call.operation) != 0 ? "commits" : "updates";
}

std::string serve_shard_update(const CollectionAt &find, std::string_view bytes, const peer::Caller &caller)
{
	const shard::UpdateCall call = shard::decode_update_call(bytes);
	const model::Deadline begin_until(caller.deadline.time - call.grace, caller.deadline.gone);
	enter_peer_lane(lane_of_update(call).c_str(), call.target.name, begin_until);
	const auto collection = find(call.target.collection, call.target.name, call.target.revision, begin_until);
	try {
		const auto served = ReplicaService(*collection).update(call, begin_until);
		scheduling::Worker::leave_lane(true);
		return shard::encode_update_reply(served.result, served.points);
	} catch (const shard::NotLeader &refusal) {
		return shard::encode_not_leader(refusal);
	} catch (const shard::Rerouted &refusal) {
		return shard::encode_rerouted(refusal);
	}
}

std::string serve_inspection(const CollectionAt &find, std::string_view bytes, const peer::Caller &caller)
{
	const shard::InspectionCall call = shard::decode_inspection_call(bytes);
	const model::Deadline deadline = caller.deadline;
	enter_peer_lane("reports", call.name, deadline);
	const auto collection = find(call.collection, call.name, call.revision, deadline);
	return shard::encode_inspection_reply(ReplicaService(*collection).inspect(call, deadline));
}

} /* namespace */

void serve_shards(peer::Network &network, CollectionAt find)
{
	using peer::Pool;
	network.serve(shard::kReadMethod, Pool::kStorage, std::bind_front(serve_shard_read, find, ServedAs::kAnyReplica));
	network.serve(shard::kReadConfirmedMethod, Pool::kPeers,
				  std::bind_front(serve_shard_read, find, ServedAs::kLeader));
	network.serve(shard::kInspectMethod, Pool::kStorage, std::bind_front(serve_inspection, find));
	network.serve(shard::kUpdateMethod, Pool::kPeers, std::bind_front(serve_shard_update, std::move(find)));
}

} /* namespace vecext::dispatch */
