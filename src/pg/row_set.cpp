/*
 * row_set.cpp: see row_set.h.
 */
#include <algorithm>
#include <functional>
#include <numeric>

#include "pg/row_set.h"

namespace vecext::pg {

void RowSet::append(std::span<const Row> rows)
{
	/* A selective filter gives one row for most pages. */
	if (rows.size() == 1 && size_ == 0 && list_.size() < list_.capacity())
		return list_.push_back(rows.front());
	constexpr size_t kFirstCapacity = 256;
	if (const size_t needed = list_.size() + rows.size(); needed > list_.capacity()) {
		if (std::bit_ceil(needed) * sizeof(Row) > Size{1024} * work_mem)
			move_list_if_dense(sizeof(Row) / sizeof(uint32));
		list_.reserve(std::max(std::bit_ceil(list_.size() + rows.size()), kFirstCapacity));
	}
	for (; !rows.empty() && chunk_of(rows.front()) < size_; rows = rows.subspan(1))
		add(rows.front());
	list_.resize(list_.size() + rows.size());
	std::ranges::copy_backward(rows, list_.end());
}

bool RowSet::is_listed(Row row) const
{
	return std::ranges::binary_search(list_, row);
}

void RowSet::prepare_lookups()
{
	constexpr uint64 kMaxBlocksPerRow = 64; /* beyond it, clearing the bitmap costs more than it saves */
	move_list_if_dense(kMaxBlocksPerRow);
}

void RowSet::move_list_if_dense(uint64 max_blocks_per_row)
{
	if (list_.empty() || block_of(list_.back()) - size_ / kPlanes * kChunkBlocks > max_blocks_per_row * list_.size())
		return;
	cover(block_of(list_.back()) + 1);
	for (const Row *row = list_.begin(), *end = list_.end(); row != end;) {
		const Row last_of_word = *row | (kWordBits - 1);
		uint32 bits = 0;
		for (; row != end && *row <= last_of_word; row++)
			bits |= bit_of(*row);
		word_of(last_of_word) = bits;
	}
	list_.clear();
}

void RowSet::cover(BlockNumber blocks)
{
	const size_t size = (blocks / kChunkBlocks + 1) * kPlanes;
	auto **chunks = static_cast<uint32 **>(MemoryContextAllocZero(context_, size * sizeof(uint32 *)));
	std::copy_n(chunks_, size_, chunks);
	context_arena(context_).release(chunks_);
	chunks_ = chunks;
	size_ = size;
}

uint32 *RowSet::new_chunk() const
{
	return static_cast<uint32 *>(MemoryContextAllocZero(context_, kChunkBlocks * sizeof(uint32)));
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
	for (size_t c = 0; c < size_; c++) {
		if (other.chunks_[c] == nullptr)
			continue;
		if (chunks_[c] == nullptr)
			chunks_[c] = new_chunk();
		combine(chunks_[c], other.chunks_[c], std::bit_or());
	}
}

void RowSet::intersect(const RowSet &other)
{
	for (size_t c = 0; c < size_; c++) {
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
	for (size_t c = 0; c < size_; c++)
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
	uint64 count = list_.size();
	for (size_t c = 0; c < size_; c++)
		if (chunks_[c] != nullptr)
			count += std::accumulate(chunks_[c], chunks_[c] + kChunkBlocks, 0U, add_bits);
	return count;
}

void RowSet::release()
{
	for (size_t c = 0; c < size_; c++)
		if (chunks_[c] != nullptr)
			pfree(chunks_[c]);
	context_arena(context_).release(chunks_);
	context_arena(context_).release(list_.begin());
	*this = {};
}

} /* namespace vecext::pg */
