/*
 * restoring.cpp: restore() of coordinator.h.
 */
#include "snapshot/backup/coordinator.h"

#include <spdlog/spdlog.h>

#include "collection/table_of_content.h"
#include "model/names.h"
#include "peer/network.h"
#include "snapshot/backup/room.h"
#include "snapshot/peer_recovery.h"
#include "snapshot/recovery.h"
#include "snapshot/refusals.h"

namespace vecext::snapshot::backup {

namespace {

constexpr std::chrono::seconds kLongestStandstill{60};
constexpr std::chrono::milliseconds kReplicaGlance{100};

collection::ChangeAliases alias_changes(const StorageContents &backup)
{
	collection::ChangeAliases change;
	for (const auto &[alias, collection] : backup.aliases)
		change.actions.emplace_back(model::CreateAlias{collection, alias});
	return change;
}

void require_success(const collection::ChangeOutcome &outcome)
{
	if (outcome.error)
		throw model::Error(*outcome.error);
}

CollectionContents check_collection(const Context &context, const std::string &name, const Entry &archive,
									model::ClusterState *state, Task &task)
{
	if (const auto problem = name.empty() ? "it is empty" : model::name_problem(name, model::kMaxCollectionName))
		throw model::wrong_input("The name is invalid: " + *problem);
	CollectionContents contents = collection_contents(Folder::of_archive(archive), context.codec);
	if (contents.shards.size() != contents.shard_count())
		throw model::wrong_input(fmt::format("This is one peer's snapshot with only {} of {} shards, and not a backup. "
											 "Unpack it with tar, and restore each collection",
											 contents.shards.size(), contents.shard_count()));
	if (context.cluster) {
		check_on_peer(context, contents, name, state, task);
		find_leaders(context, name, task);
	} else
		check_recovery(context, archive, name, state, task);
	return contents;
}

void check_backup(Service &service, const StorageContents &backup, Task &task)
{
	const Context &context = service.context();
	RoomCheck room(service, task);
	task.begin_step("checking the backup");
	model::ClusterState state = newest_state(context);
	for (const auto &[name, archive] : backup.collections) {
		try {
			const CollectionContents contents = check_collection(context, name, archive, &state, task);
			room.add(contents, *state.collections.at(name));
		} catch (const model::Error &error) {
			throw with_context(error, "collection " + printable(name));
		}
	}
	require_success(collection::apply_change(alias_changes(backup), context.toc->rules(), &state));
	room.ask_all();
}

void restore_at_leaders(Service &service, const std::string &name, const Entry &archive, Task &task)
{
	const Context &context = service.context();
	task.begin_step("restoring collection " + name);
	const CollectionContents contents = collection_contents(Folder::of_archive(archive), context.codec);
	prepare_on_peer(context, contents, name, task);
	find_leaders(context, name, task);
	model::CollectionMetadata metadata = *collection::collection_named(newest_state(context), name);
	std::erase_if(metadata.shards, [&](const auto &shard) { return !contents.shards.contains(shard.first); });
	Job job(service, task, archive.bytes);
	job.assign(metadata);
	job.start(Method::kLoad, pb::STARTED);
	job.await_all(pb::DONE);
}

struct Repairs {
	size_t missing = 0;      /* replicas of the backup's collections, on running peers */
	bool is_running = false; /* in any collection, since repairs wait for one another */
};

Repairs repairs_of(const ClusterCalls &cluster, const StorageContents &backup)
{
	using enum model::ReplicaState;
	Repairs repairs;
	const auto state = cluster.state();
	for (const auto &[name, collection] : state->collections)
		for (const auto &shard : collection->shards)
			for (const auto &[peer, replica] : shard.second.replicas)
				if (replica != kActive && replica != kListener && !cluster.network->is_silent(peer)) {
					repairs.missing += backup.collections.count(name);
					repairs.is_running = repairs.is_running || ((replica == kRecovery || replica == kPartial) &&
																!cluster.network->is_silent(shard.second.leader));
				}
	return repairs;
}

void await_replicas(const ClusterCalls &cluster, const StorageContents &backup, Task &task)
{
	task.begin_step("waiting for the other replicas");
	cluster.catch_up();
	std::chrono::milliseconds standstill{0};
	for (size_t fewest = SIZE_MAX; fewest > 0; task.pause(kReplicaGlance)) {
		const Repairs repairs = repairs_of(cluster, backup);
		if (repairs.missing < fewest)
			standstill = {};
		else if (!repairs.is_running)
			standstill += kReplicaGlance;
		fewest = std::min(fewest, repairs.missing);
		if (standstill > kLongestStandstill)
			throw model::Error(
				model::ErrorKind::kUnavailable,
				fmt::format("all points are restored, but {} replicas are not being copied. See /cluster/telemetry",
							repairs.missing));
	}
}

} /* namespace */

void restore(Service &service, const Entry &archive, Task &task)
{
	const Context &context = service.context();
	const StorageContents backup = storage_contents(Folder::of_archive(archive));
	const std::shared_ptr<void> announced = service.offer(kRestoreJob, nullptr);
	require_no_restore(service, context.toc->peer_id());
	check_backup(service, backup, task);
	if (!context.cluster) {
		for (const auto &[name, inner] : backup.collections) {
			task.set_collection(name);
			recover_collection(context, inner, name, task);
		}
		return require_success(context.toc->apply(alias_changes(backup)));
	}
	for (const auto &[name, inner] : backup.collections)
		restore_at_leaders(service, name, inner, task);
	model::ClusterState state = newest_state(context);
	require_success(collection::apply_change(alias_changes(backup), context.toc->rules(), &state));
	context.cluster->apply(alias_changes(backup));
	await_replicas(*context.cluster, backup, task);
}

} /* namespace vecext::snapshot::backup */
