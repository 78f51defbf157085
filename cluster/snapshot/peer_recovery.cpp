/*
 * peer_recovery.cpp: see peer_recovery.h.
 */
#include "snapshot/peer_recovery.h"

#include <spdlog/spdlog.h>

#include <random>

#include "collection/metadata/placement.h"
#include "collection/table_of_content.h"
#include "shard/local_replicas.h"
#include "snapshot/compatibility.h"
#include "snapshot/loading.h"
#include "snapshot/refusals.h"

namespace vecext::snapshot {

namespace {

using MetadataPtr = std::shared_ptr<const model::CollectionMetadata>;
using MetadataChanges = std::vector<collection::MetadataChange>;

MetadataPtr find_metadata(const model::ClusterState &state, const std::string &name)
{
	const auto found = state.collections.find(name);
	return found == state.collections.end() ? nullptr : found->second;
}

MetadataPtr recoverable_metadata(const Context &context, const std::string &name)
{
	MetadataPtr metadata = find_metadata(*context.cluster->state(), name);
	if (!metadata)
		throw model::collection_not_found(name);
	require_no_migration(*metadata);
	return metadata;
}

/* Gives the cluster what a collection's snapshot needs. Other peers may do the same meanwhile. */
class Preparation {
public:
	Preparation(const Context &context, const CollectionContents &contents, const std::string &name)
		: context_(context), contents_(contents), name_(name)
	{
	}

	/* The collection as apply() would leave it. Throws what apply() would, and changes only `state`. */
	collection::StoredCollection preview(model::ClusterState *state) const
	{
		const MetadataChanges changes = missing(*state);
		collection::ChangeRules rules = context_.toc->rules();
		if (std::ranges::any_of(changes, collection::places_new_shards))
			rules.unfit = context_.cluster->unfit_peers();
		const MetadataPtr before = find_metadata(*state, name_);
		for (const collection::MetadataChange &change : changes)
			collection::apply_change(change, rules, state);
		for (const auto &[id, shard] : state->collections.at(name_)->shards)
			if ((!before || !before->shards.contains(id)) && rules.unfit.unreachable.contains(shard.leader))
				throw model::Error(
					model::ErrorKind::kUnavailable,
					fmt::format("no peer that may take shard {} answers. Start peer {}, or remove it from the cluster",
								id, shard.leader));
		collection::StoredCollection planned =
			collection::new_collection(*find_metadata(*state, name_), context_.toc->peer_id());
		check_collection_segments(contents_, planned);
		return planned;
	}

	void apply(const Task &task)
	{
		const MetadataChanges changes = missing();
		size_t left = changes.size();
		for (const collection::MetadataChange &change : changes) {
			task.require_wanted();
			left--;
			try {
				apply_one(change);
			} catch (const model::Error &) {
				if (missing().size() > left) /* else another peer was faster */
					throw;
			}
		}
		if (is_new_collection_)
			context_.cluster->apply(remaining_settings());
	}

	/* Whether apply() created the shard, so that its replicas have nothing worth keeping. */
	bool has_created(model::ShardId shard) const { return is_new_collection_ || new_shards_.contains(shard); }

private:
	MetadataChanges missing() const { return missing(*context_.cluster->state()); }

	MetadataChanges missing(const model::ClusterState &state) const
	{
		MetadataChanges changes;
		const MetadataPtr existing = find_metadata(state, name_);
		if (existing) {
			require_no_migration(*existing);
			check_settings(contents_, existing->config);
			check_routing(contents_, *existing);
		} else {
			changes.emplace_back(new_collection());
		}
		for (const auto &field : contents_.fields)
			if (!existing || !existing->fields.contains(field.first))
				changes.emplace_back(
					collection::EditCollection{name_, collection::CreateFieldIndex{field.first, field.second}});
		for (const auto &key : contents_.keys)
			if (!existing || !existing->shards.contains(*key.second.ids.begin()))
				changes.emplace_back(collection::ChangeShards{name_, new_key(state, key.first, key.second)});
		return changes;
	}

	/* Strict mode comes last, since it limits new indexes and not those that the collection had. */
	collection::AddCollection new_collection() const
	{
		collection::AddCollection added{name_, contents_.settings.request, contents_.ring, false};
		added.request.shard_number = added.request.shard_number.value_or(1);
		added.request.strict_mode.reset();
		return added;
	}

	collection::EditCollection remaining_settings() const
	{
		model::UpdateCollection update;
		update.params = contents_.settings.params;
		update.strict_mode = contents_.settings.request.strict_mode;
		return {name_, update};
	}

	static model::CreateShardKey new_key(const model::ClusterState &state, const model::ShardKey &key,
										 const KeyShards &shards)
	{
		std::vector<model::PeerId> homes(shards.homes.begin(), shards.homes.end());
		std::erase_if(homes, [&](model::PeerId peer) { return !collection::is_member(state, peer); });
		return {.key = key,
				.shards_number = static_cast<uint32_t>(shards.ids.size()),
				.replication_factor = shards.replicas > 0 ? std::optional(shards.replicas) : std::nullopt,
				.placement = homes.empty() ? std::nullopt : std::optional(homes),
				.is_partial = shards.is_filling,
				.ids = {shards.ids.begin(), shards.ids.end()}};
	}

