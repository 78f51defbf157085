/*
 * sparse.cpp: sparse distances by merging two sorted index arrays.
 *
 * The union merge behind L2 and L1 visits each index once, in ascending order,
 * which fixes the order of additions. Which side is behind is as good as random,
 * so both advance without a branch. Relies on ascending indices
 * (include/vecext/sparse.h).
 *
 * An intersection need not visit each index. It compares an index of the shorter array with
 * a whole block of the longer one, and finds common indices in the same order as a merge.
 */
#include "vecext/sparse.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>

namespace vecext {
namespace {

/* GCC turns a conditional expression of floats into a branch. */
float value_or_zero(bool counts, float value) noexcept
{
	return std::bit_cast<float>(std::bit_cast<uint32_t>(value) & -static_cast<uint32_t>(counts));
}

/* Sum of term(a[i] - b[i]) over the union of the index sets. */
template <class Term>
float sum_over_union(const uint32_t *ia, const float *va, size_t na, const uint32_t *ib, const float *vb, size_t nb,
					 Term term) noexcept
{
	float sum = 0;
	size_t i = 0, j = 0;
	while (i < na && j < nb) {
		const uint32_t left = ia[i], right = ib[j];
		const float a = value_or_zero(left <= right, va[i]);
		const float b = value_or_zero(right <= left, vb[j]);
		sum += term(a - b);
		i += left <= right;
		j += right <= left;
	}
	for (; i < na; i++)
		sum += term(va[i]);
	for (; j < nb; j++)
		sum += term(vb[j]);
	return sum;
}

/* Four lanes are in the baseline of x86-64 and ARM64, so nothing is chosen at run time. */
using IndexLanes = uint32_t __attribute__((vector_size(16)));
constexpr size_t kIndexBlock = 16;

/* The position of `index` in a block, counted from 1, or 0 if it is absent. */
size_t place_in_block(const uint32_t *block, uint32_t index) noexcept
{
	IndexLanes found = {}, places = {1, 2, 3, 4};
	for (size_t i = 0; i < kIndexBlock; i += 4, places += 4) {
		IndexLanes lanes;
		memcpy(&lanes, block + i, sizeof lanes);
		found |= (lanes == index) & places;
	}
	found |= __builtin_shufflevector(found, found, 2, 3, 0, 1);
	found |= __builtin_shufflevector(found, found, 1, 0, 3, 2);
	/* Repeated indices break the contract, but must not lead out of the block. */
	return std::min<size_t>(found[0], kIndexBlock);
}

/* `ib` has at least one block. Its last block overlaps the one before it. */
template <class Visit>
bool intersect_by_blocks(const uint32_t *ia, size_t na, const uint32_t *ib, size_t nb, Visit visit) noexcept
{
	const size_t last = nb - kIndexBlock;
	size_t i = 0;
	for (size_t next = 0; next < nb && i < na; next += kIndexBlock) {
		const size_t j = std::min(next, last);
		for (const uint32_t greatest = ib[j + kIndexBlock - 1]; i < na && ia[i] <= greatest; i++) {
			const size_t place = place_in_block(ib + j, ia[i]);
			if (place != 0 && visit(i, j + place - 1))
				return true;
		}
	}
	return false;
}

template <class Visit>
bool intersect_by_merge(const uint32_t *ia, size_t na, const uint32_t *ib, size_t nb, Visit visit) noexcept
{
	for (size_t i = 0, j = 0; i < na && j < nb;) {
		const uint32_t left = ia[i], right = ib[j];
		if (left == right && visit(i, j))
			return true;
		i += left <= right;
		j += right <= left;
	}
	return false;
}

/* Calls visit(i, j) for each ia[i] == ib[j], in ascending order, until it returns true. */
template <class Visit>
bool intersect_indices(const uint32_t *ia, size_t na, const uint32_t *ib, size_t nb, Visit visit) noexcept
{
	/* Arrays of about the same length leave too little to skip. */
	const size_t shorter = std::min(na, nb), longer = std::max(na, nb);
	if (longer < kIndexBlock || 2 * longer < 3 * shorter)
		return intersect_by_merge(ia, na, ib, nb, visit);
	if (na <= nb)
		return intersect_by_blocks(ia, na, ib, nb, visit);
	return intersect_by_blocks(ib, nb, ia, na, [&](size_t j, size_t i) { return visit(i, j); });
}

} /* namespace */

float sparse_l2_squared(const uint32_t *ia, const float *va, size_t na, const uint32_t *ib, const float *vb,
						size_t nb) noexcept
{
	return sum_over_union(ia, va, na, ib, vb, nb, [](float difference) { return difference * difference; });
}

float sparse_inner_product(const uint32_t *ia, const float *va, size_t na, const uint32_t *ib, const float *vb,
						   size_t nb) noexcept
{
	float sum = 0;
	intersect_indices(ia, na, ib, nb, [&](size_t i, size_t j) {
		sum += va[i] * vb[j];
		return false;
	});
	return sum;
}

float sparse_l1(const uint32_t *ia, const float *va, size_t na, const uint32_t *ib, const float *vb, size_t nb) noexcept
{
	return sum_over_union(ia, va, na, ib, vb, nb, [](float difference) { return std::fabs(difference); });
}

bool sparse_overlap(const uint32_t *ia, size_t na, const uint32_t *ib, size_t nb) noexcept
{
	return intersect_indices(ia, na, ib, nb, [](size_t, size_t) { return true; });
}

void sparse_count_common(const uint32_t *ia, size_t na, const uint32_t *ib, size_t nb, uint64_t *counts) noexcept
{
	intersect_indices(ia, na, ib, nb, [&](size_t i, size_t) {
		counts[i]++;
		return false;
	});
}

} /* namespace vecext */
