/*
 * pending_copy.cpp: see pending_copy.h.
 */
#include "hnsw/write/pending_copy.h"

namespace vecext::hnsw {

PendingCopy make_pending_copy(const IndexFormat &format)
{
	auto *entries = static_cast<PendingEntry *>(palloc(sizeof(PendingEntry) * pending_capacity(format)));
	return {.header = {}, .next = InvalidBlockNumber, .count = 0, .entries = entries};
}

bool copy_pending_page(const IndexFormat &format, Relation index, BlockNumber block, PendingCopy *copy)
{
	const Buffer buffer = ReadBuffer(index, block);
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	Page page = BufferGetPage(buffer);
	const bool pending = is_page_of_kind(page, PageKind::kPending);
	copy->next = InvalidBlockNumber;
	if (pending) {
		copy->header = *pending_header(page);
		copy->next = page_opaque(page)->next;
		copy->count = Min(copy->header.count, pending_capacity(format));
		for (uint32 i = 0; i < copy->count; i++)
			copy->entries[i] = *pending_entry(page, format, i);
	}
	UnlockReleaseBuffer(buffer);
	return pending;
}

bool load_pending_value(PageGraph &graph, const PendingEntry &entry, IndexedValue *value)
{
	const void *read = graph.read_value({entry.value_block, entry.value_item}, &entry.row);
	if (read == nullptr)
		return false;
	const uint32 bytes = graph.handle().value_bytes(read);
	*value = {{memcpy(palloc(bytes), read, bytes), entry.norm}, bytes};
	return true;
}

} /* namespace vecext::hnsw */