	void warn_of_lost_homes(const model::CreateShardKey &created) const
	{
		std::set<model::PeerId> lost = contents_.keys.at(created.key).homes;
		for (const model::PeerId peer : created.placement.value_or(std::vector<model::PeerId>()))
			lost.erase(peer);
		if (!lost.empty())
			spdlog::warn("collection {}: the placement of the shard key {} names the peers [{}], which this cluster "
						 "lacks. Its replicas go to {}",
						 name_, printable(model::quoted(created.key)), fmt::join(lost, ", "),
						 created.placement ? "the rest of the placement" : "any peers");
	}

	void apply_one(const collection::MetadataChange &change)
	{
		if (const auto *shards = std::get_if<collection::ChangeShards>(&change)) {
			context_.cluster->change_shards(name_, shards->operation);
			const auto &key = std::get<model::CreateShardKey>(shards->operation);
			new_shards_.insert(key.ids.begin(), key.ids.end());
			warn_of_lost_homes(key);
		} else {
			context_.cluster->apply(change);
			is_new_collection_ = is_new_collection_ || std::holds_alternative<collection::AddCollection>(change);
		}
	}

	const Context &context_;
	const CollectionContents &contents_;
	const std::string &name_;
	bool is_new_collection_ = false;
	std::set<model::ShardId> new_shards_;
};

/* A replica that is too many beside the leader's. Those that were active `before` stay, since their peers run. */
std::optional<model::PeerId> surplus_replica(const model::ShardPlacement &shard, const model::ShardPlacement &before,
											 size_t factor)
{
	std::vector<model::PeerId> others;
	for (const auto &replica : shard.replicas)
		if (replica.first != shard.leader && replica.second != model::ReplicaState::kListener &&
			!shard.leaving.contains(replica.first) && !shard.transfers.contains(replica.first))
			others.push_back(replica.first);
	if (others.size() < factor)
		return std::nullopt;
	std::stable_partition(others.begin(), others.end(), [&](model::PeerId peer) { return before.is_readable(peer); });
	return others.back();
}

/* Puts the shards of a snapshot into a collection that has them all. */
class PeerRecovery {
public:
	PeerRecovery(const Context &context, const std::string &name, Task &task)
		: context_(context), name_(name), self_(context.toc->peer_id()),
		  begun_with_(recoverable_metadata(context, name)),
		  definition_(collection::new_collection(*begun_with_, self_)), task_(task)
	{
	}

	const collection::StoredCollection &definition() const { return definition_; }

	/* For Priority::kReplica. False if no other peer has an active replica. */
	bool keeps_replica(model::ShardId id) const
	{
		const model::ShardPlacement shard = placement(id);
		const auto source = std::find_if(shard.replicas.begin(), shard.replicas.end(), [&](const auto &replica) {
			return replica.first != self_ && shard.is_readable(replica.first);
		});
		if (source == shard.replicas.end())
			return false;
		spdlog::warn("{}: shard {} keeps the points of peer {}. To restore the snapshot's, use priority `snapshot`",
					 task_.subject(), id, source->first);
		if (!shard.replicas.contains(self_))
			context_.cluster->change_shards(name_,
											model::ReplicateShard{{.shard = id, .from = source->first, .to = self_}});
		return true;
	}

	void restore(const ShardsContents &shards)
	{
		if (shards.empty())
			return;
		const MetadataPtr before = replace(shards);
		await_followers();
		for (const auto &shard : shards)
			drop_surplus(shard.first, before->shards.at(shard.first));
		for (const auto &shard : shards)
			if (!collection::is_home(*context_.cluster->state(), before->shards.at(shard.first), self_))
				spdlog::warn(
					"{}: shard {} is now outside the placement of its key. POST /cluster/rebalance moves it back",
					task_.subject(), shard.first);
	}

	/* The slow steps come first for all shards, so that the exchanges follow one another closely.
	 * Returns the collection as it was before those. */
	MetadataPtr replace(const ShardsContents &shards)
	{
		const std::unique_ptr<collection::StagedShards> staged = load_new_rows(context_, shards, definition_, task_);
		for (const auto &shard : shards) {
			task_.begin_step(fmt::format("taking the lead of shard {}", shard.first));
			lead(shard.first);
		}
		MetadataPtr before = current();
		for (const auto &shard : shards)
			retry_with_lists(context_, name_, *staged, task_, [&] { exchange(*staged, shard.first); });
		return before;
	}

private:
	/* The staged rows were checked against the collection as it was at the start. */
	MetadataPtr current() const
	{
		MetadataPtr now = recoverable_metadata(context_, name_);
		if (now->number != begun_with_->number)
			throw model::bad_request("collection `" + name_ + "` was created anew during the recovery. Try again");
		return now;
	}

