/*
 * history.cpp: see history.h.
 */
#include "shard/replica/history.h"

#include <algorithm>

namespace vecext::replica {

std::optional<Position> History::at(uint64_t operation) const
{
	if (operation == base.operation)
		return base;
	const auto end = std::ranges::lower_bound(ends, operation, {}, &Position::operation);
	if (operation < base.operation || end == ends.end())
		return std::nullopt;
	return Position{end->epoch, operation};
}

void History::add(Position next)
{
	if (!ends.empty() && ends.back().epoch == next.epoch)
		ends.back() = next;
	else
		ends.push_back(next);
}

void History::forget_through(uint64_t operation)
{
	base = at(operation).value_or(base);
	std::erase_if(ends, [this](Position end) { return end.operation <= base.operation; });
}

/* Two histories part where an epoch ends in one of them. */
std::optional<Position> common_position(const History &a, const History &b)
{
	std::optional<Position> common;
	const auto consider = [&](Position position) {
		if (a.at(position.operation) == position && b.at(position.operation) == position)
			common = std::max(common.value_or(position), position);
	};
	for (const History *history : {&a, &b}) {
		consider(history->base);
		std::ranges::for_each(history->ends, consider);
	}
	return common;
}

} /* namespace vecext::replica */
