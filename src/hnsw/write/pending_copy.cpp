/*
 * pending_copy.cpp: see pending_copy.h.
 */
#include "hnsw/write/pending_copy.h"

#include "hnsw/pages/value_pages.h"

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

bool load_pending_value(Relation index, const PendingEntry &entry, IndexedValue *value)
{
	const ValueRef ref = {entry.value_block, entry.value_item};
	const uint32 bytes = stored_value_bytes(index, ref);
	if (bytes == 0)
		return false;
	void *data = palloc(bytes);
	uint32 copied = 0;
	if (!copy_value(index, ref, &entry.row, data, bytes, &copied))
		return false;
	*value = {{data, entry.norm}, copied};
	return true;
}

} /* namespace vecext::hnsw */
