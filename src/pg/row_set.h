/*
 * row_set.h: a set of rows of a table.
 *
 * Unlike a TIDBitmap, it can be asked for one row, it can be subtracted, and it never becomes lossy.
 *
 * A bitmap holds the rows of the first blocks, and a sorted list holds the later ones. Usually one of them is empty.
 * The bitmap takes 4 bytes for every 32 line pointers of a page, in chunks that exist only where there are members.
 * The list takes 8 bytes a row, so a few rows of a large table cost little. A list that would outgrow work_mem moves
 * into the bitmap, unless it is too sparse to gain by that.
 */
#pragma once

#include <bit>
#include <span>
#include <utility>

#include "pg/arena.h"

namespace vecext::pg {

template <class T> ArenaVector<T> new_vector()
{
	ArenaVector<T> vector;
	vector.init(context_arena(CurrentMemoryContext), 0);
	return vector;
}

/* The address that indexes have for a row, packed as in GIN's posting lists. */
using Row = uint64;
inline constexpr int kOffsetBits = 11;

inline Row row_at(BlockNumber block, OffsetNumber offset)
{
	return Row{block} << kOffsetBits | offset;
}

inline Row row_at(const ItemPointerData &tid)
{
	return row_at(ItemPointerGetBlockNumberNoCheck(&tid), ItemPointerGetOffsetNumberNoCheck(&tid));
}

inline BlockNumber block_of(Row row)
{
	return static_cast<BlockNumber>(row >> kOffsetBits);
}

inline OffsetNumber offset_of(Row row)
{
	return row & ((1 << kOffsetBits) - 1);
}

inline ItemPointerData tid_at(Row row)
{
	ItemPointerData tid;
	ItemPointerSet(&tid, block_of(row), offset_of(row));
	return tid;
}

/* Lives in the memory context that is current when it is made. Copies share their bits. */
class RowSet {
public:
	RowSet() = default;
	/* A bitmap of so many blocks. */
	explicit RowSet(BlockNumber blocks) { cover(blocks); }

	/* The rows must ascend, and lie behind all members. */
	void append(std::span<const Row> rows);
	void append(Row row) { append({&row, 1}); }

	/* The row must lie within the blocks of the bitmap. */
	void add(Row row) { word_of(row) |= bit_of(row); }

	bool has(Row row) const
	{
		if (unlikely(chunk_of(row) >= size_))
			return !list_.empty() && is_listed(row);
		const uint32 *chunk = chunks_[chunk_of(row)];
		return chunk != nullptr && (chunk[block_of(row) % kChunkBlocks] & bit_of(row)) != 0;
	}

	/* Makes has() faster, for a set that is asked often. */
	void prepare_lookups();

	/* Both sets must be bitmaps of the same number of blocks. */
	void unite(const RowSet &other);
	void intersect(const RowSet &other);
	void subtract(const RowSet &other);

	uint64 count() const;
	void release();

	/* In the order of the table. */
	template <class Visit> void for_each(Visit visit) const
	{
		for (uint32 first = 0; first < size_; first += kPlanes) {
			CHECK_FOR_INTERRUPTS();
			uint16 filled[kChunkBlocks];
			uint32 planes = 0;
			for (const uint16 i : std::span(filled, find_filled(first, filled, &planes)))
				for_each_of_block(first / kPlanes * kChunkBlocks + i, visit, planes);
		}
		for (const Row row : list_)
			visit(row);
	}

	/* The same in spans of up to kRows. */
	template <size_t kRows, class Visit> void for_each_batch(Visit visit) const
	{
		Row batch[kRows];
		size_t count = 0;
		for_each([&](Row row) {
			batch[count++] = row;
			if (count == kRows)
				visit(std::span<const Row>(batch, std::exchange(count, 0)));
		});
		if (count > 0)
			visit(std::span<const Row>(batch, count));
	}

	/* The block must lie within the bitmap. */
	template <class Visit> void for_each_of_block(BlockNumber block, Visit &&visit, uint32 planes = kPlanes) const
	{
		for (uint32 plane = 0; plane < planes; plane++) {
			const uint32 *chunk = chunks_[chunk_of(row_at(block, 0)) + plane];
			for (uint32 bits = chunk ? chunk[block % kChunkBlocks] : 0; bits != 0; bits &= bits - 1)
				visit(row_at(block, plane * kWordBits + std::countr_zero(bits)));
		}
	}

private:
	/* A chunk has one word for each of its blocks. A plane is 32 consecutive offsets. */
	static constexpr uint32 kChunkBlocks = 512, kWordBits = 32, kPlanes = MaxHeapTuplesPerPage / kWordBits + 1;

	static size_t chunk_of(Row row)
	{
		return (row >> kOffsetBits) / kChunkBlocks * kPlanes + offset_of(row) / kWordBits;
	}
	static uint32 bit_of(Row row) { return uint32{1} << row % kWordBits; }

	uint32 &word_of(Row row)
	{
		uint32 *&chunk = chunks_[chunk_of(row)];
		if (unlikely(chunk == nullptr))
			chunk = new_chunk();
		return chunk[block_of(row) % kChunkBlocks];
	}

	[[gnu::pure]] bool is_listed(Row row) const;
	void cover(BlockNumber blocks);
	void move_list_if_dense(uint64 max_blocks_per_row);
	uint32 *new_chunk() const;
	/* Lists the blocks with members among those of chunk `first`, and counts them and their planes. */
	uint32 find_filled(uint32 first, uint16 *filled, uint32 *planes) const;

	/* Without aliasing, the compiler uses vector instructions. */
	template <class Combine> static void combine(uint32 *__restrict into, const uint32 *__restrict other, Combine with)
	{
		for (uint32 i = 0; i < kChunkBlocks; i++)
			into[i] = with(into[i], other[i]);
	}

	MemoryContext context_ = CurrentMemoryContext;
	uint32 **chunks_ = nullptr;
	size_t size_ = 0; /* of chunks_ */
	ArenaVector<Row> list_ = new_vector<Row>();
};

/* Some rows, or all rows except these. */
struct SignedSet {
	RowSet rows;
	bool is_inverted = false;

	bool has(Row row) const { return rows.has(row) != is_inverted; }
	SignedSet inverted(bool really = true) const { return {rows, is_inverted != really}; }
};

} /* namespace vecext::pg */
