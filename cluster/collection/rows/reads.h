/*
 * reads.h: spreads a read from SQL over the shards, and merges their rows.
 *
 * A scan takes the shard keys one after the other, and each in the order of ids. Its cursor names only a key and an id,
 * so it stays valid through moves and resharding, and on any peer.
 */
#pragma once

#include "collection/state.h"
#include "model/rows.h"

namespace vecext::collection {

/* Returns the answer of vecext/row_format.h. Unlike the API's reads, it fails if a shard has no replica left. */
std::string read_rows(const State &state, const model::SharedRowQuery &query, const shard::ReadOptions &options);

/* One of the guard's points that is gone, has appeared, or has another version or stamp. */
std::optional<model::PointId> first_changed(const State &state, const shard::Selector &key,
											const model::RowGuard &guard, model::Deadline deadline);

/* One of the part's guarded points that was read under another stamp. A point that moves to another shard gets a
 * version from that shard's counter, so versions can be compared only under one stamp. */
std::optional<model::PointId> first_rerouted(const State &state, const shard::UpdatePart &part);

bool has_shard_keys(const State &state);

} /* namespace vecext::collection */
