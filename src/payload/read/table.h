/*
 * table.h: a heap with a payload column and its indexes, as the active snapshot sees it.
 *
 * It holds only pins, locks and memory of the current context, so an error may jump over it.
 */
#pragma once

#include <algorithm>
#include <span>

#include "payload/payload_index.h"
#include "pg/heap_reader.h"

namespace vecext::payload {

using pg::block_of, pg::new_vector, pg::offset_of, pg::Row, pg::row_at, pg::RowSet, pg::SignedSet;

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
		const uint32 number = block / kBlocksPerMapPage, place = block % kBlocksPerMapPage;
		MapPage &page = map_[number % std::size(map_)];
		if (unlikely(page.number != number))
			pin_map(page, number);
		return page.bits != nullptr && (page.bits[place / kBlocksPerMapByte] >> place % kBlocksPerMapByte * 2 & 1) != 0;
	}

	/* False unless a version of the row is visible and its payload is not NULL. */
	bool fetch(Row row);

	/* Visits rows that may be fetched. The waits for the memory of several overlap. */
	template <class Visit> void for_each_of(const RowSet &rows, Visit visit)
	{
		rows.for_each_batch<pg::HeapReader::kPrefetchRows>([&](std::span<const Row> batch) {
			heap_.prefetch(batch, SizeofHeapTupleHeader);
			std::ranges::for_each(batch, visit);
		});
	}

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
		heap_.use_ring_above(NBuffers / 4); /* as a sequential scan does */
		for (BlockNumber block = 0; block < blocks_; block++)
			for (OffsetNumber offset = FirstOffsetNumber, last = last_offset(block); offset <= last; offset++)
				visit(row_at(block, offset));
	}

	/* The ctid of each row's visible version, as a tid[]. */
	Datum tids_of(const RowSet &rows);

private:
	static constexpr uint32 kBlocksPerMapByte = 4;
	static constexpr uint32 kBlocksPerMapPage = (BLCKSZ - MAXALIGN(SizeOfPageHeaderData)) * kBlocksPerMapByte;

	struct MapPage {
		uint32 number = UINT32_MAX;
		Buffer buffer = InvalidBuffer;
		const volatile uint8 *bits = nullptr;
	};

	void open_indexes();
	bool fetch_locked(OffsetNumber offset);
	void pin_map(MapPage &page, uint32 number);

	Relation relation_, primary_key_ = nullptr;
	AttrNumber column_;
	ArenaVector<PayloadIndex> indexes_ = new_vector<PayloadIndex>();
	ArenaVector<Relation> partial_ = new_vector<Relation>();
	BlockNumber blocks_ = 0;

	pg::HeapReader heap_{relation_, GetActiveSnapshot()};
	HeapTupleData tuple_ = {};
	MemoryContext payload_context_ = nullptr;
	RowSet visible_; /* offset 0 marks the pages that were read */
	bool knows_all_visible_ = false;

	MapPage map_[64]; /* the rows of a range lie anywhere in the table */
};

} /* namespace vecext::payload */
