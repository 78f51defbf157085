/*
 * query_limits.h: limits of a query that both APIs and the planner share.
 */
#pragma once

#include <cstdint>

namespace vecext::model {

/* Deepest nesting of prefetches. */
inline constexpr int kMaxPrefetchDepth = 64;

/* Of MMR. */
inline constexpr uint64_t kMostCandidates = 16384;

} /* namespace vecext::model */
