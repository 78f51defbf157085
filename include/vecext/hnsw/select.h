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

/* By builds and bulk merges. Full lists would make the next merges costly. */
constexpr uint32_t kSlotsLeftFree = 4;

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

/* By inner product it is mutual only among vectors of one length. Most indexes by that distance have such vectors. */
inline bool is_nearness_mutual(const GraphDistance &distance, const Value &value, const Value &other) noexcept
{
	constexpr float kRounding = 0.002F;
	if (distance.metric() != Metric::kInnerProduct)
		return true;
	const float own = distance(value, value);
	return std::abs(distance(other, other) - own) <= kRounding * std::abs(own);
}

/* Fewer candidates say nothing about the shape of the data. */
constexpr size_t kFewestToJudge = 12;

/* Whether most of these sorted candidates are about equally far from the node. In data of few dimensions they are not.
 * A few edges are enough there, so the rules for groups and hubs do not apply. */
template <class T> bool are_equally_far(std::span<T> candidates) noexcept
{
	if (candidates.size() <= kFewestToJudge)
		return false;
	const float near = candidates[candidates.size() / 4].distance;
	return candidates[candidates.size() * 3 / 4].distance - near <= std::abs(near);
}

/* Whether the heuristic would take at most three of these sorted candidates. value(candidate) gives its Value. */
template <class T, class ValueOf>
bool lie_in_few_directions(const GraphDistance &distance, const Value &node, std::span<T> candidates, ValueOf value)
{
	struct Shield {
		Value value;
		float factor;
	} shields[3];
	Shield *end = shields;
	const float own = comparable(distance, node);
	for (const T &candidate : candidates) {
		const Value other = value(candidate);
		if (std::any_of(shields, end, [&](const Shield &shield) {
				return distance(shield.value, other) * shield.factor < candidate.distance * own;
			}))
			continue;
		if (end == std::end(shields))
			return false;
		*end++ = {other, comparable(distance, other)};
	}
	return true;
}

/* Whether the candidates belong to a few tight groups beside the node, which should then look farther. A hub also
 * leaves few directions, but the farther half has many without it. */
template <class T, class ValueOf>
bool is_one_sided(const GraphDistance &distance, const Value &node, std::span<T> candidates, ValueOf value)
{
	return are_equally_far(candidates) && lie_in_few_directions(distance, node, candidates, value) &&
		   lie_in_few_directions(distance, node, candidates.last(candidates.size() / 2), value);
}

/* How a neighbour stands to a later candidate. It *covers* one that is much nearer to it than to the node. */
enum class Shade : uint8_t { kOpen, kShielded, kCovered };

inline Shade shade_of(float to_neighbour, float to_node) noexcept
{
	constexpr float kMuchNearer = 4;
	return static_cast<Shade>((to_neighbour < to_node) * (1 + (to_neighbour * kMuchNearer < to_node)));
}

/* Counts the shades that one neighbour casts, and decides which candidates stay.
 *
 * A *hub* is a neighbour that would shield nearly all of them, as a vector near the centre of the data does. Its own
 * list cannot lead to them all, so it drops only those that it covers. If it covers nearly all, the node is an outlier
 * and drops none. Hubs get only the first places, so that a tight group cannot crowd out the ways beyond it. */
class ShadeCounts {
public:
	void add(Shade shade) noexcept
	{
		all_++;
		open_ += shade == Shade::kOpen;
		uncovered_ += shade != Shade::kCovered;
	}

	/* `taken` includes this neighbour, and `limit` is the number of places. */
	Shade deepest_kept(size_t taken, size_t limit) const noexcept
	{
		constexpr size_t kMostSparedOneIn = 10, kMostHubs = 5;
		if (all_ < kFewestToJudge || open_ * kMostSparedOneIn > all_ || taken > std::min(limit / 2, kMostHubs))
			return Shade::kOpen;
		return uncovered_ * kMostSparedOneIn > all_ ? Shade::kShielded : Shade::kCovered;
	}

private:
	uint32_t all_ = 0, open_ = 0, uncovered_ = 0;
};

/* Which of `count` candidates, sorted by distance to the node, are kept: at most `limit`.
 * value(i) is that of the candidate at position i, `node` the node's. Returns how many were kept;
 * kept[k] is the input position of the k-th (ascending). `kept` needs room for `count`. */
template <class ValueAt>
uint32_t select_neighbours(const GraphDistance &distance, const Value &node, const Candidate *candidates,
						   uint32_t count, uint32_t limit, uint32_t *kept, ValueAt value)
{
	constexpr uint32_t kShadeUnit = 1U << 30; /* a position's highest bits hold its shade meanwhile */
	const float own = comparable(distance, node);
	const bool may_have_hubs = are_equally_far(std::span(candidates, count));
	std::iota(kept, kept + count, 0);
	uint32_t left = count;
	for (uint32_t taken = 1; taken < std::min(left, limit); taken++) {
		const Value shield = value(kept[taken - 1]);
		const float factor = comparable(distance, shield);
		const std::span rest(kept + taken, kept + left);
		ShadeCounts counts;
		for (uint32_t &i : rest) {
			const Shade shade = shade_of(distance(shield, value(i)) * factor, candidates[i].distance * own);
			counts.add(shade);
			i += static_cast<uint32_t>(shade) * kShadeUnit;
		}
		const Shade deepest = may_have_hubs ? counts.deepest_kept(taken, limit) : Shade::kOpen;
		left = taken;
		for (const uint32_t i : rest)
			if (static_cast<Shade>(i / kShadeUnit) <= deepest)
				kept[left++] = i % kShadeUnit;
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
