/*
 * pool.cpp: see vecext/multivector/pool.h.
 *
 * The nearest-neighbour chain algorithm (Murtagh, 1983) finds all of Ward's merges without a matrix
 * of distances. It finds them out of order, so the cheapest ones are applied afterwards.
 */
#include "vecext/multivector/pool.h"

#include <algorithm>
#include <numeric>

#include "vecext/kernels.h"

namespace vecext::multivector {
namespace {

/* A cluster is named by its first row. */
struct WardMerge {
	double cost;
	uint32_t kept, absorbed;
};

class WardClusters {
public:
	WardClusters(Arena arena, const RowsView &view)
		: count_(view.rows), dimensions_(view.dimensions), means_(arena.allocate<float>(view.size())),
		  sizes_(arena.allocate<uint32_t>(count_)), chain_(arena.allocate<uint32_t>(count_))
	{
		const float *rows = float_rows(view, 0, count_, means_);
		if (rows != means_)
			std::copy_n(rows, view.size(), means_);
		std::fill_n(sizes_, count_, 1);
	}

	/* Joins two clusters that are each other's nearest. At least two must be left. */
	WardMerge merge_next(CheckInterrupts check_interrupts)
	{
		if (length_ == 0)
			chain_[length_++] = 0;
		for (;;) {
			if (check_interrupts != nullptr)
				check_interrupts();
			const uint32_t last = chain_[length_ - 1], nearest = nearest_to_last();
			if (std::find(chain_, chain_ + length_, nearest) != chain_ + length_)
				return join_last_two(std::minmax(last, chain_[length_ - 2]));
			chain_[length_++] = nearest;
		}
	}

private:
	float *mean(uint32_t cluster) const { return means_ + size_t{cluster} * dimensions_; }

	/* How much the sum of squared errors grows if the two are joined. */
	double cost(uint32_t a, uint32_t b) const
	{
		const double weight = 1.0 * sizes_[a] * sizes_[b] / (sizes_[a] + sizes_[b]);
		return weight * l2_squared_(mean(a), mean(b), dimensions_);
	}

	/* A tie goes to the predecessor in the chain, which keeps the chain short. */
	uint32_t nearest_to_last() const
	{
		const uint32_t last = chain_[length_ - 1];
		uint32_t nearest = length_ > 1 ? chain_[length_ - 2] : count_;
		double least = length_ > 1 ? cost(last, nearest) : 0;
		for (uint32_t other = 0; other < count_; other++) {
			if (other == last || sizes_[other] == 0)
				continue;
			const double candidate = cost(last, other);
			if (nearest == count_ || candidate < least) {
				nearest = other;
				least = candidate;
			}
		}
		return nearest;
	}

	WardMerge join_last_two(std::pair<uint32_t, uint32_t> pair)
	{
		const WardMerge merge = {cost(pair.first, pair.second), pair.first, pair.second};
		const double share = 1.0 * sizes_[merge.absorbed] / (sizes_[merge.kept] + sizes_[merge.absorbed]);
		float *kept = mean(merge.kept);
		const float *absorbed = mean(merge.absorbed);
		for (uint32_t i = 0; i < dimensions_; i++)
			kept[i] = static_cast<float>(kept[i] * (1 - share) + absorbed[i] * share);
		sizes_[merge.kept] += sizes_[merge.absorbed];
		sizes_[merge.absorbed] = 0;
		length_ -= 2;
		return merge;
	}

	decltype(Kernels::l2_squared_f32) l2_squared_ = kernels().l2_squared_f32;
	uint32_t count_, dimensions_;
	float *means_;
	uint32_t *sizes_; /* 0 once absorbed */
	uint32_t *chain_;
	uint32_t length_ = 0;
};

/* Returns for each row the number of its cluster. */
const uint32_t *cluster_rows(Arena arena, const RowsView &view, uint32_t clusters, CheckInterrupts check_interrupts)
{
	WardClusters ward(arena, view);
	auto *merges = arena.allocate<WardMerge>(view.rows);
	for (uint32_t i = 0; i + 1 < view.rows; i++)
		merges[i] = ward.merge_next(check_interrupts);
	std::sort(merges, merges + view.rows - 1, [](const WardMerge &a, const WardMerge &b) {
		return a.cost != b.cost ? a.cost < b.cost : a.absorbed < b.absorbed;
	});
	auto *cluster = arena.allocate<uint32_t>(view.rows);
	std::iota(cluster, cluster + view.rows, 0);
	for (uint32_t i = 0; i < view.rows - clusters; i++)
		cluster[merges[i].absorbed] = merges[i].kept;
	/* A row points to an earlier one, which has its number already. */
	for (uint32_t row = 0, next = 0; row < view.rows; row++)
		cluster[row] = cluster[row] == row ? next++ : cluster[cluster[row]];
	return cluster;
}

} /* namespace */

void pool_rows(Arena arena, const RowsView &view, uint32_t rows, float *pooled, CheckInterrupts check_interrupts)
{
	const uint32_t *cluster = cluster_rows(arena, view, rows, check_interrupts);
	const size_t dimensions = view.dimensions;
	auto *sums = arena.allocate<double>(rows * dimensions);
	auto *sizes = arena.allocate<uint32_t>(rows);
	std::fill_n(sums, rows * dimensions, 0.0);
	std::fill_n(sizes, rows, 0);
	for (uint32_t row = 0; row < view.rows; row++) {
		const float *elements = float_rows(view, row, 1, pooled);
		for (size_t i = 0; i < dimensions; i++)
			sums[cluster[row] * dimensions + i] += elements[i];
		sizes[cluster[row]]++;
	}
	for (uint32_t row = 0; row < rows; row++)
		for (size_t i = row * dimensions; i < (row + 1) * dimensions; i++)
			pooled[i] = static_cast<float>(sums[i] / sizes[row]);
}

} /* namespace vecext::multivector */
