/*
 * row_map.h: the pages that lead from documents to table rows.
 *
 * Document d has slot d % kRowsPerPage of page d / kRowsPerPage. The caller marks dead rows in
 * place, under its own lock. Searches skip them.
 */
#pragma once

#include <algorithm>
#include <cstdint>
#include <cstring>

#include "vecext/postings/segment.h"

namespace vecext::postings {

struct RowEntry {
	static constexpr size_t kBytes = 6;
	static constexpr uint16_t kOffsetMask = 0x1fff, kEmpty = 0x2000, kNull = 0x4000, kKilled = 0x8000;

	uint32_t block;
	uint16_t bits; /* the offset and the flags above */

	Row row() const { return {block, static_cast<uint16_t>(bits & kOffsetMask)}; }
	bool is_empty() const { return (bits & kEmpty) != 0; }
	bool is_null() const { return (bits & kNull) != 0; }
	bool is_killed() const { return (bits & kKilled) != 0; }
	bool is_removed() const { return (bits & kOffsetMask) == 0; }
	bool has_elements() const { return !is_removed() && !is_null() && !is_empty(); }
	bool is_live() const { return !is_killed() && !is_removed(); }
};

inline constexpr uint32_t kRowsPerPage = kPageBytes / RowEntry::kBytes;

inline uint32_t row_map_pages(const Segment &segment)
{
	return static_cast<uint32_t>((uint64_t{segment.documents} + kRowsPerPage - 1) / kRowsPerPage);
}

inline uint32_t rows_on_page(const Segment &segment, uint32_t page)
{
	return std::min(kRowsPerPage, segment.documents - page * kRowsPerPage);
}

/* Fills `blocks`, which has room for row_map_pages(). */
Status find_row_map_blocks(PageReader &reader, const Segment &segment, Block *blocks);

inline RowEntry read_row(const uint8_t *content, uint32_t slot)
{
	RowEntry entry;
	memcpy(&entry.block, content + slot * RowEntry::kBytes, sizeof entry.block);
	memcpy(&entry.bits, content + slot * RowEntry::kBytes + sizeof entry.block, sizeof entry.bits);
	return entry;
}

inline void write_row(uint8_t *content, uint32_t slot, RowEntry entry)
{
	memcpy(content + slot * RowEntry::kBytes, &entry.block, sizeof entry.block);
	memcpy(content + slot * RowEntry::kBytes + sizeof entry.block, &entry.bits, sizeof entry.bits);
}

/* For VACUUM: the table may reuse the row's place. */
inline void remove_row(uint8_t *content, uint32_t slot)
{
	RowEntry entry = read_row(content, slot);
	entry.bits &= ~RowEntry::kOffsetMask;
	write_row(content, slot, entry);
}

/* Sets the hint that the row is dead to everyone. It changes one bit. */
inline void kill_row(uint8_t *content, uint32_t slot)
{
	RowEntry entry = read_row(content, slot);
	entry.bits |= RowEntry::kKilled;
	write_row(content, slot, entry);
}

} /* namespace vecext::postings */
