/*
 * shard_keys.h: shard_key_mapping.json, which says which shards belong to each key.
 *
 *   [{"key": "a", "shard_ids": [1, 2]}, {"key": 7, "shard_ids": [3]}]
 *   {"a": [1, 2], "7": [3]}      the older form; all its keys are strings, as Qdrant reads them too
 */
#pragma once

#include "model/placement.h"
#include "snapshot/tar_index.h"

namespace vecext::snapshot {

inline constexpr char kShardKeysFile[] = "shard_key_mapping.json";

struct KeyShards {
	std::set<model::ShardId> ids;
	bool is_filling = false; /* not in this file: all replicas are Partial in replica_state.json */
};

using ShardKeys = std::map<model::ShardKey, KeyShards>;

ShardKeys shard_keys_of(const model::Placement &placement);

/* The shards among which the points of this one are spread: those of its key, or all. Empty if it is absent. */
std::vector<model::ShardId> ring_members(const model::Placement &placement, model::ShardId shard);

std::string shard_keys_json(const ShardKeys &keys);

/* Each key has shards, and no shard has two keys. */
ShardKeys read_shard_keys(const Entry &file);

} /* namespace vecext::snapshot */
