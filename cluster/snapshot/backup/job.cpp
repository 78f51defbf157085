/*
 * job.cpp: see job.h.
 */
#include "snapshot/backup/job.h"

#include <spdlog/spdlog.h>

#include "base/scheduling/parallel.h"
#include "collection/table_of_content.h"
#include "model/random_uuid.h"
#include "peer/messages.h"
#include "peer/network.h"
#include "shard/routing/replica_set.h"
#include "snapshot/creation.h"

namespace vecext::snapshot::backup {

namespace {

constexpr std::chrono::seconds kWaitForLeader{30}, kWaitForEnd{1};
constexpr size_t kLeadersAtOnce = 8;

/* A linearizable read causes a takeover where one is needed. */
void read_from_leaders(const collection::State &state, const Task &task)
{
	std::vector<std::shared_ptr<const shard::ReplicaSet>> shards;
	for (const auto &shard : state.shards.all())
		shards.push_back(shard.second);
	const shard::ReadRequest request = shard::StatusRead();
	shard::ReadOptions options{.deadline = {Task::Clock::now() + kWaitForLeader, task.stop().get()}};
	options.consistency.kind = model::ReadConsistency::kAll;
	scheduling::run_parallel(shards.size(), kLeadersAtOnce,
							 [&](size_t i) { shards[i]->read(state.schema, request, options).finish(); });
}

bool is_restoring(Service &service, model::PeerId peer)
{
	pb::Request request;
	request.set_job(kRestoreJob);
	try {
		return service.call(peer, Method::kWanted, request, Task::Clock::now() + kWaitForLeader).yes();
	} catch (const model::Error &) {
		return false;
	}
}

} /* namespace */

model::ClusterState newest_state(const Context &context)
{
	if (!context.cluster)
		return context.toc->state();
	try {
		context.cluster->catch_up();
	} catch (const model::Error &error) {
		throw model::Error(
			model::ErrorKind::kUnavailable,
			fmt::format("a backup or its restore needs a majority of the peers: {}", peer::bare_text(error)));
	}
	model::ClusterState state = *context.cluster->state();
	for (const auto &[id, peer] : state.peers)
		if (peer.is_version_0_2())
			throw model::bad_request(fmt::format(
				"Peer {} runs version {}, which cannot take part in a backup or its restore. Upgrade it first", id,
				peer.version));
	return state;
}

void find_leaders(const Context &context, const std::string &name, const Task &task)
{
	const std::shared_ptr<collection::Collection> found = context.toc->find(name);
	if (!context.cluster || !found)
		return;
	require_no_migration(context, name);
	try {
		found->with_state([&](const collection::State &state) { read_from_leaders(state, task); });
	} catch (const model::Error &error) {
		if (error.kind() != model::ErrorKind::kNotFound)
			throw model::Error(model::ErrorKind::kUnavailable,
							   fmt::format("a shard of collection `{}` has no active replica that answers: {}", name,
										   peer::bare_text(error)));
	}
}

void require_no_restore(Service &service, std::optional<model::PeerId> except)
{
	const Context &context = service.context();
	std::set<model::PeerId> peers = {context.toc->peer_id()};
	if (const auto state = context.cluster ? context.cluster->state() : nullptr)
		for (const auto &peer : state->peers)
			if (!context.cluster->network->is_silent(peer.first))
				peers.insert(peer.first);
	for (const model::PeerId peer : peers)
		if (peer != except && is_restoring(service, peer))
			throw model::Error(model::ErrorKind::kUnavailable,
							   fmt::format("peer {} is restoring a backup. Try again when it is done", peer));
}

Job::Job(Service &service, const Task &task, const files::BytesPtr &archive)
	: service_(service), task_(task), id_(model::random_uuid()), archive_bytes_(archive ? archive->size() : 0),
	  offered_(service.offer(id_, archive))
{
}

Job::~Job()
{
	pb::Request request;
	request.set_job(id_);
	for (const model::PeerId peer : started_) {
		try {
			service_.call(peer, Method::kEnd, request, Task::Clock::now() + kWaitForEnd);
		} catch (const std::exception &error) {
			spdlog::debug("{}: peer {} will end its part by itself: {}", task_.subject(), peer, error.what());
		}
	}
}

Job::Peers Job::assign(const model::CollectionMetadata &collection)
{
	const Context &context = service_.context();
	Peers peers;
	for (const auto &[id, placement] : collection.shards) {
		const model::PeerId peer =
			context.cluster && !placement.replicas.empty() ? placement.leader : context.toc->peer_id();
		auto &collections = *assigned_[peer].mutable_collections();
		if (peers.insert(peer).second) {
			pb::Collection &added = *collections.Add();
			added.set_name(collection.name);
			added.set_number(collection.number);
			added.set_revision(collection.revision);
		}
		pb::Shard &shard = *collections.rbegin()->add_shards();
		shard.set_id(id);
		shard.set_epoch(placement.epoch);
		shard.set_routing(placement.routing);
	}
	return peers;
}

void Job::start(Method method, pb::Stage stage)
{
	for (auto &[peer, request] : assigned_) {
		started_.push_back(peer);
		request.set_length(archive_bytes_);
		call(peer, method, request);
		while (!has_reached(peer, stage))
			continue;
	}
}

/* It asks in turns, so that one peer's long work does not hide another's failure. */
void Job::await_all(pb::Stage stage)
{
	for (std::vector<model::PeerId> left = started_; !left.empty();)
		std::erase_if(left, [&](model::PeerId peer) { return has_reached(peer, stage); });
}

bool Job::has_reached(model::PeerId peer, pb::Stage stage)
{
	pb::Request request;
	request.set_stage(stage);
	return call(peer, Method::kAwait, request).yes();
}

void Job::call_all(Method method)
{
	scheduling::run_parallel(started_.size(), started_.size(), [&](size_t i) { call(started_[i], method); });
}

pb::Reply Job::call(model::PeerId peer, Method method, pb::Request request)
{
	using enum model::ErrorKind;
	task_.require_wanted();
	request.set_job(id_);
	try {
		return service_.call(peer, method, request, {model::Deadline::Time::max(), task_.stop().get()});
	} catch (const model::Error &error) {
		const std::string text = fmt::format("peer {} failed: {}", peer, peer::bare_text(error));
		if (error.kind() == kWrongInput || error.kind() == kBadRequest || error.kind() == kInsufficientStorage)
			throw model::Error(error.kind(), text);
		throw Disturbed(text);
	}
}

} /* namespace vecext::snapshot::backup */
