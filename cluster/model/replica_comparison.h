/*
 * replica_comparison.h: whether the replicas of a shard have the same points.
 */
#pragma once

#include "model/inspection.h"

namespace vecext::model {

struct ComparisonRequest {
	static constexpr uint64_t kDefaultLimit = 100, kMaxLimit = 10000;

	std::optional<uint64_t> shard{}; /* unset: all */
	uint64_t limit = kDefaultLimit;  /* of the points that the answer names */
};

/* From good to bad. */
enum class Likeness : uint8_t { kEqual, kIncomplete, kDifferent };
inline constexpr std::string_view kLikenessNames[] = {"equal", "incomplete", "different"};

struct ComparedReplica {
	ReplicaState state = ReplicaState::kActive;
	std::string error{}; /* why it was not compared to the end; "" if it was */
	uint64_t operation = 0;
	/* Of its points except the unsettled ones. Replicas that agree have the same, also during updates. */
	uint64_t points = 0, digest = 0;
};

struct PointDifference {
	PointId id;
	std::map<PeerId, std::optional<uint64_t>> digests; /* unset: that replica lacks the point */
};

struct ShardComparison {
	ShardId shard = 0;
	PeerId leader = 0;
	Likeness likeness = Likeness::kEqual;
	std::map<PeerId, ComparedReplica> replicas{};
	uint64_t differing = 0;
	uint64_t unsettled = 0; /* points whose last update some replica lacked at each look */
	/* The first of both, by ascending id. */
	std::vector<PointDifference> differences{};
	std::vector<PointId> unsettled_ids{};
};

} /* namespace vecext::model */
