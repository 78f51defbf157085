/*
 * update_outcome.h: what became of an update of one shard.
 */
#pragma once

#include <cstdint>
#include <optional>

#include "model/point_id.h"

namespace vecext::shard {

struct UpdateOutcome {
	/* Unset if the update's turn did not come in time. Then nothing was done. */
	std::optional<uint64_t> operation;
	/* The first point that had to exist and did not. The part that Qdrant applies is committed. */
	std::optional<model::PointId> missing;
};

} /* namespace vecext::shard */
