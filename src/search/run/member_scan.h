/*
 * member_scan.h: the visible rows of a set (member_rows.h), read from a heap page
 * by page, as a bitmap heap scan does: one pin and one lock for all rows of a page.
 *
 * A set of 10,000 rows in a million lies on nearly as many pages, and waiting for
 * memory, and for its addresses to be translated, is most of the work. So pages are
 * found through the backend's map of buffers (RecentBuffers), and the memory of many
 * is asked for before the first is pinned, one step for all of these before the next:
 * descriptors and line pointers, rows, so that the waits of a step are one. The rest
 * of the rows comes while those of the group before are looked at. What is read before
 * a page is pinned only says what else to ask for. Pages that are not in shared buffers
 * are asked for earlier.
 *
 * For the heap access method only. An error may jump over a MemberScan: pins
 * belong to the resource owner.
 */
#pragma once

#include "search/run/member_rows.h"
#include "pg/storage/recent_buffers.h"

extern "C" {
#include "access/heapam.h"
}

namespace vecext::search {

struct MemberScan {
	/* Pages whose memory is asked for together, and their rows: these should fit into
	 * the first cache, with those that are being read. */
	static constexpr uint32 kGroup = 16, kGroupRows = 32;

	Relation heap;
	Snapshot snapshot;
	const MemberRows *members;
	pg::RecentBuffers *recent;
	uint32 asked;         /* pages of the set, by position, up to which there was a look for them */
	uint32 announced;     /* the same of asking for memory */
	uint32 announce_from; /* where the last group began: there the next is asked for */
	Buffer buffer;        /* of the page loaded last, pinned; invalid: it is lossy */
	HeapTupleData rows[MaxHeapTuplesPerPage];
};

/* Whether the rows of this table can be read so. */
bool can_scan_members(Relation heap);

/* Made in memory of the current context. */
MemberScan *begin_member_scan(Relation heap, Snapshot snapshot, const MemberRows *members);

/* Puts the visible rows of the set's page `position` into scan->rows, where they
 * stay until the next call, and returns their number. Called for 0, 1, ... in turn;
 * a lossy page gives none. */
int load_member_page(MemberScan *scan, uint32 position);

void end_member_scan(MemberScan *scan);

} /* namespace vecext::search */
