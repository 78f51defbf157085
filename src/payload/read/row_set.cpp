/*
 * row_set.cpp: see row_set.h.
 */
#include <functional>
#include <numeric>

#include "payload/read/row_set.h"

namespace vecext::payload {

RowSet::RowSet(BlockNumber blocks) : size_((blocks / kChunkBlocks + 1) * kPlanes)
{
	chunks_ = static_cast<uint32 **>(palloc0(size_ * sizeof(uint32 *)));
}

uint32 *RowSet::new_chunk() const
{
	return static_cast<uint32 *>(MemoryContextAllocZero(GetMemoryChunkContext(chunks_), kChunkBlocks * sizeof(uint32)));
}

uint32 RowSet::find_filled(uint32 first, uint16 *filled, uint32 *planes) const
{
	*planes = kPlanes;
	while (*planes > 0 && chunks_[first + *planes - 1] == nullptr)
		--*planes;
	if (*planes == 0)
		return 0;
	uint32 any[kChunkBlocks] = {}, count = 0;
	for (const uint32 *chunk : std::span(chunks_ + first, *planes))
		if (chunk != nullptr)
			combine(any, chunk, std::bit_or());
	constexpr uint32 kGroup = 16;
	for (const uint32 *group = any; group != std::end(any); group += kGroup) {
		if (std::accumulate(group, group + kGroup, 0U, std::bit_or()) == 0)
			continue;
		for (const uint32 &word : std::span(group, kGroup)) {
			filled[count] = &word - any;
			count += word != 0;
		}
	}
	return count;
}

void RowSet::unite(const RowSet &other)
{
	for (uint32 c = 0; c < size_; c++) {
		if (other.chunks_[c] == nullptr)
			continue;
		if (chunks_[c] == nullptr)
			chunks_[c] = new_chunk();
		combine(chunks_[c], other.chunks_[c], std::bit_or());
	}
}

void RowSet::intersect(const RowSet &other)
{
	for (uint32 c = 0; c < size_; c++) {
		if (chunks_[c] != nullptr && other.chunks_[c] == nullptr) {
			pfree(chunks_[c]);
			chunks_[c] = nullptr;
		}
		if (chunks_[c] != nullptr)
			combine(chunks_[c], other.chunks_[c], std::bit_and());
	}
}

void RowSet::subtract(const RowSet &other)
{
	for (uint32 c = 0; c < size_; c++)
		if (chunks_[c] != nullptr && other.chunks_[c] != nullptr)
			combine(chunks_[c], other.chunks_[c], [](uint32 a, uint32 b) { return a & ~b; });
}

uint64 RowSet::count() const
{
	/* Unlike std::popcount(), this becomes vector instructions on every processor. */
	const auto add_bits = [](uint32 sum, uint32 word) {
		word -= word >> 1 & 0x55555555;
		word = (word & 0x33333333) + (word >> 2 & 0x33333333);
		word = (word + (word >> 4)) & 0x0f0f0f0f;
		word += word >> 8;
		return sum + ((word + (word >> 16)) & 0x3f);
	};
	uint64 count = 0;
	for (uint32 c = 0; c < size_; c++)
		if (chunks_[c] != nullptr)
			count += std::accumulate(chunks_[c], chunks_[c] + kChunkBlocks, 0U, add_bits);
	return count;
}

void RowSet::release()
{
	for (uint32 c = 0; c < size_; c++)
		if (chunks_[c] != nullptr)
			pfree(chunks_[c]);
	pfree(chunks_);
	*this = {};
}

} /* namespace vecext::payload */
