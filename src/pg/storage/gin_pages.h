/*
 * gin_pages.h: read-only views of the pages of a GIN index (src/backend/access/gin/README).
 *
 * Pages of the entry tree are never deleted, and a split moves keys to the right. So a link stays good after
 * its page is released. Pending pages and pages of posting trees can be deleted, so one stays locked until the
 * next one is. Lists and entries are valid while their page is locked.
 */
#pragma once

#include <utility>

#include "pg/row_set.h"

extern "C" {
#include "access/gin.h"
#include "access/ginblock.h"
#include "access/itup.h"
}

namespace vecext::pg::gin {

static_assert(kOffsetBits == 11, "a Row must be packed as in posting lists");

inline constexpr BlockNumber kRootBlock = GIN_ROOT_BLKNO;

/* Entries sort by this first. There are further ones for nulls. */
enum class Category : GinNullCategory { kKey = GIN_CAT_NORM_KEY, kKeyless = GIN_CAT_EMPTY_ITEM };

/* Rows in rising order: the first one, and then the differences. */
class PostingList {
public:
	explicit PostingList(const GinPostingList *list) : list_(list) {}

	uint32 bytes() const { return list_->nbytes; } /* at least one for each difference */
	uint32 length() const;

	/* Tests the rows that begin within the first `bytes`, until one passes. */
	template <class Test> [[gnu::always_inline]] bool any_row(uint32 bytes, Test test) const
	{
		const unsigned char *at = list_->bytes, *end = at + list_->nbytes, *enough = at + bytes;
		for (Row row = row_at(list_->first); !test(row); row += read_varbyte(at, end))
			if (at >= enough)
				return false;
		return true;
	}

private:
	/* Seven bits a byte, the lowest first. */
	[[gnu::always_inline]] static uint64 read_varbyte(const unsigned char *&at, const unsigned char *end)
	{
		constexpr int kLastShift = 42;
		/* Lengths vary at random, so the usual ones take no branch. */
		if (end - at >= 3 && (at[0] & at[1] & at[2] & 0x80) == 0) {
			const uint32 has_second = at[0] >> 7, has_third = has_second & at[1] >> 7;
			const uint32 value = (at[0] & 0x7fU) | (at[1] & 0x7fU & -has_second) << 7 | (at[2] & -has_third) << 14;
			at += 1 + has_second + has_third;
			return value;
		}
		uint64 value = *at & 0x7f;
		for (int shift = 7; (*at++ & 0x80) != 0 && shift <= kLastShift; shift += 7)
			value |= uint64{*at & 0x7fU} << shift;
		return value;
	}

	const GinPostingList *list_;
};

class Entry {
public:
	explicit Entry(IndexTuple tuple) : tuple_(tuple) {}

	IndexTuple tuple() const { return tuple_; }

	/* In an index of one column. */
	const char *key() const { return reinterpret_cast<char *>(tuple_) + IndexInfoFindDataOffset(tuple_->t_info); }
	Category category() const { return IndexTupleHasNulls(tuple_) ? static_cast<Category>(*key()) : Category::kKey; }

	const ItemPointerData &pending_row() const { return tuple_->t_tid; }
	BlockNumber child() const { return GinGetDownlink(tuple_); } /* on an inner page */

	/* On a leaf, the rows are in a posting tree or in a list. There is no list of length 0. */
	bool has_tree() const { return GinIsPostingTree(tuple_); }
	BlockNumber tree() const { return GinGetPostingTree(tuple_); }
	uint32 list_length() const { return has_tree() ? 0 : GinGetNPosting(tuple_); }
	PostingList list() const { return PostingList(reinterpret_cast<GinPostingList *>(GinGetPosting(tuple_))); }

private:
	IndexTuple tuple_;
};

/* Pins a page and takes a shared lock. The snapshot is only for the error "snapshot too old", and may be null. */
Buffer lock_block(Relation index, BlockNumber block, Snapshot snapshot);

/* A locked page of the entry tree or of the pending list. */
class EntryPage {
public:
	explicit EntryPage(Buffer buffer) : buffer_(buffer), page_(BufferGetPage(buffer)) {}
	void release() const { UnlockReleaseBuffer(buffer_); }

	OffsetNumber last() const { return PageGetMaxOffsetNumber(page_); }
	Entry operator[](OffsetNumber offset) const
	{
		return Entry(reinterpret_cast<IndexTuple>(PageGetItem(page_, PageGetItemId(page_, offset))));
	}

	bool is_leaf() const { return GinPageIsLeaf(page_); }
	BlockNumber right() const { return GinPageGetOpaque(page_)->rightlink; } /* invalid on the last page */
	void prefetch() const;

private:
	Buffer buffer_;
	Page page_;
};

/* Read these before the tree, because their entries move into it. */
template <class Visit> void for_each_pending_page(Relation index, Snapshot snapshot, Visit visit)
{
	Buffer buffer = lock_block(index, GIN_METAPAGE_BLKNO, snapshot);
	for (BlockNumber block = GinPageGetMeta(BufferGetPage(buffer))->head; block != InvalidBlockNumber;) {
		UnlockReleaseBuffer(std::exchange(buffer, lock_block(index, block, snapshot)));
		const EntryPage page(buffer);
		visit(page);
		block = page.right();
	}
	UnlockReleaseBuffer(buffer);
}

/* The leaves of a posting tree from left to right. Between calls it keeps a pin, but no lock. */
class PostingTree {
public:
	explicit PostingTree(Relation index) : index_(index) {}

	/* Ends the last tree. An invalid root stands for a tree without leaves. */
	void start(BlockNumber root)
	{
		end();
		root_ = root;
	}

	void end()
	{
		if (leaf_ != InvalidBuffer)
			ReleaseBuffer(std::exchange(leaf_, InvalidBuffer));
	}

	bool has_more() const { return root_ != InvalidBlockNumber || leaf_ != InvalidBuffer; }

	/* Estimated from the fan-out on the way to the first leaf, and 0 before that. */
	double leaves_ahead() const { return leaf_ != InvalidBuffer ? Max(leaves_ahead_, 0.0) : 0; }

	/* Visits the lists of the next leaf. After a split, they may repeat rows of the last one. */
	template <class Visit> void visit_leaf(Visit visit)
	{
		Page page = lock_next_leaf();
		GinPostingList *list = GinDataLeafPageGetPostingList(page);
		const char *stop = reinterpret_cast<char *>(list) + GinDataLeafPageGetPostingListSize(page);
		for (; !GinPageIsDeleted(page) && reinterpret_cast<char *>(list) < stop; list = GinNextPostingListSegment(list))
			visit(PostingList(list));
		const bool is_last = GinPageRightMost(page);
		LockBuffer(leaf_, BUFFER_LOCK_UNLOCK);
		if (is_last)
			end();
	}

private:
	void lock_first_leaf();
	Page lock_next_leaf();

	Relation index_;
	BlockNumber root_ = InvalidBlockNumber; /* until the first leaf is read */
	Buffer leaf_ = InvalidBuffer;
	double leaves_ahead_ = 0;
};

/* Visits all keys of a column from `first` on, and some smaller ones, in no order. Their page is locked meanwhile. */
void visit_last_keys(Relation index, AttrNumber column, Datum first, void (*visit)(Datum key, void *state),
					 void *state);

} /* namespace vecext::pg::gin */
