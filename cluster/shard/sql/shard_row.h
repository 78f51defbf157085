/*
 * shard_row.h: how statements find and advance a shard's row in qdrant_storage.shards.
 *
 * Every update rewrites that row, and an open snapshot keeps all its versions. A lookup by collection and shard would
 * walk through them all, and so would the check of such a unique key. So the primary key ends in `lap`, which rises
 * every few operations. The newest version is in the highest lap. Within a lap, the updates stay heap-only.
 *
 * A statement that ignores the lap is slower, but right. That includes those of 0.4.0.
 */
#pragma once

#include <fmt/core.h>

#include <cstdint>
#include <string>
#include <string_view>

namespace vecext::shard {

inline constexpr int kLapOperations = 32;

/* Narrows a condition such as "collection = 17 AND shard = 0". The result also holds for a later version of the row,
 * which a statement meets after it has waited for a lock. */
inline std::string in_last_lap(std::string_view own)
{
	return fmt::format("{0} AND lap >= (SELECT lap FROM qdrant_storage.shards WHERE {0} ORDER BY lap DESC LIMIT 1)",
					   own);
}

/* The same for a writer that has recorded an operation, which saves the lookup. `lap` is the lap_of() that operation.
 * No row matches if the server has lost it. */
inline std::string from_lap(std::string_view own, std::string_view lap)
{
	return fmt::format("{} AND lap >= {}", own, lap);
}

inline int64_t lap_of(uint64_t operation)
{
	return static_cast<int64_t>(operation / kLapOperations);
}

/* For the SET clause. A repair may move the operation back, but the lap never falls. */
inline std::string assign_operation(std::string_view operation)
{
	return fmt::format("operation = {0}, lap = greatest(lap, {0} / {1})", operation, kLapOperations);
}

} /* namespace vecext::shard */
