/*
 * contents.h: what an archive holds, found from its names and small files. No point is read.
 *
 * A shard's snapshot:      segments/, wal/
 * A collection's:          a folder like that for each shard, named by its number and with
 *                          replica_state.json; config.json, payload_index.json, shard_key_mapping.json
 * The whole storage's:     snapshots of collections; config.json with collections_mapping and
 *                          collections_aliases
 *
 * A snapshot of another kind than asked for is refused with the way to restore it.
 */
#pragma once

#include "model/cluster_state.h"
#include "snapshot/codec.h"
#include "snapshot/qdrant/segment.h"
#include "snapshot/shard_keys.h"

namespace vecext::snapshot {

struct ShardContents {
	std::vector<qdrant::Segment> segments;
	Folder wal;
	std::optional<PayloadFields> fields{}; /* that its log's filters were read by; a shard's snapshot does not tell */
	bool may_be_half_flushed = false;      /* Qdrant may have ended after it wrote only some segments */
};

using ShardsContents = std::map<model::ShardId, ShardContents>;

struct CollectionContents {
	CollectionSettings settings;
	PayloadFields fields;
	model::RingVersion ring = model::RingVersion::kQdrant;
	ShardsContents shards; /* a peer's snapshot has only those that the peer held */
	ShardKeys keys;        /* of all peers */

	bool has_custom_sharding() const { return settings.request.sharding_method == model::ShardingMethod::kCustom; }
	size_t shard_count() const; /* on all peers */
};

struct StorageContents {
	std::map<std::string, Entry> collections;
	std::map<std::string, std::string> aliases; /* to names of collections */
};

ShardContents shard_contents(const Folder &archive);
CollectionContents collection_contents(const Folder &archive, const Codec &codec);
StorageContents storage_contents(const Folder &archive);

} /* namespace vecext::snapshot */
