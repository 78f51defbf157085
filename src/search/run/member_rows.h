/*
 * member_rows.h: the rows of a TIDBitmap, for walking over them and for asking
 * whether a row is among them, which a TIDBitmap cannot tell.
 *
 * A page that the bitmap holds without its rows (work_mem was too small) counts
 * as holding them all: membership means "maybe", and row counts are upper bounds.
 * The rows still have to pass the filter, or what the bitmap leaves of it.
 */
#pragma once

#include <span>

#include "pg/compat.h"

extern "C" {
#include "nodes/tidbitmap.h"
}

#include "vecext/arena.h"
#include "vecext/hnsw/node_layout.h"

namespace vecext::search {

struct MemberPage {
	BlockNumber block;
	uint32 first; /* of its offsets */
	uint16 count;
	bool lossy;   /* every row of the page, no offsets */
	bool recheck; /* the conditions of the bitmap are to be tested on the rows */
};

struct MemberRows {
	ArenaVector<MemberPage> pages; /* by block */
	ArenaVector<uint16> offsets;   /* of each page, ascending */
	uint32 lossy_pages;
	uint32 *page_of; /* position + 1 in pages, by block; null: too sparse for that */
	BlockNumber blocks;

	/* At most this many rows, `page_rows` being the usual number in a page. */
	double count(double page_rows) const { return offsets.size() + lossy_pages * page_rows; }
};

/* A row's address as a number. Rows are ordered as their numbers are. */
inline uint64 member_key(const ItemPointerData &tid)
{
	return uint64{ItemPointerGetBlockNumberNoCheck(&tid)} << 16 | ItemPointerGetOffsetNumberNoCheck(&tid);
}

inline ItemPointerData member_tid(uint64 key)
{
	ItemPointerData tid;
	ItemPointerSet(&tid, static_cast<BlockNumber>(key >> 16), static_cast<OffsetNumber>(key));
	return tid;
}

/* In memory of the current context. */
MemberRows *collect_members(TIDBitmap *bitmap);
/* The same from ascending values of member_key(), which may repeat. The rows need no recheck. */
MemberRows *collect_members(std::span<const uint64> keys);

/* Makes has_member() fast for a set that is asked often. */
void index_members(MemberRows *members);

bool has_member(const MemberRows &members, const hnsw::RowId &row);

} /* namespace vecext::search */
