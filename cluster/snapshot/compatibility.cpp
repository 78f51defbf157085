/*
 * compatibility.cpp: see compatibility.h.
 */
#include "snapshot/compatibility.h"

#include <spdlog/spdlog.h>

#include "snapshot/refusals.h"
#include "snapshot/rows.h"

namespace vecext::snapshot {

namespace {

model::Error incompatible(const std::string &reason)
{
	return model::wrong_input("Snapshot is not compatible with existing collection: " + reason);
}

template <class Vectors> void require_names(const Vectors &these, const Vectors &among, const char *lacking)
{
	for (const auto &vector : these)
		if (!among.contains(vector.first))
			throw incompatible(fmt::format("the {} lacks the vector `{}`", lacking, vector.first));
}

/* A ring of one shard places all points alike. */
bool depends_on_ring(const CollectionContents &contents)
{
	if (!contents.has_custom_sharding())
		return contents.shard_count() > 1;
	return std::any_of(contents.keys.begin(), contents.keys.end(),
					   [](const auto &key) { return key.second.ids.size() > 1; });
}

void require_same_key(const model::ShardKey &key, const KeyShards &snapshot, const KeyShards &existing)
{
	const std::string shown = printable(model::quoted(key));
	if (snapshot.ids != existing.ids)
		throw incompatible(
			fmt::format("the shard key {} has the shards [{}] in the collection, and [{}] in the snapshot", shown,
						fmt::join(existing.ids, ", "), fmt::join(snapshot.ids, ", ")));
	if (snapshot.is_filling != existing.is_filling)
		throw incompatible(fmt::format("the shard key {} is Partial only in the {}. Delete the key first", shown,
									   existing.is_filling ? "collection" : "snapshot"));
}

void require_free_ids(const model::ShardKey &key, const KeyShards &snapshot, const model::Placement &existing)
{
	for (const model::ShardId id : snapshot.ids)
		if (existing.contains(id))
			throw incompatible(
				fmt::format("shard {} belongs to the shard key {} in the snapshot, and to another in the collection",
							id, printable(model::quoted(key))));
}

/* Returns the names of the vectors that have no column. */
std::vector<std::string> check_segments(const ShardsContents &shards, const collection::StoredCollection &definition)
{
	const shard::ShardSchema schema = collection::schema_of(definition);
	std::vector<std::string> unknown;
	for (const auto &shard : shards)
		for (const qdrant::Segment &segment : shard.second.segments)
			for (std::string &name : check_vectors(segment, schema))
				unknown.push_back(std::move(name));
	return unknown;
}

} /* namespace */

void require_no_migration(const model::CollectionMetadata &collection)
{
	if (const std::optional<model::Migration> &migration = collection.sharding.migration)
		throw model::bad_request(fmt::format(
			"Snapshots of collection `{}` cannot be created or recovered during {}. Finish or abort it first",
			collection.name, migration->is_resharding() ? "its resharding" : "replicate_points"));
}

/* With custom sharding, shard_number is only a default for new keys. */
void check_settings(const CollectionContents &contents, const model::CollectionConfig &existing)
{
	const model::CreateCollection &snapshot = contents.settings.request;
	require_names(snapshot.vectors, existing.vectors, "collection");
	require_names(existing.vectors, snapshot.vectors, "snapshot");
	require_names(snapshot.sparse_vectors, existing.sparse_vectors, "collection");
	if (contents.has_custom_sharding() != (existing.sharding_method == model::ShardingMethod::kCustom))
		throw incompatible("only one of them has custom sharding");
	if (!contents.has_custom_sharding() && contents.shard_count() != existing.shard_number)
		throw incompatible(fmt::format("the collection has {} shards, and the snapshot has {}", existing.shard_number,
									   contents.shard_count()));
}

void check_routing(const CollectionContents &contents, const model::CollectionMetadata &existing)
{
	if (contents.ring != existing.ring && depends_on_ring(contents))
		throw incompatible("one of them places points in shards as vecext 0.1.0 did. Restore it under a new name");
	const ShardKeys keys = shard_keys_of(existing.shards, existing.config.replication_factor);
	for (const auto &key : contents.keys) {
		if (const auto found = keys.find(key.first); found != keys.end())
			require_same_key(key.first, key.second, found->second);
		else
			require_free_ids(key.first, key.second, existing.shards);
	}
}

/* Segments may still have a vector that was deleted while the snapshot was made. */
void check_collection_segments(const CollectionContents &contents, const collection::StoredCollection &definition)
{
	const std::vector<std::string> unknown = check_segments(contents.shards, definition);
	if (!unknown.empty())
		spdlog::warn("collection {}: the snapshot's config.json lacks the vector `{}`, so it is left out",
					 definition.name, printable(unknown.front()));
	if (contents.shards.size() < contents.shard_count())
		spdlog::warn("collection {}: the snapshot has only {} of the {} shards. Restore those of the other peers too",
					 definition.name, contents.shards.size(), contents.shard_count());
}

void check_shard_segments(const ShardsContents &shards, const collection::StoredCollection &definition)
{
	if (const std::vector<std::string> unknown = check_segments(shards, definition); !unknown.empty())
		throw incompatible("the collection lacks the vector `" + printable(unknown.front()) + "`");
}

} /* namespace vecext::snapshot */
