/*
 * query_limits.h: limits of a query that both APIs and the planner share.
 */
#pragma once

#include <cstdint>

namespace vecext::model {

/* Deepest nesting of prefetches. */
inline constexpr int kMaxPrefetchDepth = 64;

/* Of with_prefetch_scores: the points of an answer times the prefetches of its query, at all depths. */
inline constexpr uint64_t kMostPrefetchScores = 4'000'000;

/* Of MMR. */
inline constexpr uint64_t kMostCandidates = 16384;

} /* namespace vecext::model */
