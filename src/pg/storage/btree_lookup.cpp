/*
 * btree_lookup.cpp: see btree_lookup.h.
 */
#include "pg/storage/btree_lookup.h"

#include <algorithm>
#include <span>

extern "C" {
#include "access/nbtree.h"
#include "access/relscan.h"
#include "access/xact.h"
#include "pgstat.h"
#include "utils/array.h"
#include "utils/lsyscache.h"
#include "utils/sortsupport.h"
}

#include "pg/snapshot_age.h"
#include "pg/storage/recent_buffers.h"
#include "pg/storage/shortcuts.h"

namespace vecext::pg {

namespace {

/* A unique key has few entries, so their number need only be checked between descents. */
bool is_array_lookup(const IndexScanDescData &scan)
{
	Relation index = scan.indexRelation;
	if (!storage_shortcuts || IsolationIsSerializable() || snapshots_expire() || scan.numberOfKeys != 1 ||
		!index->rd_index->indisunique || IndexRelationGetNumberOfAttributes(index) != 1 || index->rd_indoption[0] != 0)
		return false;
	const ScanKeyData &key = *scan.keyData;
	return key.sk_flags == SK_SEARCHARRAY && key.sk_strategy == BTEqualStrategyNumber &&
		   key.sk_subtype == index->rd_opcintype[0];
}

class ArrayLookup {
public:
	static constexpr size_t kMostKeys = 256; /* in one descent */

	explicit ArrayLookup(IndexScanDesc scan)
		: index_(scan->indexRelation), column_(TupleDescAttr(RelationGetDescr(index_), 0)),
		  recent_(recent_buffers(index_)), skips_dead_(scan->ignore_killed_tuples)
	{
		const Oid type = index_->rd_opcintype[0];
		order_.ssup_cxt = CurrentMemoryContext;
		order_.ssup_collation = index_->rd_indcollation[0];
		if (const Oid support = get_opfamily_proc(index_->rd_opfamily[0], type, type, BTSORTSUPPORT_PROC))
			OidFunctionCall1(support, PointerGetDatum(&order_));
		if (order_.comparator == nullptr)
			PrepareSortSupportComparisonShim(index_getprocid(index_, 1, BTORDER_PROC), &order_);
	}

	/* Without duplicates and NULLs. */
	std::span<Datum> sorted_keys(ArrayType *array)
	{
		int16 length = 0;
		bool by_value = false, *nulls = nullptr;
		char alignment = 0;
		get_typlenbyvalalign(ARR_ELEMTYPE(array), &length, &by_value, &alignment);
		Datum *keys = nullptr;
		int count = 0;
		deconstruct_array(array, ARR_ELEMTYPE(array), length, by_value, alignment, &keys, &nulls, &count);
		Datum *end = keys;
		for (int i = 0; i < count; i++)
			if (!nulls[i])
				*end++ = keys[i];
		const auto compare_at = [](const void *a, const void *b, void *self) {
			return static_cast<ArrayLookup *>(self)->compare(*static_cast<const Datum *>(a),
															 *static_cast<const Datum *>(b));
		};
		qsort_interruptible(keys, end - keys, sizeof(Datum), compare_at, this);
		return {keys, std::unique(keys, end, [this](Datum a, Datum b) { return compare(a, b) == 0; })};
	}

	void add_rows(std::span<const Datum> keys, ArenaVector<Row> &rows)
	{
		lock(BTREE_METAPAGE);
		const BTMetaPageData meta = *BTPageGetMeta(page_);
		BlockNumber blocks[kMostKeys];
		std::ranges::fill(blocks, meta.btm_fastroot);
		for (uint32 level = meta.btm_fastlevel; level > 0; level--)
			for (size_t i = 0; i < keys.size(); i++)
				blocks[i] = BTreeTupleGetDownLink(entry(seek(blocks[i], keys[i]) - 1));
		for (size_t i = 0; i < keys.size() && meta.btm_fastroot != P_NONE; i++) {
			if (i % kLeavesAhead == 0)
				prefetch_leaves({blocks + i, std::min(kLeavesAhead, keys.size() - i)});
			add_rows_of_key(blocks[i], keys[i], rows);
		}
		unlock();
	}

private:
	static constexpr size_t kLeavesAhead = 16;

	void add_rows_of_key(BlockNumber block, Datum key, ArenaVector<Row> &rows)
	{
		for (;; block = opaque()->btpo_next) {
			for (int at = seek(block, key); at <= last(); at++) {
				if (compare_entry(at, key) != 0)
					return;
				if (!(skips_dead_ && ItemIdIsDead(PageGetItemId(page_, at))))
					add_rows_of_entry(entry(at), rows);
			}
			if (P_RIGHTMOST(opaque()) || compare_entry(P_HIKEY, key) > 0)
				return;
		}
	}

