/* candidates.cpp: see vecext/packed/candidates.h. */
#include "vecext/packed/candidates.h"

#include <bit>

namespace vecext::packed {

namespace {

template <class T> void enlarge(Arena arena, T *&array, uint32_t old_size, uint32_t size, T filler)
{
	T *larger = arena.allocate<T>(size);
	std::fill(std::copy_n(array, old_size, larger), larger + size, filler);
	arena.release(array);
	array = larger;
}

} /* namespace */

void Candidates::init(Arena arena, const WalkKernels *kernels)
{
	constexpr uint32_t kFirstCapacity = 1024;
	*this = {};
	arena_ = arena;
	kernels_ = kernels;
	count_ = 1;
	grow(kFirstCapacity);
}

void Candidates::grow(uint32_t capacity)
{
	enlarge(arena_, met_, capacity_, capacity, Met{});
	enlarge(arena_, means_, capacity_, capacity, kTaken);
	enlarge(arena_, floors_, capacity_ / kBlock, std::max(capacity / kBlock, kBlock), kTaken);
	enlarge(arena_, places_, 0, 2 * capacity, 0u);
	capacity_ = capacity;
	shift_ = std::countl_zero(capacity);
	for (uint32_t place = 1; place < count_; place++)
		slot_of(met_[place].record) = place;
}

uint32_t Candidates::take(float limit) noexcept
{
	const uint32_t blocks = (count_ + kBlock * kBlock - 1) / (kBlock * kBlock) * kBlock;
	for (;;) {
		const uint32_t block = kernels_->least(floors_, blocks);
		if (!(floors_[block] < limit))
			return kNoRecord;
		float *means = means_ + block * kBlock;
		const uint32_t at = kernels_->least(means, kBlock);
		if (means[at] > floors_[block]) {
			floors_[block] = means[at]; /* a later estimate has raised the least mean */
			continue;
		}
		Met &met = met_[block * kBlock + at];
		means[at] = met.sum = kTaken;
		floors_[block] = means[kernels_->least(means, kBlock)];
		return met.record;
	}
}

} /* namespace vecext::packed */
