/*
 * replica_set.cpp: picks the way that a read or an update takes.
 */
#include "shard/routing/replica_set.h"

#include <unistd.h>

#include <algorithm>

#include "peer/network.h"
#include "shard/local_shard.h"
#include "shard/routing/agreement.h"
#include "shard/routing/choice.h"
#include "shard/routing/leader_request.h"

namespace vecext::shard {

using model::ReplicaState;

namespace {

/* Without those that come, go or only listen. */
size_t lasting_replicas(const model::ShardPlacement &placement)
{
	return std::ranges::count_if(placement.replicas,
								 [&](const auto &replica) { return placement.lasts(replica.first); });
}

/* The replicas of a new shard become active in a moment, and a read waits for that. */
std::vector<model::PeerId> readable_replicas(const model::ShardPlacement &placement)
{
	std::vector<model::PeerId> active = replicas_in(placement, ReplicaState::kActive);
	std::erase_if(active, [&](model::PeerId peer) { return placement.leaving.contains(peer); });
	return active.empty() ? replicas_in(placement, ReplicaState::kInitializing) : active;
}

} /* namespace */

RequestId random_request_id()
{
	RequestId id{};
	if (getentropy(id.data(), id.size()) != 0)
		throw model::internal("the system has no random bytes for the id of an update");
	return id;
}

std::optional<uint64_t> ReplicaSet::recent_points() const
{
	if (replicas_.is_readable_here())
		return replicas_.table->points();
	return replicas_.seen->points(Observations::Clock::now());
}

PendingRead ReplicaSet::read(const ShardSchema &schema, const ReadRequest &request, const ReadOptions &options) const
{
	if (!replicas_.network)
		return {
			[this, &schema, &request, options] { return replicas_.table->read(schema, request, options.deadline); }};
	const bool is_plain =
		options.trusts_one_replica() && options.affinity.empty() && !replicas_.fans_out(request, options);
	if (is_plain && replicas_.is_readable_here())
		return {[this, &schema, &request, options] { return read_own_first(schema, request, options); }};
	return read_placed(schema, request, options);
}

/* Most reads end here, without a look at the placement or the network. */
ReadAnswer ReplicaSet::read_own_first(const ShardSchema &schema, const ReadRequest &request,
									  const ReadOptions &options) const
{
	try {
		return replicas_.read_here(schema, request, replicas_.routing(), Patience::kFailOver, options.deadline);
	} catch (const model::Error &error) {
		std::vector<model::PeerId> peers = ranked(replicas_, readable_replicas(*replicas_.placement()), {});
		if (std::erase(peers, replicas_.self) > 0 && error.kind() == model::ErrorKind::kUnavailable)
			peers.push_back(replicas_.self);
		if (peers.empty() || !may_differ_elsewhere(error) || options.deadline.is_over())
			throw;
		return ReadRace(replicas_, schema, request, options, {std::move(peers)}).next().content;
	}
}

PendingRead ReplicaSet::read_placed(const ShardSchema &schema, const ReadRequest &request,
									const ReadOptions &options) const
{
	const PlacementPtr placement = replicas_.placement();
	std::vector<model::PeerId> peers = ranked(replicas_, readable_replicas(*placement), options.affinity);
	if (peers.empty())
		throw replicas_.too_few();
	if (options.consistency.kind == model::ReadConsistency::kAll)
		return {[this, &schema, &request, options] { return read_from_leader(schema, request, options.deadline); }};
	const ReadRace::Field field = field_for(options.consistency, std::move(peers), lasting_replicas(*placement));
	if (field.needed > field.peers.size())
		throw replicas_.too_few();
	if (field.needed > 1)
		return {[this, &schema, &request, options, field] {
			std::optional<ReadAnswer> agreed = agreed_answer(replicas_, schema, request, options, field);
			/* Asking the same replicas again might never end under constant updates. */
			return agreed ? *std::move(agreed) : read_from_leader(schema, request, options.deadline);
		}};
	const auto race = std::make_shared<ReadRace>(replicas_, schema, request, options, field);
	return {[race] { return race->next().content; }, !race->works_here()};
}

ReadAnswer ReplicaSet::read_from_leader(const ShardSchema &schema, const ReadRequest &request,
										model::Deadline deadline) const
{
	ReadAnswer answer;
	LeaderRequest read;
	read.kind = LeaderRequest::kRead;
	read.run_here = [&](const LeaderCall &call) {
		answer = replicas_.read_as_leader(schema, request, call);
		return true;
	};
	read.encode = [&](const Asking &asking) { return encode_read_call(replicas_.target(schema, asking), request); };
	read.take_reply = [&](std::string_view bytes) {
		answer = replicas_.noted(decode_read_reply(bytes, request));
		return true;
	};
	send_to_leader(replicas_, read, deadline);
	return answer;
}

/* Every ordering is total here. But Qdrant's clients expect `strong` to fail without the highest peer. */
void ReplicaSet::check_update(model::WriteOrdering ordering) const
{
	const PlacementPtr placement = replicas_.placement();
	if (readable_replicas(*placement).empty())
		throw model::internal(replicas_.name() + " has no active replica. The operation was not applied");
	const auto highest = std::find_if(placement->replicas.rbegin(), placement->replicas.rend(),
									  [&](const auto &replica) { return placement->lasts(replica.first); });
	if (ordering != model::WriteOrdering::kStrong || highest == placement->replicas.rend())
		return;
	if (const ReplicaState state = highest->second;
		state != ReplicaState::kActive && state != ReplicaState::kInitializing)
		throw model::internal("Strong ordering needs " + replicas_.name_on(highest->first) + ", whose state is " +
							  std::string(model::name_of(state)) + ". The operation was not applied");
}

/* As on one node, an update that has begun in time may end late. A call outlasts `begin_until`, so
 * that its outcome is known. */
UpdateOutcome ReplicaSet::update(const ShardSchema &schema, const model::UpdateOperation &operation,
								 const RequestId &id, model::Deadline begin_until) const
{
	UpdateOutcome outcome;
	LeaderRequest update;
	update.grace = replicas_.network->options().grpc_timeout;
	update.run_here = [&](const LeaderCall &call) {
		outcome = replicas_.own->update(replicas_.address, call, {id, schema.columns(), operation});
		return outcome.operation.has_value();
	};
	update.encode = [&](const Asking &asking) {
		return encode_update_call(replicas_.target(schema, asking), id, operation, update.grace);
	};
	update.take_reply = [&](std::string_view bytes) {
		outcome = replicas_.noted(decode_update_reply(bytes));
		return outcome.operation.has_value();
	};
	send_to_leader(replicas_, update, begin_until);
	return outcome;
}

} /* namespace vecext::shard */
