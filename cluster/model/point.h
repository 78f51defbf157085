/*
 * point.h: points as written, read and scored.
 */
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "model/payload.h"
#include "model/point_id.h"
#include "model/shard_key.h"
#include "model/vector.h"

namespace vecext::model {

struct Point {
	PointId id;
	NamedVectors vectors; /* no InferenceInput below the dispatcher */
	std::optional<Payload> payload;
};

using OrderValue = std::variant<int64_t, double>;

/* What reads return; unset fields are left out of the response. */
struct Record {
	PointId id;
	std::optional<Payload> payload;
	std::optional<NamedVectors> vectors;
	std::optional<ShardKey> shard_key;
	std::optional<OrderValue> order_value;
};

/* What one prefetch says about a point. */
struct PrefetchResult {
	bool is_found = false;
	std::optional<float> score{};           /* unset if the prefetch gives no scores */
	std::vector<PrefetchResult> prefetch{}; /* one for each of its own prefetches, if it found the point */
};

struct ScoredPoint {
	PointId id;
	uint64_t version = 0;
	float score = 0;
	std::optional<Payload> payload;
	std::optional<NamedVectors> vectors;
	std::optional<ShardKey> shard_key;
	std::optional<OrderValue> order_value;
	std::vector<PrefetchResult> prefetch{}; /* with_prefetch_scores: one for each prefetch. Shards never set it. */
};

} /* namespace vecext::model */
