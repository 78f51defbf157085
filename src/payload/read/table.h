/*
 * table.h: a heap with a payload column and its indexes, as the active snapshot sees it.
 *
 * It holds only pins, locks and memory of the current context, so an error may jump over it.
 */
#pragma once

#include <span>

#include "payload/read/row_set.h"
#include "payload/payload_index.h"

namespace vecext::payload {

/* Nanoseconds with all pages cached. Only their ratios matter. */
inline constexpr double kPostingCost = 12, kKeyCost = 40, kDescentCost = 1500, kFetchCost = 400, kPayloadCost = 2500;

struct Field {
	filter::PayloadPath path;
	filter::FieldType type;
};

/* Also locks its table. The caller closes `relation`. Raises an error if it is no index at all. */
PayloadIndex open_payload_index(Oid oid);

/* Raises an error for a partial or invalid index. */
void require_all_rows(Relation index);

/* Whether the table is a heap, and the user may see all its rows. */
bool can_read_directly(Oid table);

class PayloadTable {
public:
	/* Raises an error unless can_read_directly(). */
	PayloadTable(Oid table, const char *column);
	void close();

	Relation relation() const { return relation_; }
	Relation primary_key() const { return primary_key_; } /* null unless there is one of a single column */
	std::span<const PayloadIndex> indexes() const { return {indexes_.begin(), indexes_.size()}; }
	std::span<const Relation> partial_indexes() const { return {partial_.begin(), partial_.size()}; } /* B-trees */
	AttrNumber column() const { return column_; }
	const PayloadIndex *index_of(const Field &field) const; /* null if there is none */
	BlockNumber blocks() const { return blocks_; }          /* later ones have no visible row */
	bool may_have(Row row) const { return block_of(row) < blocks_ && offset_of(row) <= MaxHeapTuplesPerPage; }
	OffsetNumber last_offset(BlockNumber block);

	/* Asks the visibility map. The index page that names the row must still be locked: VACUUM removes a dead row
	 * from that page before it sets the bit. */
	bool is_all_visible(BlockNumber block)
	{
		if (unlikely(block - map_first_ >= map_blocks_))
			pin_map(block);
		const uint32 place = block - map_first_;
		return map_ != nullptr && (map_[place / kBlocksPerMapByte] >> place % kBlocksPerMapByte * 2 & 1) != 0;
	}

	/* False unless a version of the row is visible and its payload is not NULL. */
	bool fetch(Row row);

	/* These are about the row that was fetched last. The payload is valid until the next call. */
	const Jsonb *payload();
	bool satisfies(const filter::Condition &condition);

	/* As fetch() answers, but it reads each page only once. For most rows of the table, in any order. */
	bool is_visible(Row row);

	/* The same for a few rows. */
	bool has(Row row) { return knows_all_visible_ ? visible_.has(row) : fetch(row); }

	/* Takes over a set that has every visible row, and `surplus` others, all among `doubtful`. It reads pages until it
	 * has found those, the newest first. Then is_visible() and has() read no more. */
	void learn_visible(RowSet rows, const RowSet &doubtful, uint64 surplus);
	BlockNumber unvacuumed_blocks() const;

	/* Every address that may have a row. */
	template <class Visit> void for_each(Visit visit)
	{
		expect_full_scan();
		for (BlockNumber block = 0; block < blocks_; block++)
			for (OffsetNumber offset = FirstOffsetNumber, last = last_offset(block); offset <= last; offset++)
				visit(row_at(block, offset));
	}

	/* The ctid of each row's visible version, as a tid[]. */
	Datum tids_of(const RowSet &rows);

private:
	static constexpr uint32 kBlocksPerMapByte = 4;

	void open_indexes();
	void expect_full_scan();
	void pin(BlockNumber block);
	OffsetNumber lock(BlockNumber block);
	bool fetch_locked(OffsetNumber offset);
	void pin_map(BlockNumber block);

	Relation relation_, primary_key_ = nullptr;
	AttrNumber column_;
	ArenaVector<PayloadIndex> indexes_ = new_vector<PayloadIndex>();
	ArenaVector<Relation> partial_ = new_vector<Relation>();
	BlockNumber blocks_ = 0;
	Snapshot snapshot_ = GetActiveSnapshot();
	BufferAccessStrategy ring_ = nullptr;

	Buffer buffer_ = InvalidBuffer;
	BlockNumber block_ = InvalidBlockNumber;
	HeapTupleData tuple_ = {};
	MemoryContext payload_context_ = nullptr;
	RowSet visible_; /* offset 0 marks the pages that were read */
	bool knows_all_visible_ = false;

	Buffer map_buffer_ = InvalidBuffer;
	const volatile uint8 *map_ = nullptr;
	BlockNumber map_first_ = 0, map_blocks_ = 0;
};

} /* namespace vecext::payload */
