/* candidates.cpp: see vecext/packed/candidates.h. */
#include "vecext/packed/candidates.h"

#include <algorithm>
#include <bit>
#include <utility>

namespace vecext::packed {

namespace {

template <class T> void enlarge(Arena arena, T *&array, uint32_t old_size, uint32_t size, T filler)
{
	T *larger = arena.allocate<T>(size);
	std::fill(std::copy_n(array, old_size, larger), larger + size, filler);
	arena.release(array);
	array = larger;
}

/* The record's slot, or the empty one where it belongs. One comparison tests for both, since a branch
 * between them could not be predicted. */
uint32_t &slot_in(uint32_t *set, uint32_t shift, uint32_t record)
{
	uint32_t at = record * 0x9e3779b1u >> shift;
	while (std::min(set[at], set[at] ^ record) != 0)
		at = (at + 1) & (UINT32_MAX >> shift);
	return set[at];
}

} /* namespace */

void Candidates::init(Arena arena, const Graph &graph, const WalkKernels *kernels)
{
	constexpr uint32_t kFirstCapacity = 2048;
	*this = {};
	arena_ = arena;
	kernels_ = kernels;
	if (graph.shape.records <= kMostRecordsForBits) {
		enlarge(arena_, met_bits_, 0, graph.shape.records / kWordBits + 1, uint64_t{0});
		met_bits_[kNoRecord / kWordBits] = uint64_t{1} << kNoRecord % kWordBits;
	}
	grow(kFirstCapacity);
}

void Candidates::grow(uint32_t capacity)
{
	enlarge(arena_, records_, capacity_, capacity, kNoRecord);
	enlarge(arena_, estimates_, capacity_, capacity, kTaken);
	enlarge(arena_, floors_, capacity_ / kBlock, capacity / kBlock, kTaken);
	capacity_ = capacity;
	if (met_bits_ != nullptr)
		return;
	enlarge(arena_, met_, 0, kSlotsPerRecord * capacity, kNoRecord);
	shift_ = std::countl_zero(kSlotsPerRecord * capacity) + 1;
	for (const uint32_t record : std::span(records_, count_))
		slot_in(met_, shift_, record) = record;
}

void Candidates::meet(const Graph &graph, std::span<const uint32_t> records)
{
	if (count_ + records.size() > capacity_)
		grow(capacity_ * 4);
	const uint32_t end = graph.shape.records, shift = shift_;
	uint32_t count = count_;
	const auto add_new = [&](auto mark) {
		for (const uint32_t named : records) {
			const uint32_t record = named < end ? named : kNoRecord;
			records_[count] = record;
			count += mark(record);
		}
	};
	if (met_bits_ != nullptr)
		add_new([bits = met_bits_](uint32_t record) {
			uint64_t &word = bits[record / kWordBits];
			const uint64_t bit = uint64_t{1} << record % kWordBits;
			return (std::exchange(word, word | bit) & bit) == 0;
		});
	else
		add_new([&](uint32_t record) { return std::exchange(slot_in(met_, shift, record), record) != record; });
	const size_t code_bytes = graph.heads - graph.codes;
	for (const uint32_t record : std::span(records_ + count_, records_ + count))
		for (size_t at = 0; at < code_bytes; at += kCacheLine)
			__builtin_prefetch(reinterpret_cast<const char *>(&graph.code(record)) + at, 0, kIntoSecondCache);
	count_ = count;
}

void Candidates::estimate(const Graph &graph, const CodeWeights &weights, uint32_t keep) noexcept
{
	for (; prefetched_ < std::min(count_, estimated_ + kCodesAhead); prefetched_++)
		for (size_t at = 0; at < weights.bytes; at += kCacheLine)
			__builtin_prefetch(reinterpret_cast<const char *>(&graph.code(records_[prefetched_])) + at);
	const uint32_t first = estimated_, queued = count_ - first;
	if (queued <= keep)
		return;
	kernels_->estimate(weights, {graph.codes, graph.stride, records_ + first, queued - keep, queued},
					   estimates_ + first);
	estimated_ = count_ - keep;
	prefetched_ = std::min(count_, estimated_ + kCodesAhead);
	for (uint32_t place = first; place < estimated_; place++)
		floors_[place / kBlock] = std::min(floors_[place / kBlock], estimates_[place]);
}

uint32_t Candidates::take(float limit) noexcept
{
	const uint32_t blocks = std::max((estimated_ + kBlock * kBlock - 1) / (kBlock * kBlock), 1u) * kBlock;
	const uint32_t block = kernels_->least(floors_, blocks);
	if (!(floors_[block] < limit))
		return kNoRecord;
	float *estimates = estimates_ + size_t{block} * kBlock;
	const uint32_t at = kernels_->least(estimates, kBlock);
	estimates[at] = kTaken;
	floors_[block] = estimates[kernels_->least(estimates, kBlock)];
	return records_[block * kBlock + at];
}

void Candidates::dismiss_all() noexcept
{
	std::fill_n(estimates_, count_, kTaken);
	std::fill_n(floors_, (count_ + kBlock - 1) / kBlock, kTaken);
	estimated_ = prefetched_ = count_;
}

} /* namespace vecext::packed */
