/*
 * sorted_ranges.h: what <algorithm> lacks for sorted ranges.
 */
#pragma once

#include <algorithm>
#include <vector>

namespace vecext::model {

/* Whether two sorted vectors share an element. It searches the longer one for each element of the shorter. */
template <class T> bool intersect(const std::vector<T> &a, const std::vector<T> &b)
{
	const std::vector<T> &shorter = a.size() < b.size() ? a : b, &longer = a.size() < b.size() ? b : a;
	return std::ranges::any_of(shorter, [&](const T &element) { return std::ranges::binary_search(longer, element); });
}

} /* namespace vecext::model */
