/*
 * row_set.cpp: see row_set.h.
 */
#include "payload/read/row_set.h"

extern "C" {
#include "port/pg_bitutils.h"
}

namespace vecext::payload {

RowSet::RowSet(BlockNumber blocks) : size_((blocks / kChunkBlocks + 1) * kPlanes)
{
	chunks_ = static_cast<uint32 **>(palloc0(size_ * sizeof(uint32 *)));
}

uint32 *RowSet::new_chunk() const
{
	return static_cast<uint32 *>(MemoryContextAllocZero(GetMemoryChunkContext(chunks_), kChunkBlocks * sizeof(uint32)));
}

void RowSet::unite(const RowSet &other)
{
	for (uint32 c = 0; c < size_; c++) {
		if (other.chunks_[c] == nullptr)
			continue;
		if (chunks_[c] == nullptr)
			chunks_[c] = new_chunk();
		for (uint32 i = 0; i < kChunkBlocks; i++)
			chunks_[c][i] |= other.chunks_[c][i];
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
			for (uint32 i = 0; i < kChunkBlocks; i++)
				chunks_[c][i] &= other.chunks_[c][i];
	}
}

void RowSet::subtract(const RowSet &other)
{
	for (uint32 c = 0; c < size_; c++)
		if (chunks_[c] != nullptr && other.chunks_[c] != nullptr)
			for (uint32 i = 0; i < kChunkBlocks; i++)
				chunks_[c][i] &= ~other.chunks_[c][i];
}

uint64 RowSet::count() const
{
	uint64 count = 0;
	for (uint32 c = 0; c < size_; c++)
		if (chunks_[c] != nullptr)
			count += pg_popcount(reinterpret_cast<const char *>(chunks_[c]), kChunkBlocks * sizeof(uint32));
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
