/*
 * select.h: which neighbours a node gets, and which edge gives way to a new one.
 *
 * Malkov & Yashunin 2018, algorithm 4 (heuristic selection): a candidate is taken
 * if it is closer to the node than to every neighbour taken before it; else one of
 * these shields it.
 */
#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <numeric>
#include <span>

#include "vecext/hnsw/search.h"

namespace vecext::hnsw {

/* How many neighbours a new node gets at most. A list of level 0 has room for 2m, the
 * half of which others fill; with fewer than 16, searches lose their way. */
inline uint32_t neighbours_at_first(const NodeLayout &layout, uint32_t m) noexcept
{
	constexpr uint32_t kFewNeighbours = 16;
	return std::min<uint32_t>(layout.slots, std::max(m, kFewNeighbours));
}

/* How many candidates a search for neighbours holds, if ef_construction allows no more:
 * so many that there is a choice. At least ef_construction. */
inline uint32_t candidates_for(const NodeLayout &layout, uint32_t m, uint32_t ef_construction) noexcept
{
	return std::max(ef_construction, 2 * neighbours_at_first(layout, m));
}

/* What distances from a value are multiplied by where they are compared with distances
 * from another. By inner product its length is left out, so that angles are compared:
 * else a long vector is nearer to all others than any other is, shields them, and what
 * is left leads nowhere but to the longest. */
inline float comparable(const GraphDistance &distance, const Value &value) noexcept
{
	if (distance.metric() != Metric::kInnerProduct)
		return 1;
	const float squared = -distance(value, value);
	return squared > 0 ? 1 / std::sqrt(squared) : 0;
}

/* A *hub* is a neighbour that would shield nearly all the candidates behind it, as a vector near the centre of the data
 * does. Its own list cannot lead to all of them, so it shields none. Hubs get only the first of `limit` places, so
 * that a tight group cannot crowd out the ways beyond it. `taken` includes this neighbour. */
inline bool is_hub(size_t shielded, size_t candidates, size_t taken, size_t limit) noexcept
{
	constexpr size_t kFewestCandidates = 12, kMostSparedOneIn = 10, kMostHubs = 10;
	return candidates >= kFewestCandidates && (candidates - shielded) * kMostSparedOneIn <= candidates &&
		   taken <= std::min(limit / 2, kMostHubs);
}

/* Which of `count` candidates, sorted by distance to the node, are kept: at most `limit`.
 * value(i) is that of the candidate at position i, `node` the node's. Returns how many were kept;
 * kept[k] is the input position of the k-th (ascending). `kept` needs room for `count`. */
template <class ValueAt>
uint32_t select_neighbours(const GraphDistance &distance, const Value &node, const Candidate *candidates,
						   uint32_t count, uint32_t limit, uint32_t *kept, ValueAt value)
{
	constexpr uint32_t kShielded = 1U << 31;
	const float own = comparable(distance, node);
	std::iota(kept, kept + count, 0);
	uint32_t left = count;
	for (uint32_t taken = 1; taken < std::min(left, limit); taken++) {
		const Value shield = value(kept[taken - 1]);
		const float factor = comparable(distance, shield);
		const std::span rest(kept + taken, kept + left);
		uint32_t shielded = 0;
		for (uint32_t &i : rest)
			if (distance(shield, value(i)) * factor < candidates[i].distance * own) {
				i |= kShielded;
				shielded++;
			}
		const bool keeps_all = is_hub(shielded, rest.size(), taken, limit);
		left = taken;
		for (const uint32_t i : rest)
			if (keeps_all || i < kShielded)
				kept[left++] = i & ~kShielded;
	}
	return std::min(left, limit);
}

/* The slot of a full record that a new neighbour should take, or -1 when the new
 * one is not worth an edge. `to_node[j]` and `to_new[j]` are the distances from
 * neighbour j to the node and to the new neighbour (exact or estimated; slots
 * that hold none have to_node = +infinity), new_distance that from node to new.
 *
 * The heuristic, applied incrementally to a list that satisfied it: the new
 * neighbour is dropped when a closer neighbour shields it; otherwise it replaces
 * the farthest neighbour that it shields, or else the farthest of all if that is
 * farther than itself. */
int choose_replacement(const float *to_node, const float *to_new, uint32_t count, float new_distance) noexcept;

} /* namespace vecext::hnsw */
