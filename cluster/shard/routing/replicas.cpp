/*
 * replicas.cpp: see replicas.h.
 */
#include "shard/routing/replicas.h"

#include <algorithm>
#include <thread>

#include "postgres/fail_fast.h"
#include "postgres/sql_error.h"
#include "postgres/wanted_while.h"
#include "shard/local_shard.h"

namespace vecext::shard {

namespace {

/* A caller may hear that a replica has become active before the replica does. One that moves away may stop being
 * readable before its placement says so. */
constexpr std::chrono::milliseconds kWaitToBeReadable{2000}, kReadablePollPeriod{5};

model::Error not_readable(const Replicas &replicas)
{
	return {model::ErrorKind::kUnavailable,
			replicas.name() + " has no active replica on peer " + std::to_string(replicas.self)};
}

void require_route(const Replicas &replicas, model::Stamp routing)
{
	if (!replicas.own)
		return;
	const PlacementPtr now = replicas.placement();
	if (!now->replicas.contains(replicas.self) || now->leaving.contains(replicas.self))
		throw Rerouted(replicas.name() + " has left peer " + std::to_string(replicas.self));
	if (now->routing > routing)
		throw Rerouted("the points of " + replicas.name_on(replicas.self) + " are being moved");
}

bool is_readable_elsewhere(const Replicas &replicas)
{
	const PlacementPtr now = replicas.placement();
	return std::ranges::any_of(now->replicas, [&](const auto &replica) {
		return replica.first != replicas.self && now->is_readable(replica.first);
	});
}

/* Empty if the condition became false while the read waited for PostgreSQL. */
std::optional<ReadAnswer> read_while(std::function<bool()> condition, LocalShard &table, const ShardSchema &schema,
									 const ReadRequest &request, model::Deadline deadline)
{
	const postgres::WantedWhile wanted(std::move(condition));
	try {
		return table.read(schema, request, deadline);
	} catch (const postgres::Unwanted &) {
		return std::nullopt;
	}
}

} /* namespace */

PlacementPtr Replicas::placement() const
{
	PlacementPtr newest = own ? own->placement(address) : nullptr;
	return newest ? newest : adopted;
}

Target Replicas::target(const ShardSchema &schema, const Asking &asking) const
{
	return {address.collection, address.name, address.shard, schema.revision, schema.columns(), asking, routing()};
}

/* A status comes from memory, and a token asks for one certain replica. */
bool Replicas::fans_out(const ReadRequest &request, const ReadOptions &options) const
{
	return (fan_out.factor > 0 || fan_out.delay.count() > 0) && options.affinity.empty() &&
		   !std::holds_alternative<StatusRead>(request);
}

bool Replicas::is_readable_here() const
{
	if (!table)
		return false;
	if (!own || own->is_readable(address))
		return true;
	const auto found = adopted->replicas.find(self);
	const bool was_active = found != adopted->replicas.end() && found->second == model::ReplicaState::kActive;
	return was_active && !own->placement(address); /* a removed peer serves what it has */
}

ReadAnswer Replicas::read_here(const ShardSchema &schema, const ReadRequest &request, model::Stamp routing,
							   Patience patience, model::Deadline deadline) const
{
	std::optional<postgres::FailFast> fail_fast;
	if (patience == Patience::kFailOver)
		fail_fast.emplace();
	const auto is_worth_waiting = [this, patience] {
		return patience == Patience::kWait || is_readable_here() || !is_readable_elsewhere(*this);
	};
	for (std::optional<model::Deadline> give_up;; std::this_thread::sleep_for(kReadablePollPeriod)) {
		if (is_readable_here()) {
			auto answer = read_while(is_worth_waiting, *table, schema, request, deadline);
			require_route(*this, routing);
			if (answer && is_readable_here()) /* otherwise the statement may have seen half of a repair */
				return *std::move(answer);
		}
		require_route(*this, routing);
		if (!give_up)
			give_up = deadline.not_after(std::chrono::steady_clock::now() + kWaitToBeReadable);
		if (!table || patience == Patience::kFailOver || give_up->is_over())
			throw not_readable(*this);
		before_wait();
	}
}

ReadAnswer Replicas::read_as_leader(const ShardSchema &schema, const ReadRequest &request, const LeaderCall &call) const
{
	if (!table)
		throw NotLeader(name() + " has no table on peer " + std::to_string(self), false);
	const auto may_lead = [&] {
		const PlacementPtr now = placement();
		return now->epoch <= call.epoch || now->leader == self;
	};
	ReadAnswer answer;
	own->read_confirmed(address, call, [&] {
		auto found = read_while(may_lead, *table, schema, request, call.deadline);
		if (!found)
			throw NotLeader(name() + " has a new leader", false);
		answer = *std::move(found);
	});
	return answer;
}

std::string Replicas::name() const
{
	return "Shard " + std::to_string(address.shard) + " of collection `" + address.name + "`";
}

std::string Replicas::name_on(model::PeerId peer) const
{
	return "shard " + std::to_string(address.shard) + " on peer " + std::to_string(peer);
}

model::Error Replicas::read_failure(model::ErrorKind kind, const Failures &failures, size_t asked) const
{
	std::string text = std::to_string(failures.size()) + " of " + std::to_string(asked) + " read operations failed:";
	for (const auto &[peer, why] : failures)
		text.append("\n  ").append(why).append(" (").append(name_on(peer)).append(")");
	return {kind, text};
}

model::Error Replicas::too_few() const
{
	return model::internal("The replica set for " + name_on(self) + " does not have enough active replicas");
}

std::vector<model::PeerId> replicas_in(const model::ShardPlacement &placement, model::ReplicaState state)
{
	std::vector<model::PeerId> peers;
	for (const auto &[peer, its_state] : placement.replicas)
		if (its_state == state)
			peers.push_back(peer);
	return peers;
}

bool may_differ_elsewhere(const model::Error &error)
{
	using enum model::ErrorKind;
	const auto *sql = dynamic_cast<const postgres::SqlError *>(&error);
	if (sql && (sql->sqlstate() == postgres::kUndefinedColumn || sql->sqlstate() == postgres::kUndefinedTable))
		return false; /* the collection has changed, and it repeats the whole request */
	return error.kind() == kUnavailable || error.kind() == kInternal || error.kind() == kTimeout ||
		   error.kind() == kInsufficientStorage;
}

} /* namespace vecext::shard */
