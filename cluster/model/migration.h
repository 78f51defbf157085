/*
 * migration.h: points on their way between shards, by resharding or by replicate_points.
 * cluster/resharding/README.md explains the stages.
 */
#pragma once

#include <compare>
#include <string>

#include "model/placement.h"
#include "model/point_id.h"

namespace vecext::model {

/* The last two are replicate_points: into a Partial key, and into an active one. */
enum class MigrationKind : uint8_t { kUp, kDown, kPromotion, kMerge };
inline constexpr std::string_view kMigrationKindNames[] = {"up", "down", "promotion", "merge"};

enum class MigrationStage : uint8_t {
	kStarting,  /* until all peers know of it */
	kCopying,   /* relays run */
	kCopied,    /* after finish_migrating_points; relays still run */
	kDraining,  /* updates wait, and relays bring the last changes */
	kSwitching, /* updates wait, and reads take the new way */
	kSwitched,  /* all requests take the new way; commit_read_hash_ring is done */
	kCommitted, /* after commit_write_hash_ring */
	kFinishing, /* the old shards delete what has moved */
	kAborting,  /* the targets delete what has arrived */
};
inline constexpr std::string_view kMigrationStageNames[] = {
	"starting", "copying", "copied", "draining", "switching", "switched", "committed", "finishing", "aborting"};

constexpr std::string_view name_of(MigrationStage stage)
{
	return kMigrationStageNames[static_cast<size_t>(stage)];
}

struct RelayRoute {
	ShardId to = 0, from = 0;
	auto operator<=>(const RelayRoute &) const = default;
};

/* The target has each point as the source has it, unless the source changed it after `operation`
 * or the copy has yet to reach it. */
struct RelayCursor {
	uint64_t operation = 0;
	std::optional<PointId> copy_from{}; /* unset when all is copied */
	uint64_t copied = 0;                /* points so far */
	bool operator==(const RelayCursor &) const = default;
};

struct RelayState {
	std::optional<RelayCursor> cursor{};
	bool is_drained = false; /* in this attempt at kDraining */

	bool is_copied() const { return cursor && !cursor->copy_from; }
	bool operator==(const RelayState &) const = default;
};

struct Migration {
	MigrationKind kind = MigrationKind::kUp;
	MigrationStage stage = MigrationStage::kStarting;
	Stamp id = 0;
	std::optional<ShardKey> key{}; /* that is resharded or gets the points */
	ShardId shard = 0;             /* that resharding adds or removes */
	PeerId peer = 0;               /* of that shard, at the start */
	bool is_driven = false;        /* the cluster takes the operator's steps itself */
	std::string filter{};          /* of replicate_points, in the peers' wire format; empty for all points */
	std::map<RelayRoute, RelayState> relays{};
	std::set<ShardId> cleaning{}; /* their leaders are to delete the points that belong elsewhere */
	bool must_abort = false;      /* one of its shards may have lost updates, so the cursors are wrong */

	bool is_resharding() const { return kind == MigrationKind::kUp || kind == MigrationKind::kDown; }
	bool has_switched() const { return stage >= MigrationStage::kSwitching && stage != MigrationStage::kAborting; }
	bool pauses_updates() const { return stage == MigrationStage::kDraining || stage == MigrationStage::kSwitching; }
	bool runs_relays() const { return stage >= MigrationStage::kCopying && stage <= MigrationStage::kDraining; }
	bool operator==(const Migration &) const = default;
};

/* What a collection knows of its shards beyond their placements. */
struct Sharding {
	ShardId last_shard = 0; /* of those with a key; their ids are never reused */
	Stamp last_stamp = 0;
	std::optional<Migration> migration{};
	bool operator==(const Sharding &) const = default;
};

} /* namespace vecext::model */
