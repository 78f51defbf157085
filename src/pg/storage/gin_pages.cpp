/*
 * gin_pages.cpp: see gin_pages.h.
 */
#include "pg/storage/gin_pages.h"

extern "C" {
#include "access/gin_private.h"
}

#include "pg/storage/recent_buffers.h"

namespace vecext::pg::gin {

namespace {

/* Returns it locked. Before PostgreSQL 17, the function also takes a snapshot, which may be null. */
template <class... Snapshots>
GinBtreeStack *find_leaf(GinBtreeStack *(*find)(GinBtree, bool, bool, Snapshots...), GinBtree tree)
{
	return find(tree, true, false, Snapshots{}...);
}

} /* namespace */

/* The last byte of each difference lacks the high bit. */
uint32 PostingList::length() const
{
	constexpr uint64 kLowBits = 0x0101010101010101;
	uint32 length = 1, i = 0;
	for (uint64 words[4]; i + sizeof words <= list_->nbytes; i += sizeof words) {
		memcpy(words, list_->bytes + i, sizeof words);
		uint64 ends = 0;
		for (const uint64 word : words)
			ends += ~word >> 7 & kLowBits;
		length += ends * kLowBits >> 56;
	}
	for (; i < list_->nbytes; i++)
		length += list_->bytes[i] < 0x80;
	return length;
}

Buffer lock_block(Relation index, BlockNumber block, Snapshot snapshot)
{
	const Buffer buffer = ReadBuffer(index, block);
	LockBuffer(buffer, GIN_SHARE);
	check_page_age(index, BufferGetPage(buffer), snapshot);
	return buffer;
}

void EntryPage::prefetch() const
{
	for (Size line = 0; line < BLCKSZ; line += kCacheLine)
		__builtin_prefetch(page_ + line);
}

/* The leftmost pages are never deleted. */
void PostingTree::lock_first_leaf()
{
	leaves_ahead_ = 1;
	leaf_ = lock_block(index_, std::exchange(root_, InvalidBlockNumber), GetActiveSnapshot());
	for (Page page = BufferGetPage(leaf_); !GinPageIsLeaf(page); page = BufferGetPage(leaf_)) {
		leaves_ahead_ *= GinPageGetOpaque(page)->maxoff;
		const BlockNumber child = PostingItemGetBlockNumber(GinDataPageGetPostingItem(page, FirstOffsetNumber));
		UnlockReleaseBuffer(leaf_);
		leaf_ = lock_block(index_, child, GetActiveSnapshot());
	}
}

Page PostingTree::lock_next_leaf()
{
	CHECK_FOR_INTERRUPTS();
	if (leaf_ == InvalidBuffer) {
		lock_first_leaf();
	} else {
		LockBuffer(leaf_, GIN_SHARE);
		leaf_ = ginStepRight(leaf_, index_, GIN_SHARE);
		check_page_age(index_, BufferGetPage(leaf_), GetActiveSnapshot());
	}
	leaves_ahead_--;
	return BufferGetPage(leaf_);
}

void visit_last_keys(Relation index, AttrNumber column, Datum first, void (*visit)(Datum key, void *state), void *state)
{
	GinState keys;
	initGinState(&keys, index);
	/* Returns the column of the last entry. */
	const auto visit_page = [&](EntryPage page) {
		int found = 0;
		for (OffsetNumber offset = FirstOffsetNumber; offset <= page.last(); offset++) {
			GinNullCategory category = GIN_CAT_NORM_KEY;
			const Datum key = gintuple_get_key(&keys, page[offset].tuple(), &category);
			found = gintuple_get_attrnum(&keys, page[offset].tuple());
			if (found == column && category == GIN_CAT_NORM_KEY)
				visit(key, state);
		}
		return found;
	};
	for_each_pending_page(index, nullptr, visit_page);

	GinBtreeData tree;
	ginPrepareEntryScan(&tree, column, first, GIN_CAT_NORM_KEY, &keys);
	EntryPage leaf(find_leaf(ginFindLeafPage, &tree)->buffer);
	while (visit_page(leaf) <= column && leaf.right() != InvalidBlockNumber)
		std::exchange(leaf, EntryPage(lock_block(index, leaf.right(), nullptr))).release();
	leaf.release();
}

} /* namespace vecext::pg::gin */
