/*
 * cluster_snapshot.cpp: Cluster's proof that a snapshot of this peer's tables lacks no acknowledged update.
 */
#include <fmt/core.h>

#include <algorithm>

#include "base/scheduling/retries.h"
#include "collection/table_of_content.h"
#include "dispatch/cluster.h"
#include "peer/messages.h"
#include "replication/replication.h"

namespace vecext::dispatch {

namespace {

constexpr std::chrono::seconds kWaitForProof{5};

/* The shards that the peer may serve, with the stamps of their tables. */
std::map<model::ShardId, model::Stamp> readable_tables(const model::CollectionMetadata &collection, model::PeerId peer)
{
	std::map<model::ShardId, model::Stamp> tables;
	for (const auto &[id, shard] : collection.shards)
		if (shard.is_readable(peer))
			tables[id] = shard.table_of(peer);
	return tables;
}

/* Of one collection, or of all if the name is empty. */
bool have_same_replicas(const collection::TableOfContent &toc, const model::ClusterState &state,
						const std::string &name)
{
	return std::ranges::all_of(state.collections, [&](const auto &named) {
		if (!name.empty() && named.first != name)
			return true;
		const auto found = toc.find(named.first);
		return found && found->number() == named.second->number &&
			   readable_tables(*found->metadata(), toc.peer_id()) == readable_tables(*named.second, toc.peer_id());
	});
}

bool try_to_catch_up(consensus::Store &store)
{
	try {
		store.change([](model::ClusterState *) {}, kWaitForProof);
		return true;
	} catch (const model::Error &) {
		return false;
	}
}

} /* namespace */

/* A replica that is active in the newest state has every acknowledged update. */
void Cluster::confirm_tables(const std::string &name, std::optional<model::ShardId> shard)
{
	try {
		const std::string own_name = name.empty() ? "" : find_current(name, std::nullopt, std::nullopt)->name();
		if (!try_to_catch_up(store_))
			for (const std::string &each : name.empty() ? toc_.names() : std::vector{own_name})
				confirm_as_leader(each, shard);
		const auto has_followed = [&] {
			return !replication_.is_suspended() && have_same_replicas(toc_, *store_.state(), own_name);
		};
		if (!scheduling::wait_until(Clock::now() + kWaitForProof, has_followed))
			throw model::internal("its tables have not followed the last change of its replicas");
	} catch (const model::Error &error) {
		if (error.kind() == model::ErrorKind::kNotFound)
			throw;
		throw model::Error(
			model::ErrorKind::kUnavailable,
			fmt::format("a snapshot of this peer could lack acknowledged updates: {}", peer::bare_text(error)));
	}
}

/* Without consensus, a leader still has the word of its followers. */
void Cluster::confirm_as_leader(const std::string &name, std::optional<model::ShardId> shard)
{
	const auto metadata = find_current(name, std::nullopt, std::nullopt)->metadata();
	for (const auto &entry : metadata->shards) {
		const model::ShardPlacement &placement = entry.second;
		if (shard.value_or(entry.first) != entry.first || !placement.replicas.contains(toc_.peer_id()))
			continue;
		if (placement.leader != toc_.peer_id())
			throw model::internal(fmt::format("consensus does not answer, and peer {} leads shard {} of `{}`",
											  placement.leader, entry.first, name));
		replication_.read_confirmed({metadata->number, name, entry.first},
									{placement.epoch, false, Clock::now() + kWaitForProof, placement.routing}, [] {});
	}
}

} /* namespace vecext::dispatch */
