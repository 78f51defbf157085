/*
 * history.h: where a replica stands in its shard's sequence of operations.
 *
 * One leader numbers the operations of an epoch, and a replica commits them in order. So two
 * replicas that have the same position also have the same operations before it.
 */
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <vector>

namespace vecext::replica {

using Epoch = uint64_t;

/* Of an operation. An empty shard is at {0, 0}. Operations of a single node have epoch 0. */
struct Position {
	Epoch epoch = 0;
	uint64_t operation = 0;
	auto operator<=>(const Position &) const = default;
};

/* The outline of a journal. */
struct History {
	Position base{};              /* the journal has all operations after this one */
	std::vector<Position> ends{}; /* the last operation of each epoch after `base`, ascending */

	Position last() const { return ends.empty() ? base : ends.back(); }

	/* Unset before `base` and after last(). */
	std::optional<Position> at(uint64_t operation) const;

	void add(Position next);
	void forget_through(uint64_t operation); /* makes it the base, if at() knows it */

	bool operator==(const History &) const = default;
};

/* The last position that both have. Unset if one of the journals does not reach back to it. */
std::optional<Position> common_position(const History &a, const History &b);

} /* namespace vecext::replica */
