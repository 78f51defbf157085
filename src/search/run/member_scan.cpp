/*
 * member_scan.cpp: see member_scan.h.
 */
#include <algorithm>

#include "search/run/member_scan.h"

#include "search/run/heap_pages.h"

extern "C" {
#include "access/tableam.h"
}

namespace vecext::search {

namespace {

/* Of a row; what follows comes by itself, or is not wanted. */
constexpr Size kMostBytes = 1024;

/* Pages that the map does not know: where they are, else they are read ahead. */
void ask_ahead(MemberScan *scan, uint32 position)
{
	constexpr uint32 kAhead = 64;
	const auto &pages = scan->members->pages;
	const uint32 end = std::min(position + kAhead, pages.size());
	for (; scan->asked < end; scan->asked++) {
		const MemberPage &page = pages[scan->asked];
		if (!page.lossy && !BufferIsValid(pg::expected_buffer(scan->recent, page.block)))
			pg::expect_page(scan->recent, page.block,
							PrefetchBuffer(scan->heap, MAIN_FORKNUM, page.block).recent_buffer);
	}
}

/* Positions of pages in the set. */
struct Group {
	uint32 first, end;
};

template <class F> void for_each_expected(const MemberScan *scan, Group group, F f)
{
	for (uint32 i = group.first; i < group.end; i++) {
		const MemberPage &page = scan->members->pages[i];
		const Buffer buffer = page.lossy ? InvalidBuffer : pg::expected_buffer(scan->recent, page.block);
		if (buffer > 0)
			f(page, buffer);
	}
}

template <class F> void for_each_row(const MemberScan *scan, Group group, F f)
{
	for_each_expected(scan, group, [&](const MemberPage &page, Buffer buffer) {
		for (uint32 i = 0; i < page.count; i++) {
			Size length;
			const char *row = row_bytes(BufferGetPage(buffer), scan->members->offsets[page.first + i], &length);
			if (row != nullptr)
				f(row, length);
		}
	});
}

/* By reads: prefetches are dropped that come before the address of the row's page is
 * known (measured: a quarter of the time of 2,000 rows of 128 dimensions). */
void touch_lines(const char *row, Size bytes)
{
	const char *end = row + std::min(bytes, kMostBytes);
	for (const char *line = row - reinterpret_cast<uintptr_t>(row) % pg::kCacheLine + pg::kCacheLine; line < end;
		 line += pg::kCacheLine)
		pg::touch(line);
}

void touch_rows(const MemberScan *scan, Group group)
{
	for_each_expected(scan, group, [](const MemberPage &, Buffer buffer) {
		pg::touch_descriptor(buffer);
		pg::touch(BufferGetPage(buffer));
	});
	for_each_row(scan, group, [](const char *row, Size) { pg::touch(row); });
	for_each_row(scan, group, touch_lines);
}

Group group_from(const MemberScan *scan, uint32 first)
{
	const auto &pages = scan->members->pages;
	const uint32 end = std::min(first + MemberScan::kGroup, pages.size());
	Group group = {first, first};
	for (uint32 rows = 0; group.end < end && rows < MemberScan::kGroupRows; group.end++)
		rows += pages[group.end].count;
	return group;
}

/* Asks for the groups up to the one behind that of `position`. */
void announce_ahead(MemberScan *scan, uint32 position)
{
	while (position >= scan->announce_from && scan->announced < scan->members->pages.size()) {
		const Group group = group_from(scan, scan->announced);
		ask_ahead(scan, group.first);
		touch_rows(scan, group);
		scan->announce_from = group.first;
		scan->announced = group.end;
	}
}

void release(MemberScan *scan)
{
	if (BufferIsValid(scan->buffer))
		ReleaseBuffer(scan->buffer);
	scan->buffer = InvalidBuffer;
}

int collect_visible(MemberScan *scan, const MemberPage &page, Buffer buffer)
{
	int count = 0;
	for (uint32 i = 0; i < page.count; i++) {
		ItemPointerData tid;
		ItemPointerSet(&tid, page.block, scan->members->offsets[page.first + i]);
		count += find_visible(scan->heap, buffer, tid, scan->snapshot, &scan->rows[count], nullptr);
	}
	return count;
}

} /* namespace */

bool can_scan_members(Relation heap)
{
	return pg::is_heap(heap);
}

MemberScan *begin_member_scan(Relation heap, Snapshot snapshot, const MemberRows *members)
{
	auto *scan = static_cast<MemberScan *>(palloc0(sizeof(MemberScan)));
	scan->heap = heap;
	scan->snapshot = snapshot;
	scan->members = members;
	scan->recent = pg::recent_buffers(heap);
	return scan;
}

int load_member_page(MemberScan *scan, uint32 position)
{
	const MemberPage &page = scan->members->pages[position];
	announce_ahead(scan, position);
	release(scan);
	if (page.lossy)
		return 0;
	scan->buffer = pg::pin_page(scan->heap, scan->recent, page.block);
	heap_page_prune_opt(scan->heap, scan->buffer);
	LockBuffer(scan->buffer, BUFFER_LOCK_SHARE);
	const int count = collect_visible(scan, page, scan->buffer);
	LockBuffer(scan->buffer, BUFFER_LOCK_UNLOCK);
	return count;
}

void end_member_scan(MemberScan *scan)
{
	release(scan);
	pfree(scan);
}

} /* namespace vecext::search */
