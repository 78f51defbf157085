/*
 * shard_operation.h: what operators ask of a collection's shards, as in POST /collections/{c}/cluster.
 */
#pragma once

#include <variant>
#include <vector>

#include "model/filter.h"
#include "model/migration.h"

namespace vecext::model {

struct TransferRequest {
	ShardId shard = 0;
	std::optional<ShardId> to_shard{}; /* names a relay */
	PeerId from = 0, to = 0;
	std::optional<TransferMethod> method{};
};

struct MoveShard : TransferRequest {};
struct ReplicateShard : TransferRequest {};
struct AbortTransfer : TransferRequest {};
struct RestartTransfer : TransferRequest {};

struct DropReplica {
	ShardId shard = 0;
	PeerId peer = 0;
};

struct CreateShardKey {
	ShardKey key;
	std::optional<uint32_t> shards_number{}, replication_factor{}; /* at least 1 */
	std::optional<std::vector<PeerId>> placement{};
	bool is_partial = false;    /* initial_state */
	std::vector<ShardId> ids{}; /* only a snapshot chooses them */
};

struct DropShardKey {
	ShardKey key;
};

struct ReplicatePoints {
	ShardKey from, to;
	std::optional<Filter> filter{};
};

struct StartResharding {
	MigrationKind direction = MigrationKind::kUp;
	std::optional<PeerId> peer{};
	std::optional<ShardKey> key{};
};

struct FinishMigratingPoints {};
struct CommitReadHashRing {};
struct CommitWriteHashRing {};
struct FinishResharding {};
struct AbortResharding {};

/* POST .../shards/{id}/cleanup */
struct CleanShard {
	ShardId shard = 0;
};

using ShardOperation =
	std::variant<MoveShard, ReplicateShard, AbortTransfer, RestartTransfer, DropReplica, CreateShardKey, DropShardKey,
				 ReplicatePoints, StartResharding, FinishMigratingPoints, CommitReadHashRing, CommitWriteHashRing,
				 FinishResharding, AbortResharding, CleanShard>;

} /* namespace vecext::model */
