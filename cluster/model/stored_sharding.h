/*
 * stored_sharding.h: placements, migrations and rebalances as JSON, for consensus and the catalog.
 *
 * What was written is read back equal. Readers ignore unknown members, and throw std::exception
 * for a text of another form.
 */
#pragma once

#include "model/migration.h"
#include "model/rebalance.h"

namespace vecext::model {

std::string to_stored_json(const ShardPlacement &shard);
ShardPlacement shard_placement_from(std::string_view json);

std::string to_stored_json(const Sharding &sharding);
Sharding sharding_from(std::string_view json);

/* The moves never change, so they are stored apart from the progress. */
std::string to_stored_json(const PlannedMoves &moves);
PlannedMoves planned_moves_from(std::string_view json);
std::string to_stored_json(const Rebalance &progress);
Rebalance rebalance_from(std::string_view json);

} /* namespace vecext::model */
