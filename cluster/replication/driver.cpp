/*
 * driver.cpp: carries out the machine's actions, and answers other replicas.
 */
#include "replication/driver.h"

#include <spdlog/spdlog.h>

#include <random>
#include <thread>

namespace vecext::replication {

using replica::Call;
using replica::Failure;
using replica::Request;

namespace {

constexpr std::chrono::seconds kWaitForTurn{2};
constexpr std::chrono::milliseconds kWaitForIndexes{500};

uint64_t random_token()
{
	std::random_device random;
	return std::uniform_int_distribution<uint64_t>()(random);
}

bool is_filled(const model::ShardPlacement &placement, model::PeerId peer)
{
	return placement.has(peer, model::ReplicaState::kRecovery) || placement.has(peer, model::ReplicaState::kPartial) ||
		   placement.is_rewritten(peer);
}

} /* namespace */

Driver::Driver(const Services &services, shard::ShardAddress address, model::Stamp table,
			   std::shared_ptr<shard::ReplicaStorage> storage)
	: services_(services), address_(std::move(address)),
	  title_(fmt::format("shard {} of collection `{}`", address_.shard, address_.name)),
	  self_(services.network.options().peer_id), table_(table), storage_(std::move(storage)),
	  acceptor_(*storage_, random_token()), machine_(self_)
{
	if (services.options.is_listener)
		machine_.become_listener();
}

void Driver::see(const model::ShardPlacement &placement, uint32_t write_consistency_factor)
{
	tell([&] {
		is_alone_ = std::ranges::count_if(placement.replicas, [&](const auto &replica) {
						return !placement.transfers.contains(replica.first) || placement.is_rewritten(replica.first);
					}) <= 1;
		log_changes(machine_.placement(), placement);
		const model::ShardPlacement &before = machine_.placement();
		if (placement.routing != before.routing)
			updates_before_routing_ = updates_begun_;
		std::erase_if(meters_, [&](const auto &meter) {
			return !is_filled(placement, meter.first) ||
				   placement.table_of(meter.first) != before.table_of(meter.first);
		});
		machine_.see(placement, write_consistency_factor);
	});
}

void Driver::retire(const model::ShardPlacement &placement)
{
	tell([&] {
		is_closed_ = true;
		is_in_sync_ = false;
		machine_.see(placement, 1);
	});
}

std::map<model::PeerId, TransferMeter> Driver::transfers()
{
	const std::lock_guard lock(mutex_);
	return machine_.placement().leader == self_ ? meters_ : std::map<model::PeerId, TransferMeter>();
}

void Driver::close(const model::Error &why)
{
	tell([&] {
		closing_error_ = std::make_exception_ptr(why);
		is_closed_ = true;
	});
}

void Driver::resign()
{
	tell([this] { machine_.resign(); });
}

void Driver::give_up(model::PeerId peer)
{
	if (is_healthy())
		tell([&] { machine_.give_up(peer); });
}

void Driver::log_changes(const model::ShardPlacement &before, const model::ShardPlacement &after) const
{
	if (before.replicas.empty() || before == after)
		return;
	const std::string reason = after == last_proposal_.to
								   ? last_proposal_.reason
								   : fmt::format("the log of peer {} has the reason", after.leader);
	if (after.epoch != before.epoch)
		spdlog::info("{}: peer {} leads epoch {}: {}", title_, after.leader, after.epoch,
					 after.replicas.contains(before.leader) ? reason : "the last leader's replica was dropped");
	for (const auto &transfer : after.transfers)
		if (!before.transfers.contains(transfer.first))
			spdlog::info("{}: a {} from peer {} to peer {} begins, by {}", title_,
						 transfer.second.keeps_source ? "copy" : "move", transfer.second.from, transfer.first,
						 name_of(transfer.second.method));
	for (const auto &transfer : before.transfers)
		if (before.is_rewritten(transfer.first) && !after.is_rewritten(transfer.first))
			spdlog::info("{}: the rewrite of the replica on peer {} ends: {}", title_, transfer.first, reason);
	for (const auto &replica : before.replicas)
		if (!after.replicas.contains(replica.first))
			spdlog::info("{}: the replica on peer {} is dropped{}", title_, replica.first,
						 after == last_proposal_.to ? ": " + reason : "");
	for (const auto &[peer, state] : after.replicas) {
		const auto old = before.replicas.find(peer);
		const bool is_dead = state == model::ReplicaState::kDead;
		if (old == before.replicas.end() || old->second == state ||
			(old->second == model::ReplicaState::kInitializing && !is_dead))
			continue;
		spdlog::log(is_dead ? spdlog::level::warn : spdlog::level::info, "{}: the replica on peer {} is now {}: {}",
					title_, peer, name_of(state), reason);
	}
}

/* ---- the machine's actions ---- */

void Driver::advance()
{
	changed_.notify_all();
	if (is_closed_)
		return;
	replica::Actions actions = machine_.advance();
	is_in_sync_ = machine_.is_in_sync() && machine_.placement().is_readable(self_);
	for (Call &call : actions.calls)
		start(std::move(call));
	if (actions.proposal) {
		last_proposal_ = *actions.proposal;
		services_.proposals.submit(address_, last_proposal_, [weak = weak_from_this()](bool is_committed) {
			if (const auto self = weak.lock())
				self->tell([&] { self->machine_.proposed(is_committed); });
		});
	}
	set_timer(machine_.wake_at());
}

void Driver::start(Call call)
{
	const Lane lane{call.patch_for && !call.must_complete ? Lane::kRepairs : Lane::kCalls, call.peer};
	services_.scheduler.post(lane, [self = shared_from_this(), call = std::move(call), since = Clock::now()]() mutable {
		self->carry_out(std::move(call), since);
	});
}

void Driver::set_timer(replica::Time time)
{
	if (time >= timer_)
		return;
	timer_ = time;
	services_.scheduler.at(time, [weak = weak_from_this(), time] {
		if (const auto self = weak.lock())
			self->tell([&] { self->timer_ = self->timer_ == time ? replica::Time::max() : self->timer_; });
	});
}

void Driver::carry_out(Call call, replica::Time since)
{
	if (is_closed_)
		return;
	const Outcome outcome = outcome_of(&call, since);
	if (const auto *failure = std::get_if<Failure>(&outcome)) {
		spdlog::debug("{}: a call to peer {} failed: {}", title_, call.peer, failure->text);
		read_ahead_.forget(call.peer);
		tell([&] { machine_.failed(call, *failure); });
	} else {
		const auto &reply = std::get<replica::Reply>(outcome);
		tell([&] {
			const model::ShardPlacement &placement = machine_.placement();
			if (!is_filled(placement, call.peer) || !machine_.leads(call.request.epoch))
				read_ahead_.forget(call.peer);
			if (call.request.is_for_acceptor() && is_filled(placement, call.peer) &&
				call.request.table == placement.table_of(call.peer))
				meters_.try_emplace(call.peer, since).first->second.note(call.request, reply);
			machine_.answered(call, reply);
		});
	}
}

Outcome Driver::outcome_of(Call *call, replica::Time since)
{
	if (std::optional<Failure> failure = prepare(call))
		return *std::move(failure);
	try {
		if (call->peer == self_)
			return call->request.is_for_acceptor() ? accept(call->request) : serve(call->request, self_);
		const std::future<void> next_patch = read_ahead_.begin(*call);
		return deliver(services_.network, call->peer,
					   {address_.collection, address_.name, address_.shard, call->request}, since, is_closed_);
	} catch (const std::exception &error) {
		return failure_from(error);
	}
}

std::optional<Failure> Driver::prepare(Call *call)
{
	if (call->peer != self_ && services_.proposals.is_suspended())
		return Failure{Failure::kUnsent, "this peer's database is an older copy"};
	try {
		if (call->request.kind == Request::kRecover && !storage_->has_room()) {
			shed_deleted_points(call->peer);
			return Failure{Failure::kUnsent, "this peer has no room for a repair"};
		}
		return acceptor_.add_patch(call, read_ahead_.take(*call));
	} catch (const std::exception &error) {
		if (failure_from(error).kind == Failure::kBroken && !is_closed_)
			spdlog::warn("{}: cannot read the rows for peer {}: {}", title_, call->peer, error.what());
		return Failure{Failure::kUnsent, error.what()};
	}
}

/* A dead replica gets no deletions, so its rows may take the room that its own repair needs. It gives them up if a full
 * copy would be clearly smaller. It holds its turn meanwhile, so no leader can bring it back into the set. */
void Driver::shed_deleted_points(model::PeerId leader)
{
	constexpr double kClearlyFewer = 0.9;
	const std::unique_lock turn(turn_, std::try_to_lock);
	bool is_needless = false;
	tell([&] {
		const auto &replicas = machine_.placement().replicas;
		is_needless = replicas.contains(self_) && replicas.at(self_) == model::ReplicaState::kDead &&
					  !machine_.placement().distrusted.contains(self_); /* such a one may have to serve again */
	});
	if (!turn || !is_needless || storage_->points() == 0 || !storage_->is_disk_short())
		return;
	const Outcome outcome =
		deliver(services_.network, leader, {address_.collection, address_.name, address_.shard, {Request::kCount}},
				Clock::now(), is_closed_);
	const auto *reply = std::get_if<replica::Reply>(&outcome);
	if (!reply || !reply->points ||
		static_cast<double>(*reply->points) > kClearlyFewer * static_cast<double>(storage_->points()))
		return;
	tell([this] { machine_.doubt_storage(); });
	storage_->drop_rows();
	spdlog::warn("{}: this dead replica has deleted its points, to make room for a copy of {}", title_, *reply->points);
}

/* ---- answers to replicas ---- */

replica::Reply Driver::serve(const Request &request, model::PeerId caller)
{
	if (request.is_for_acceptor() && request.table != table_)
		throw model::Error(model::ErrorKind::kUnavailable, title_ + " has another table here than the caller knows");
	if (request.is_for_acceptor())
		return accept(request);
	if (request.kind == Request::kCount)
		return {.points = is_readable() ? std::optional(storage_->points()) : std::nullopt};
	if (request.kind == Request::kRecover)
		tell([&] { machine_.asked_to_recover(caller); });
	else if (storage_->has_room())
		tell([&] {
			const bool resigns = caller == machine_.placement().leader;
			const char *why = resigns ? "resigned" : "needs a repair and cannot reach the leader";
			if (!resigns || !services_.options.is_listener) /* or two listeners would hand over for ever */
				machine_.asked_to_take_over(request.epoch, fmt::format("peer {} {}", caller, why));
		});
	return {};
}

replica::Reply Driver::accept(const Request &request)
{
	const std::unique_lock turn(turn_, kWaitForTurn);
	if (!turn)
		throw model::Error(model::ErrorKind::kUnavailable, title_ + " is busy with an earlier statement");
	try {
		replica::Reply reply = waits_for_indexes(request) ? acceptor_.answer({Request::kPromise, request.epoch})
														  : acceptor_.answer(request);
		reply.over_quota = storage_->over_quota();
		reply.standing = standing_after(request, reply.status);
		if (request.epoch > 0) /* otherwise the machine has only loaded the status */
			is_broken_ = false;
		tell([&] { machine_.stored(reply.status); });
		return reply;
	} catch (const std::exception &error) {
		if (failure_from(error).kind == Failure::kBroken)
			is_broken_ = true;
		tell([this] { machine_.doubt_storage(); });
		throw;
	}
}

/* A leader of version 0.3.0 sends rows while the build locks the table. Errors would make it end the transfer.
 * It sends ignored rows again at once, so the answer is delayed. */
bool Driver::waits_for_indexes(const Request &request)
{
	if (!has_begun_indexing_ || (request.kind != Request::kRepair && request.changes.empty()))
		return false;
	if (!storage_->is_indexed())
		std::this_thread::sleep_for(kWaitForIndexes);
	return has_begun_indexing_ = !storage_->is_indexed();
}

/* A new table is whole too, while it is still empty. So only rows from the leader start the build. */
replica::Standing Driver::standing_after(const Request &request, const replica::Status &status)
{
	if (storage_->is_indexed())
		return services_.options.is_listener ? replica::Standing::kListening : replica::Standing::kReady;
	if (status.is_whole() && (request.kind == Request::kAppend || request.kind == Request::kRepair)) {
		storage_->build_indexes();
		has_begun_indexing_ = true;
	}
	return replica::Standing::kIndexing;
}

} /* namespace vecext::replication */
