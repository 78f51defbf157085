/*
 * row_versions.h: the column `version`, and its comparison with what SQL has read.
 *
 *   1. Each write of a point raises its version.
 *   2. No id gets one version twice, even after a deletion.
 *
 * An update in a shard's turn offers its operation's number. On a single node, SQL's transactions write beside that
 * turn, and cannot see the newest number. They offer the clock's microseconds, which no count of operations catches up
 * with. A row takes the offer, or else its old version plus one. That stays behind the clock too, because a write takes
 * longer than a microsecond.
 */
#pragma once

#include "model/update.h"
#include "postgres/connection.h"

namespace vecext::shard {

/* It stays below 2^53, so JavaScript reads it exactly. */
inline constexpr char kClockVersion[] = "(extract(epoch FROM clock_timestamp()) * 1000000)::bigint";

/* For the SET of an update of the table t. */
std::string raise_version_sql(const std::string &offer);

enum class RowLock : uint8_t { kNone, kUntilCommit };

/* Returns a row for each id, with its version or NULL. It locks the points in that order. */
std::string versions_sql(const std::string &table, std::span<const model::PointId> ids, RowLock lock,
						 postgres::Parameters *parameters);

/* One of the ids whose point is not as the guard has read it. `versions` is the result of versions_sql(). */
std::optional<model::PointId> first_outdated(std::span<const model::PointId> ids, const postgres::Result &versions,
											 const model::RowGuard &guard);

} /* namespace vecext::shard */
