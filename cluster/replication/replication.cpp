/*
 * replication.cpp: see replication.h.
 */
#include "replication/replication.h"

#include <algorithm>

#include "base/scheduling/lanes.h"
#include "replication/driver.h"
#include "shard/wire/shard_wire.h"

namespace vecext::replication {

using model::ReplicaState;
using shard::ShardAddress;

namespace {

constexpr char kOlderDatabase[] = "its database is an older copy";
constexpr unsigned kManyEvictions = 8;

const model::CollectionMetadata *collection_in(const model::ClusterState &state, const std::string &name)
{
	const auto found = state.collections.find(name);
	return found == state.collections.end() ? nullptr : found->second.get();
}

/* A peer need not wait for a replica that it is only about to get, nor for one whose sources are absent. */
bool can_be_repaired(const model::ClusterState &state, const model::ShardPlacement &placement, model::PeerId peer)
{
	const bool is_behind = placement.has(peer, ReplicaState::kDead) || placement.has(peer, ReplicaState::kRecovery) ||
						   placement.has(peer, ReplicaState::kPartial);
	const auto is_source = [&](const auto &replica) {
		return replica.second == ReplicaState::kActive && state.peers.contains(replica.first);
	};
	return is_behind && !placement.transfers.contains(peer) && placement.has(placement.leader, ReplicaState::kActive) &&
		   std::ranges::any_of(placement.replicas, is_source);
}

} /* namespace */

Replication::Replication(consensus::Store &store, peer::Network &network, const Options &options)
	: network_(network), self_(network.options().peer_id), options_(options),
	  proposals_(store, network, scheduler_, options), database_(scheduler_, network.options().silence_timeout),
	  state_(std::make_shared<const model::ClusterState>())
{
}

/* NOLINTNEXTLINE(bugprone-exception-escape): see the declaration */
Replication::~Replication()
{
	stop();
}

void Replication::start(OpenStorage open_storage, DatabaseWatch::Probe probe)
{
	if (options_.recovery_mode) {
		for (const std::string_view method :
			 std::initializer_list<std::string_view>{kAcceptorMethod, kHealthMethod, kMachineMethod, shard::kReadMethod,
													 shard::kReadConfirmedMethod, shard::kUpdateMethod})
			network_.turn_away(method, "it is in recovery mode: " + *options_.recovery_mode);
		return;
	}
	database_.start([this, probe = std::move(probe)] { return !has_replicated_ || probe(); }, [this] { resign_all(); });
	const auto check_health = [this](std::string_view, const peer::Caller &) {
		if (database_.is_down())
			throw model::internal("its PostgreSQL does not answer");
		if (is_suspended())
			throw model::internal(kOlderDatabase);
		return std::string();
	};
	const auto serve = [this, check_health](std::string_view bytes, const peer::Caller &caller) {
		check_health(bytes, caller);
		const AddressedRequest call = decode_request(bytes);
		if (call.request.is_for_acceptor())
			scheduling::Worker::enter_lane("replicated updates of collection `" + call.name + "`",
										   caller.deadline.time);
		const replica::Reply reply = get({call.collection, call.name, call.shard})->serve(call.request, caller.peer);
		scheduling::Worker::leave_lane(true);
		return encode_reply(reply);
	};
	network_.serve(kAcceptorMethod, peer::Pool::kReplication, serve);
	network_.serve(kHealthMethod, peer::Pool::kQuick, check_health);
	network_.serve(kMachineMethod, peer::Pool::kQuick, serve);
	const std::lock_guard changing(changing_);
	open_storage_ = std::move(open_storage);
}

void Replication::resign_all() const
{
	const std::shared_lock lock(mutex_);
	for (const auto &entry : drivers_)
		entry.second->resign();
}

/* The drivers hear of it in the thread that commits proposals, so all of theirs share a transaction. */
void Replication::give_up_if_unreachable(model::PeerId peer)
{
	if (is_reachable(network_, peer))
		return;
	scheduler_.post({Lane::kProposals}, [this, peer] {
		const std::shared_lock lock(mutex_);
		for (const auto &entry : drivers_)
			entry.second->give_up(peer);
	});
}

void Replication::end_calls()
{
	const std::lock_guard changing(changing_);
	open_storage_ = {};
	for (const auto &entry : drivers_)
		entry.second->close(
			{model::ErrorKind::kUnavailable, "this peer is stopping; an update may or may not have been applied"});
}

void Replication::stop()
{
	end_calls();
	scheduler_.stop();
	const std::scoped_lock locks(changing_, mutex_);
	drivers_.clear();
}

/* ---- following the state ---- */

/* The drivers hear first, so that a request never names an epoch that they do not know. */
void Replication::see(const consensus::StatePtr &state)
{
	const std::lock_guard changing(changing_);
	if (state->revision < state_->revision)
		return;
	for (const auto &[name, before] : state_->collections) {
		const model::CollectionMetadata *now = collection_in(*state, name);
		if (now == before.get())
			continue;
		const bool remains = now && now->number == before->number;
		close_missing(*before, remains ? now : nullptr);
		if (remains)
			count_evictions(before->shards, now->shards);
	}
	for (const auto &[name, now] : state->collections)
		if (collection_in(*state_, name) != now.get())
			follow(*now);
	for (auto &count : evictions_)
		if (const model::PeerId peer = count.first; count.second >= kManyEvictions && peer != self_) {
			count.second = 0;
			scheduler_.post({Lane::kCalls, peer}, [this, peer] { give_up_if_unreachable(peer); });
		}
	const std::unique_lock lock(mutex_);
	state_ = state;
}

void Replication::count_evictions(const model::Placement &before, const model::Placement &now)
{
	for (const auto &[id, shard] : now) {
		const auto old = before.find(id);
		if (old == before.end())
			continue;
		for (const auto &[peer, state] : shard.replicas)
			if (state == ReplicaState::kDead && old->second.has(peer, ReplicaState::kActive))
				evictions_[peer]++;
			else if (state != ReplicaState::kDead && old->second.has(peer, ReplicaState::kDead))
				evictions_.erase(peer);
	}
}

void Replication::see_tables(const std::string &collection)
{
	const std::lock_guard changing(changing_);
	if (const auto *metadata = collection_in(*state_, collection))
		follow(*metadata);
}

void Replication::follow(const model::CollectionMetadata &collection)
{
	for (const auto &[id, placement] : collection.shards) {
		const ShardAddress address{collection.number, collection.name, id};
		std::shared_ptr<Driver> driver = find(address);
		const bool is_here = placement.replicas.contains(self_);
		if (driver && (!is_here || driver->table() != placement.table_of(self_))) {
			take_out(collection.number, id)->retire(placement);
			driver = nullptr;
		}
		if (!driver && is_here)
			driver = open(address, placement.table_of(self_));
		if (!driver)
			continue;
		has_replicated_ = has_replicated_ || placement.replicas.size() > 1;
		driver->see(placement, collection.config.write_consistency_factor);
		const std::unique_lock lock(mutex_);
		drivers_.try_emplace({collection.number, id}, driver);
	}
}

std::shared_ptr<Driver> Replication::open(const ShardAddress &address, model::Stamp table)
{
	auto storage = open_storage_ ? open_storage_(address, table) : nullptr;
	if (!storage)
		return nullptr;
	return std::make_shared<Driver>(Services{network_, scheduler_, proposals_, database_, options_}, address, table,
									std::move(storage));
}

std::shared_ptr<Driver> Replication::take_out(uint64_t collection, model::ShardId shard)
{
	const std::unique_lock lock(mutex_);
	const auto entry = drivers_.extract({collection, shard});
	return entry ? entry.mapped() : nullptr;
}

/* `now` is null if the collection is deleted. */
void Replication::close_missing(const model::CollectionMetadata &before, const model::CollectionMetadata *now)
{
	for (const auto &shard : before.shards) {
		const auto driver = now && now->shards.contains(shard.first) ? nullptr : take_out(before.number, shard.first);
		if (driver && now)
			driver->close(model::not_found("Shard " + std::to_string(shard.first) + " of collection `" + before.name +
										   "` was deleted"));
		else if (driver)
			driver->close(model::collection_not_found(before.name));
	}
}

/* ---- lookups ---- */

consensus::StatePtr Replication::state() const
{
	const std::shared_lock lock(mutex_);
	return state_;
}

std::shared_ptr<Driver> Replication::find(const ShardAddress &address) const
{
	const std::shared_lock lock(mutex_);
	const auto found = drivers_.find({address.collection, address.shard});
	return found == drivers_.end() ? nullptr : found->second;
}

std::shared_ptr<Driver> Replication::get(const ShardAddress &address) const
{
	if (is_suspended())
		throw model::Error(model::ErrorKind::kUnavailable,
						   "peer " + std::to_string(self_) + " cannot serve: " + kOlderDatabase);
	if (auto driver = find(address))
		return driver;
	throw shard::NotLeader("peer " + std::to_string(self_) + " has no table for shard " +
							   std::to_string(address.shard) + " of collection `" + address.name + "`",
						   false);
}

bool Replication::is_recovering() const
{
	const consensus::StatePtr now = state();
	for (const auto &collection : now->collections)
		for (const auto &shard : collection.second->shards)
			if (can_be_repaired(*now, shard.second, self_))
				return !options_.recovery_mode;
	return false;
}

std::map<model::PeerId, TransferMeter> Replication::transfers(const ShardAddress &address) const
{
	const auto driver = find(address);
	return driver ? driver->transfers() : std::map<model::PeerId, TransferMeter>();
}

std::shared_ptr<const model::ShardPlacement> Replication::placement(const ShardAddress &address) const
{
	return find_placement(*state(), address);
}

bool Replication::is_readable(const ShardAddress &address) const
{
	const auto driver = find(address);
	return driver && driver->is_readable() && !is_suspended();
}

shard::UpdateOutcome Replication::update(const ShardAddress &address, const shard::LeaderCall &call,
										 const shard::UpdateRequest &request)
{
	const std::shared_ptr<void> admission = reservations_.admit(address, request.operation, call.deadline);
	if (!admission)
		return {};
	holds_.pass();
	return get(address)->update(call, request);
}

bool Replication::reserve(const ShardAddress &address, const shard::LeaderCall &call,
						  const shard::Reservation &reservation)
{
	if (reservation.kind == shard::Reservation::kRenew)
		return reservations_.renew(address, reservation.commit);
	if (reservation.kind == shard::Reservation::kRelease) {
		reservations_.release(address, reservation.commit);
		return true;
	}
	if (!reservations_.take(address, reservation, call.deadline))
		return false;
	try {
		read_confirmed(address, call, [] {});
	} catch (const model::Error &) {
		reservations_.release(address, reservation.commit);
		throw;
	}
	return true;
}

void Replication::read_confirmed(const ShardAddress &address, const shard::LeaderCall &call,
								 const std::function<void()> &read)
{
	get(address)->read_confirmed(call, read);
}

void Replication::replace_rows(const ShardAddress &address, const shard::LeaderCall &call,
							   const std::function<void(uint64_t)> &replace)
{
	get(address)->replace_rows(call, replace);
}

} /* namespace vecext::replication */
