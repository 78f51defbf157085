/*
 * shard_keys.h: shard_key_mapping.json, which says which shards belong to each key.
 *
 *   [{"key": "a", "shard_ids": [1, 2]}, {"key": 7, "shard_ids": [3]}]
 *   {"a": [1, 2], "7": [3]}      the older form; all its keys are strings, as Qdrant reads them too
 *
 * A key may also have "replication_factor" and "placement". Qdrant does not write these two.
 */
#pragma once

#include "model/placement.h"
#include "snapshot/tar_index.h"

namespace vecext::snapshot {

inline constexpr char kShardKeysFile[] = "shard_key_mapping.json";

struct KeyShards {
	std::set<model::ShardId> ids;
	bool is_filling = false; /* not in this file: all replicas are Partial in replica_state.json */
	uint32_t replicas = 0;   /* 0: as the collection says */
	std::set<model::PeerId> homes;
};

using ShardKeys = std::map<model::ShardKey, KeyShards>;

/* Version 0.3.0 did not store a key's factor. So a key whose shards all have more replicas than the collection's
 * `factor` keeps that many. */
ShardKeys shard_keys_of(const model::Placement &placement, uint32_t factor);

/* The shards among which the points of this one are spread: those of its key, or all. Empty if it is absent. */
std::vector<model::ShardId> ring_members(const model::Placement &placement, model::ShardId shard);

std::string shard_keys_json(const ShardKeys &keys);

/* Each key has shards, and no shard has two keys. */
ShardKeys read_shard_keys(const Entry &file);

} /* namespace vecext::snapshot */
