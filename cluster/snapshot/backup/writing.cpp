/*
 * writing.cpp: write() of coordinator.h.
 */
#include "snapshot/backup/coordinator.h"

#include <fmt/core.h>

#include <utility>

#include "collection/table_of_content.h"
#include "snapshot/compatibility.h"
#include "snapshot/creation.h"

namespace vecext::snapshot::backup {

namespace {

/* Settings and payload indexes may differ, since they change no point. */
bool have_same_shape(const model::CollectionMetadata &before, const model::CollectionMetadata &after)
{
	const auto same_shard = [](const auto &a, const auto &b) {
		return a.first == b.first && a.second.routing == b.second.routing && a.second.is_filling == b.second.is_filling;
	};
	return before.number == after.number && before.ring == after.ring && before.last_column == after.last_column &&
		   before.vectors.size() == after.vectors.size() && !after.sharding.migration &&
		   std::ranges::equal(before.shards, after.shards, same_shard);
}

/* A single node's metadata has attached tables, and no placements. */
model::ClusterState saved_state(const Context &context)
{
	model::ClusterState state = newest_state(context);
	if (context.cluster)
		return state;
	for (const auto &named : std::exchange(state.collections, {})) {
		const auto found = context.toc->find(named.first);
		const collection::StatePtr now = found ? found->state() : nullptr;
		if (!now || now->stored.attached)
			continue;
		const auto placed = std::make_shared<model::CollectionMetadata>(*now->metadata);
		placed->shards = now->placement();
		state.collections[named.first] = placed;
	}
	return state;
}

void require_same_state(const model::ClusterState &before, const model::ClusterState &after)
{
	const auto same = [](const auto &a, const auto &b) { return have_same_shape(*a.second, *b.second); };
	if (before.aliases != after.aliases || !std::ranges::equal(before.collections, after.collections, same))
		throw Disturbed("collections or aliases were changed while the backup began");
}

void require_all_shards(const model::CollectionMetadata &collection)
{
	require_no_migration(collection);
	for (const auto &[id, shard] : collection.shards)
		if (shard.replicas.empty())
			throw model::Error(model::ErrorKind::kUnavailable,
							   fmt::format("shard {} of collection `{}` has no active replica", id, collection.name));
}

WrittenSegments pull_segments(Job &job, const Job::Peers &peers, Task &task, files::Sink *sink)
{
	WrittenSegments written;
	for (const model::PeerId peer : peers) {
		pb::Reply block;
		while (!block.yes()) {
			block = job.call(peer, Method::kPull);
			sink->append(block.data());
			task.advance(block.data().size());
		}
		for (const auto &segment : block.shards())
			written.shards[segment.first] = segment.second;
		for (const auto &folder : block.versions())
			written.versions[folder.first] = std::max(written.versions[folder.first], folder.second);
	}
	return written;
}

} /* namespace */

void write(Service &service, const std::string &stamp, Task &task, NewArchive *sink)
{
	const Context &context = service.context();
	task.begin_step("preparing the leaders for a backup");
	require_no_restore(service);
	for (const auto &named : newest_state(context).collections)
		find_leaders(context, named.first, task);
	const model::ClusterState state = saved_state(context);
	Job job(service, task, nullptr);
	std::map<std::string, Job::Peers> leaders;
	for (const auto &[name, metadata] : state.collections) {
		require_all_shards(*metadata);
		leaders[name] = job.assign(*metadata);
	}
	job.start(Method::kSave, pb::READY);
	if (context.cluster)
		job.call_all(Method::kHold);
	job.call_all(Method::kCut);
	require_no_restore(service);
	require_same_state(state, saved_state(context));
	job.await_all(pb::CONFIRMED);

	task.begin_step("collecting the shards", 0, "bytes");
	StorageWriter archive(context, stamp, sink);
	for (const auto &named : state.collections)
		archive.add(named.first, [&](files::Sink *inner) {
			const WrittenSegments written = pull_segments(job, leaders.at(named.first), task, inner);
			finish_snapshot(context, collection::new_collection(*named.second, context.toc->peer_id()),
							named.second->shards, written, inner);
		});
	archive.finish(state.aliases);
}

} /* namespace vecext::snapshot::backup */