	model::ShardPlacement placement(model::ShardId id) const
	{
		const MetadataPtr now = current();
		if (ring_members(now->shards, id) != ring_members(begun_with_->shards, id))
			throw model::bad_request("the shards of collection `" + name_ + "` were changed during the recovery");
		return now->shards.at(id);
	}

	void lead(model::ShardId id) const
	{
		placement(id);
		context_.cluster->lead_shard(name_, id, *task_.stop());
	}

	/* Another peer may be restoring the same shard. Random pauses let one of the two keep the lead long enough. */
	void exchange(const collection::StagedShards &staged, model::ShardId id) const
	{
		task_.begin_step(fmt::format("exchanging shard {}", id));
		std::random_device random;
		std::uniform_int_distribution<int> milliseconds(50, 1000);
		retry_while_locked(task_, [&] {
			while (!try_exchange(staged, id))
				task_.pause(std::chrono::milliseconds(milliseconds(random)));
		});
	}

	bool try_exchange(const collection::StagedShards &staged, model::ShardId id) const
	{
		lead(id);
		const std::shared_ptr<collection::Collection> collection = context_.toc->get(name_);
		placement(id);
		try {
			collection->replace_replica(staged, id);
			return true;
		} catch (const shard::NotLeader &) {
			return false;
		}
	}

	/* A follower that needs a full copy serves its old rows until it learns that it is dead. The rows are restored by
	 * now, so an error must not fail the recovery. */
	void await_followers() const
	{
		try {
			context_.cluster->await_known(name_);
		} catch (const model::Error &error) {
			spdlog::warn("{}: a peer may still serve the old points: {}", task_.subject(), error.what());
		}
	}

	/* The rows are restored by now, and a replica too many does no harm. A later leader decides for itself. */
	void drop_surplus(model::ShardId id, const model::ShardPlacement &before) const
	{
		try {
			for (size_t most = before.replicas.size(); most > 0; most--) {
				const model::ShardPlacement now = placement(id);
				const std::optional<model::PeerId> peer =
					surplus_replica(now, before, collection::wanted_replicas(current()->config, now));
				if (now.leader != self_ || !peer)
					return;
				context_.cluster->change_shards(name_, model::DropReplica{id, *peer});
			}
		} catch (const model::Error &error) {
			spdlog::warn("{}: shard {} keeps more replicas than it needs: {}", task_.subject(), id, error.what());
		}
	}

	const Context &context_;
	const std::string &name_;
	const model::PeerId self_;
	const MetadataPtr begun_with_;
	const collection::StoredCollection definition_;
	Task &task_;
};

} /* namespace */

void recover_collection_on_peer(const Context &context, const Entry &archive, const std::string &name,
								Priority priority, Task &task)
{
	CollectionContents contents = collection_contents(Folder::of_archive(archive), context.codec);
	Preparation preparation(context, contents, name);
	model::ClusterState state = *context.cluster->state();
	check_loadable(context, contents.shards, preparation.preview(&state), task);
	task.begin_step("preparing the collection");
	preparation.apply(task);

	PeerRecovery recovery(context, name, task);
	if (priority == Priority::kReplica)
		std::erase_if(contents.shards, [&](const auto &shard) {
			return !preparation.has_created(shard.first) && recovery.keeps_replica(shard.first);
		});
	recovery.restore(contents.shards);
}

void recover_shard_on_peer(const Context &context, const Entry &archive, const std::string &name, model::ShardId shard,
						   Priority priority, Task &task)
{
	PeerRecovery recovery(context, name, task);
	if (!recovery.definition().placement.contains(shard))
		throw shard_not_found(shard);
	ShardsContents shards;
	shards.emplace(shard, shard_contents(Folder::of_archive(archive)));
	check_shard_segments(shards, recovery.definition());
	if (priority != Priority::kReplica || !recovery.keeps_replica(shard))
		recovery.restore(shards);
}

void check_on_peer(const Context &context, const CollectionContents &contents, const std::string &name,
				   model::ClusterState *state, Task &task)
{
	check_ids(contents.shards, Preparation(context, contents, name).preview(state), task);
}

void prepare_on_peer(const Context &context, const CollectionContents &contents, const std::string &name, Task &task)
{
	Preparation(context, contents, name).apply(task);
}

void replace_on_peer(const Context &context, const Entry &archive, const std::string &name,
					 const std::vector<model::ShardId> &shards, Task &task)
{
	PeerRecovery recovery(context, name, task);
	model::ClusterState state = *context.cluster->state();
	CollectionContents contents = collection_contents(Folder::of_archive(archive), context.codec);
	Preparation(context, contents, name).preview(&state);
	ShardsContents own;
	for (const model::ShardId id : shards)
		if (!recovery.definition().placement.contains(id) || !own.insert(contents.shards.extract(id)).inserted)
			throw shard_not_found(id);
	recovery.replace(own);
}

} /* namespace vecext::snapshot */
