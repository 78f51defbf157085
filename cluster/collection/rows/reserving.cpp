/*
 * reserving.cpp: see reserving.h.
 */
#include "collection/rows/reserving.h"

#include "collection/query/shard_calls.h"
#include "shard/routing/leader_request.h"
#include "shard/routing/replica_set.h"

namespace vecext::collection {

namespace {

using shard::Reservation;

/* As LocalReplicas::reserve(), wherever the leader is. */
bool send_reservation(const State &state, model::ShardId id, const Reservation &reservation, model::Deadline until)
{
	const auto set = state.shards.find(id);
	if (!set)
		throw model::internal("Shard " + std::to_string(id) + " of collection `" + state.stored.name +
							  "` has no replica, because its peer was removed");
	const shard::Replicas &replicas = set->replicas();
	bool is_held = false;
	shard::LeaderRequest request;
	request.kind = shard::LeaderRequest::kReservation;
	request.run_here = [&](const shard::LeaderCall &call) {
		return is_held = replicas.own->reserve(replicas.address, call, reservation);
	};
	request.encode = [&](const shard::Asking &asking) {
		return shard::encode_reservation_call(replicas.target(state.schema, asking), reservation);
	};
	request.take_reply = [&](std::string_view bytes) {
		return is_held = shard::decode_update_reply(bytes).result.operation.has_value();
	};
	shard::send_to_leader(replicas, request, until);
	return is_held;
}

/* Asks them side by side. True if all agree. */
bool tell_leaders(const State &state, const Reservation &reservation, const std::set<model::ShardId> &shards)
{
	const model::Deadline soon = std::chrono::steady_clock::now() + std::chrono::seconds(5);
	ShardCalls<int> calls;
	for (const model::ShardId id : shards) {
		const auto count_refusal = [&state, &reservation, id, soon] {
			try {
				return send_reservation(state, id, reservation, soon) ? 0 : 1;
			} catch (const model::Error &) {
				return 1;
			}
		};
		if (state.shards.find(id))
			calls.add_work(count_refusal, tracing::begin_shard(id));
	}
	return std::ranges::count(calls.results(), 0) == std::ssize(shards);
}

std::set<model::ShardId> take_in_order(const State &state, const WantedPoints &wanted,
									   const model::UpdateParams &params)
{
	std::set<model::ShardId> held;
	bool is_serial = wanted.is_serial;
	for (auto &[id, ids] : wanted.by_shard(state)) {
		const Reservation own{Reservation::kTake, wanted.commit, std::move(ids), std::exchange(is_serial, false)};
		try {
			if (!send_reservation(state, id, own, params.begin_until()))
				throw model::update_timed_out(params);
			held.insert(id);
		} catch (const model::Error &error) {
			if (std::string_view(error.what()).ends_with(shard::kUnknownReservation))
				continue;
			release_points(state, wanted.commit, held);
			if (!wanted.may_begin_again && dynamic_cast<const shard::Rerouted *>(&error))
				throw model::reservation_expired();
			throw;
		}
	}
	return held;
}

} /* namespace */

std::map<model::ShardId, std::vector<model::PointId>> WantedPoints::by_shard(const State &state) const
{
	std::map<model::ShardId, std::vector<model::PointId>> shards;
	if (is_serial && !state.shards.all().empty())
		shards.try_emplace(state.shards.all().begin()->first);
	for (const model::DeletePoints &some : points)
		for (const shard::UpdatePart &part : state.shards.layout().split(some))
			std::ranges::copy(model::named_ids(part.operation), std::back_inserter(shards[part.shard]));
	return shards;
}

/* The leases of the first shards run while a later shard is awaited. */
std::set<model::ShardId> reserve_points(const State &state, const WantedPoints &wanted,
										const model::UpdateParams &params)
{
	using std::chrono::steady_clock;
	do {
		const auto renewal = steady_clock::now() + std::chrono::milliseconds(rows::kRenewalMilliseconds);
		std::set<model::ShardId> held = take_in_order(state, wanted, params);
		if (steady_clock::now() < renewal || renew_points(state, wanted.commit, held))
			return held;
		release_points(state, wanted.commit, held);
	} while (wanted.may_begin_again && steady_clock::now() < params.begin_until());
	throw model::reservation_expired();
}

bool renew_points(const State &state, uint64_t commit, const std::set<model::ShardId> &shards)
{
	return tell_leaders(state, {Reservation::kRenew, commit}, shards);
}

void release_points(const State &state, uint64_t commit, const std::set<model::ShardId> &shards)
{
	tell_leaders(state, {Reservation::kRelease, commit}, shards);
}

} /* namespace vecext::collection */
