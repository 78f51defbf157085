/*
 * shard_service.cpp: see shard_service.h.
 */
#include "dispatch/shard_service.h"

#include "base/scheduling/lanes.h"
#include "base/scheduling/memory_account.h"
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

/* Coordinators hold their own memory while they wait for us. So with one share, two peers could wait for each other. */
std::shared_ptr<scheduling::MemoryShare> memory_for_peers(uint64_t limit)
{
	return std::shared_ptr<scheduling::MemoryShare>(
		new scheduling::MemoryShare{scheduling::ByteBudget(limit / 8), limit / 512, limit / 4});
}

std::string answer_shard_read(const CollectionAt &find, ServedAs role, const shard::ReadCall &call,
							  model::Deadline deadline)
{
	enter_peer_lane("reads", call.target.name, deadline);
	const auto collection = find(call.target.collection, call.target.name, call.target.revision, deadline);
	try {
		const scheduling::MemoryStage found;
		const auto served = ReplicaService(*collection).read(call, role, deadline);
		scheduling::charge_answer(found.charged() / scheduling::kFoundCopies); /* the message is one more copy */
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

std::string serve_shard_read(const std::shared_ptr<scheduling::MemoryShare> &memory, const CollectionAt &find,
							 ServedAs role, std::string_view bytes, const peer::Caller &caller)
{
	const shard::ReadCall call = shard::decode_read_call(bytes);
	scheduling::MemoryAccount account(*memory, call.target.name);
	account.limit_waits(caller.deadline.time);
	std::string reply;
	scheduling::within_memory(scheduling::RequestKind::kRead,
							  [&] { reply = answer_shard_read(find, role, call, caller.deadline); });
	return reply;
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

void serve_shards(peer::Network &network, uint64_t memory_limit, CollectionAt find)
{
	using peer::Pool;
	const auto memory = memory_for_peers(memory_limit);
	network.serve(shard::kReadMethod, Pool::kStorage,
				  std::bind_front(serve_shard_read, memory, find, ServedAs::kAnyReplica));
	network.serve(shard::kReadConfirmedMethod, Pool::kPeers,
				  std::bind_front(serve_shard_read, memory, find, ServedAs::kLeader));
	network.serve(shard::kInspectMethod, Pool::kStorage, std::bind_front(serve_inspection, find));
	network.serve(shard::kUpdateMethod, Pool::kPeers, std::bind_front(serve_shard_update, std::move(find)));
}

} /* namespace vecext::dispatch */