	static void add_rows_of_entry(IndexTuple entry, ArenaVector<Row> &rows)
	{
		const size_t count = BTreeTupleIsPosting(entry) ? BTreeTupleGetNPosting(entry) : 1;
		for (const ItemPointerData &tid : std::span(BTreeTupleGetHeapTID(entry), count))
			rows.push_back(row_at(tid));
	}

	/* Locks the first page from `block` on that can have the key, and returns the first entry that is not less. The
	 * first entry of an inner page has no key, and counts as less. */
	int seek(BlockNumber block, Datum key)
	{
		for (lock(block);; lock(opaque()->btpo_next)) {
			if (P_IGNORE(opaque())) {
				if (P_RIGHTMOST(opaque()))
					elog(ERROR, "fell off the end of index \"%s\"", RelationGetRelationName(index_));
				continue;
			}
			const int found = first_not_less(key);
			if (found <= last() || P_RIGHTMOST(opaque()) || compare_entry(P_HIKEY, key) >= 0)
				return found;
		}
	}

	int first_not_less(Datum key)
	{
		int low = P_FIRSTDATAKEY(opaque()) + (P_ISLEAF(opaque()) ? 0 : 1), count = last() + 1 - low;
		if (count <= 0)
			return low;
		for (int half = count / 2; half > 0; count -= half, half = count / 2) {
			__builtin_prefetch(entry(low + half / 2));
			__builtin_prefetch(entry(low + half + half / 2));
			low += half & -static_cast<int>(compare_entry(low + half, key) < 0);
		}
		return low + (compare_entry(low, key) < 0 ? 1 : 0);
	}

	/* Their headers, line pointers and special space. A buffer can reach into three pages of memory. */
	void prefetch_leaves(std::span<const BlockNumber> blocks) const
	{
		for (const BlockNumber block : blocks)
			if (const Buffer buffer = expected_buffer(recent_, block); buffer > 0) {
				const char *page = BufferGetPage(buffer);
				touch_descriptor(buffer);
				touch(page + BLCKSZ / 2);
				touch(page + BLCKSZ - 1);
				for (Size line = 0; line < BLCKSZ / 8; line += kCacheLine)
					touch(page + line);
			}
	}

	void lock(BlockNumber block)
	{
		if (block == block_)
			return;
		unlock();
		CHECK_FOR_INTERRUPTS();
		buffer_ = pin_page(index_, recent_, block);
		_bt_lockbuf(index_, buffer_, BT_READ);
		_bt_checkpage(index_, buffer_);
		block_ = block;
		page_ = BufferGetPage(buffer_);
	}

	void unlock()
	{
		if (block_ != InvalidBlockNumber)
			_bt_relbuf(index_, buffer_);
		block_ = InvalidBlockNumber;
	}

	/* NULL comes last. */
	int compare_entry(int offset, Datum key)
	{
		IndexTuple found = entry(offset);
		return IndexTupleHasNulls(found)
				   ? 1
				   : compare(fetch_att(reinterpret_cast<char *>(found + 1), column_->attbyval, column_->attlen), key);
	}

	int compare(Datum a, Datum b) { return order_.comparator(a, b, &order_); }
	IndexTuple entry(int offset) const
	{
		return reinterpret_cast<IndexTuple>(page_ + PageGetItemId(page_, offset)->lp_off);
	}
	int last() const { return PageGetMaxOffsetNumber(page_); }
	BTPageOpaque opaque() const { return BTPageGetOpaque(page_); }

	Relation index_;
	const FormData_pg_attribute *column_;
	RecentBuffers *recent_;
	bool skips_dead_;
	SortSupportData order_ = {};
	BlockNumber block_ = InvalidBlockNumber; /* that is locked */
	Buffer buffer_ = InvalidBuffer;
	Page page_ = nullptr;
};

} /* namespace */

bool look_up_array(IndexScanDesc scan, double most, ArenaVector<Row> &rows)
{
	if (!is_array_lookup(*scan))
		return false;
	MemoryContext scratch = AllocSetContextCreate(CurrentMemoryContext, "array lookup", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(scratch);
	ArrayLookup lookup(scan);
	const std::span<Datum> keys = lookup.sorted_keys(DatumGetArrayTypeP(scan->keyData->sk_argument));
	for (size_t first = 0; first < keys.size() && rows.size() < most; first += ArrayLookup::kMostKeys)
		lookup.add_rows(keys.subspan(first, std::min(ArrayLookup::kMostKeys, keys.size() - first)), rows);
	MemoryContextSwitchTo(caller);
	MemoryContextDelete(scratch);
	pgstat_count_index_scan(scan->indexRelation);
	pgstat_count_index_tuples(scan->indexRelation, rows.size());
	return rows.size() < most;
}

} /* namespace vecext::pg */
