/*
 * gin_scan.cpp: see gin_scan.h.
 *
 * Pages of the entry tree are never deleted, and a split moves keys to the right. So a link stays good after
 * its page is released. There are no left links: a backward scan descends again for each leaf.
 * Pending pages and pages of posting trees can be deleted, so one stays locked until the next one is.
 */
#include <algorithm>
#include <cmath>
#include <utility>

#include "payload/read/gin_scan.h"

extern "C" {
#include "pgstat.h"
#include "storage/predicate.h"
}

#include "pg/recent_buffers.h"

namespace vecext::payload {

namespace {

IndexTuple tuple_at(Page page, OffsetNumber offset)
{
	return reinterpret_cast<IndexTuple>(PageGetItem(page, PageGetItemId(page, offset)));
}

template <class T> int three_way(T a, T b)
{
	return (a > b) - (a < b);
}

/* Most keys are short or differ early, and a call of memcmp() would cost more. */
int compare_bytes(std::string_view a, std::string_view b)
{
	constexpr size_t kInline = 8;
	for (size_t i = 0; i < kInline; i++) {
		if (i == a.size() || i == b.size())
			return three_way(a.size(), b.size());
		if (a[i] != b[i])
			return three_way<unsigned char>(a[i], b[i]);
	}
	return a.compare(b);
}

/* Seven bits a byte, the lowest first. */
[[gnu::always_inline]] inline uint64 read_varbyte(const unsigned char *&at, const unsigned char *end)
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

/* Both are sorted. */
bool have_common_row(std::span<const Posting> few, std::span<const Posting> many)
{
	if (many.empty())
		return false;
	auto at = std::ranges::lower_bound(few, many.front().row(), {}, &Posting::row);
	for (; at != few.end() && at->row() <= many.back().row(); ++at)
		if (std::ranges::binary_search(many, at->row(), {}, &Posting::row))
			return true;
	return false;
}

/* The last byte of each difference lacks the high bit. */
uint32 length_of_list(const GinPostingList *list)
{
	constexpr uint64 kLowBits = 0x0101010101010101;
	uint32 length = 1, i = 0;
	for (uint64 words[4]; i + sizeof words <= list->nbytes; i += sizeof words) {
		memcpy(words, list->bytes + i, sizeof words);
		uint64 ends = 0;
		for (const uint64 word : words)
			ends += ~word >> 7 & kLowBits;
		length += ends * kLowBits >> 56;
	}
	for (; i < list->nbytes; i++)
		length += list->bytes[i] < 0x80;
	return length;
}

} /* namespace */

GinScan::GinScan(PayloadTable &table, const PayloadIndex &index, Gives gives)
	: table_(table), index_(index.relation), type_(index.field.type), gives_(gives)
{
	keys_context_ = AllocSetContextCreate(CurrentMemoryContext, "payload keys", ALLOCSET_DEFAULT_SIZES);
	leaf_keys_.reserve(BLCKSZ);
	PredicateLockRelation(index_, GetActiveSnapshot());
	pgstat_count_index_scan(index_);
}

void GinScan::end()
{
	leave_tree();
	MemoryContextDelete(keys_context_);
}

/* ---- keys ---- */

/* Keys are too short to be compressed. */
GinScan::Key GinScan::key_at(Page page, OffsetNumber offset) const
{
	const IndexTupleData *tuple = tuple_at(page, offset);
	const char *data = reinterpret_cast<const char *>(tuple) + IndexInfoFindDataOffset(tuple->t_info);
	Key key;
	if ((tuple->t_info & INDEX_NULL_MASK) != 0)
		key.category = static_cast<GinNullCategory>(*data);
	else if (filter::has_byte_keys(type_))
		key.value.bytes = view_of(reinterpret_cast<const text *>(data));
	else if (type_ == filter::FieldType::kFloat)
		memcpy(&key.value.number, data, sizeof key.value.number);
	else
		memcpy(&key.value.integer, data, sizeof key.value.integer);
	return key;
}

filter::IndexKey lasting_key(filter::IndexKey key, MemoryContext context)
{
	if (std::string_view &bytes = key.bytes; !bytes.empty()) {
		auto *copy = static_cast<char *>(MemoryContextAlloc(context, bytes.size()));
		bytes = {copy, bytes.copy(copy, bytes.size())};
	}
	return key;
}

int GinScan::compare(const Key &a, const Key &b) const
{
	if (a.category != GIN_CAT_NORM_KEY || b.category != GIN_CAT_NORM_KEY)
		return three_way(a.category, b.category);
	if (filter::has_byte_keys(type_))
		return compare_bytes(a.value.bytes, b.value.bytes);
	return type_ == filter::FieldType::kFloat ? three_way(a.value.number, b.value.number)
											  : three_way(a.value.integer, b.value.integer);
}

/* For a key that does not come before the start. */
filter::KeyMatch GinScan::match(const Key &key) const
{
	if (key.category != from_.category)
		return filter::KeyMatch::kBeyond;
	return lookup_ != nullptr ? filter::match_key(type_, *lookup_, key.value) : filter::KeyMatch::kMatch;
}

auto GinScan::pending_order() const
{
	return [this](const PendingEntry &a, const PendingEntry &b) {
		const int order = in_scan_order(a.key, b.key);
		return order != 0 ? order > 0 : a.posting.bits > b.posting.bits;
	};
}

uint32 GinScan::times_found(const filter::Lookup &lookup, std::span<filter::IndexKey> keys) const
{
	std::ranges::sort(keys, [this](const auto &a, const auto &b) { return compare({a}, {b}) < 0; });
	uint32 times = 0;
	for (size_t i = 0; i < keys.size(); i++) {
		CHECK_FOR_INTERRUPTS();
		if (i > 0 && compare({keys[i - 1]}, {keys[i]}) == 0)
			continue;
		for (const filter::LookupKey &sought : std::span(lookup.keys, lookup.size))
			times += compare({keys[i]}, {sought.key}) >= 0 &&
					 filter::match_key(type_, sought, keys[i]) == filter::KeyMatch::kMatch;
	}
	return times;
}

void GinScan::seek_first()
{
	seek_from({"", INT64_MIN, -HUGE_VAL}, false);
}

void GinScan::start(const Key &from, const filter::LookupKey *lookup, bool backward)
{
	CHECK_FOR_INTERRUPTS();
	MemoryContextReset(keys_context_);
	from_ = from;
	lookup_ = lookup;
	backward_ = backward;
	has_more_leaves_ = true;
	next_leaf_ = InvalidBlockNumber;
	key_leaves_ahead_ = 0;
	entries_.clear();
	pending_.clear();
	if (expects_ && lookup != nullptr && has_last_key(*lookup))
		take_expected();
	else
		read_pending();
	std::make_heap(pending_.begin(), pending_.end(), pending_order());
}

bool GinScan::next_key()
{
	leave_tree();
	while (entries_.empty() && has_more_leaves_)
		read_leaf();
	if (entries_.empty() && pending_.empty())
		return false;
	if (pending_.empty() || (!entries_.empty() && in_scan_order(entries_.back().key, pending_[0].key) <= 0)) {
		unread_ = entries_.back();
		entries_.pop_back();
	} else {
		unread_ = {pending_[0].key, 0, 0, InvalidBlockNumber};
	}
	key_ = unread_.key;
	weight_ = 1;
	pending_rows_.clear();
	pending_count_ = 0;
	while (!pending_.empty() && compare(pending_[0].key, key_) == 0) {
		pending_count_ += pending_[0].count;
		pending_rows_.push_back(pending_[0].posting);
		std::pop_heap(pending_.begin(), pending_.end(), pending_order());
		pending_.pop_back();
	}
	gave_pending_ = pending_rows_.empty();
	return true;
}

std::span<const Posting> GinScan::next_rows()
{
	if (!std::exchange(gave_pending_, true))
		return {pending_rows_.begin(), pending_rows_.size()};
	const auto was_pending = [this](Posting posting) {
		return std::ranges::binary_search(pending_rows_, posting.row(), {}, &Posting::row);
	};
	for (;;) {
		std::span<Posting> rows(leaf_rows_.begin() + unread_.first, unread_.end - unread_.first);
		unread_.first = unread_.end;
		weight_ = rows.empty() ? weight_ : unread_.weight;
		if (unread_.tree != InvalidBlockNumber || tree_leaf_ != InvalidBuffer)
			rows = read_tree_leaf();
		if (!joins_keys_ && !pending_rows_.empty() &&
			have_common_row({pending_rows_.begin(), pending_rows_.size()}, rows))
			rows = {rows.begin(), std::remove_if(rows.begin(), rows.end(), was_pending)};
		if (!rows.empty() || tree_leaf_ == InvalidBuffer)
			return rows;
	}
}

/* ---- the pending list and the entry tree ---- */

Buffer GinScan::lock_page(BlockNumber block) const
{
	const Buffer buffer = ReadBuffer(index_, block);
	LockBuffer(buffer, GIN_SHARE);
	pg::check_page_age(index_, BufferGetPage(buffer), GetActiveSnapshot());
	return buffer;
}

/* Most repeated keys share one entry, which spares sorting them. `places` are hints into pending_, by a hash. */
void GinScan::count_pending(const Key &key, std::span<uint32> places)
{
	uint32 &place = places[(std::hash<std::string_view>()(key.value.bytes) + key.value.integer) % places.size()];
	if (place < pending_.size() && compare(pending_[place].key, key) == 0) {
		pending_[place].count++;
	} else {
		place = pending_.size();
		pending_.push_back({copy_of(key), {}});
	}
}

/* Calls visit(key, row) while the entry's page is locked. */
template <class Visit> void GinScan::visit_pending(Visit visit)
{
	Buffer buffer = lock_page(GIN_METAPAGE_BLKNO);
	for (BlockNumber block = GinPageGetMeta(BufferGetPage(buffer))->head; block != InvalidBlockNumber;) {
		UnlockReleaseBuffer(std::exchange(buffer, lock_page(block)));
		Page page = BufferGetPage(buffer);
		const OffsetNumber last = PageGetMaxOffsetNumber(page);
		for (OffsetNumber offset = FirstOffsetNumber; offset <= last; offset++)
			if (const Row row = row_at(tuple_at(page, offset)->t_tid); table_.may_have(row))
				visit(key_at(page, offset), row);
		cost_ += last * kPostingCost;
		block = GinPageGetOpaque(page)->rightlink;
	}
	UnlockReleaseBuffer(buffer);
}

void GinScan::read_pending()
{
	uint32 places[509] = {};
	const bool is_one_key = lookup_ != nullptr && lookup_->kind == filter::LookupKey::kEqual;
	visit_pending([&](const Key &key, Row row) {
		const int order = in_scan_order(key, from_);
		if ((is_one_key ? order != 0 : order < 0) || match(key) != filter::KeyMatch::kMatch)
			return;
		if (gives_ == Gives::kCounts)
			count_pending(key, places);
		else
			pending_.push_back({copy_of(key), {row << 1 | table_.is_all_visible(block_of(row))}});
	});
}

bool GinScan::has_last_key(const filter::LookupKey &lookup) const
{
	return lookup.kind == filter::LookupKey::kEqual || !filter::has_byte_keys(type_);
}

void GinScan::expect(const filter::Lookup &lookup)
{
	struct Interval {
		Key first, last;
	};
	const auto is_less = [this](const Key &a, const Key &b) { return compare(a, b) < 0; };
	auto intervals = new_vector<Interval>();
	for (const filter::LookupKey &sought : std::span(lookup.keys, lookup.size))
		if (has_last_key(sought))
			intervals.push_back({{sought.key}, {sought.kind == filter::LookupKey::kEqual ? sought.key : sought.high}});
	expects_ = intervals.size() > 1;
	if (!expects_)
		return;
	std::ranges::sort(intervals, is_less, &Interval::first);
	for (uint32 i = 1; i < intervals.size(); i++) /* they may overlap */
		intervals[i].last = std::max(intervals[i].last, intervals[i - 1].last, is_less);
	visit_pending([&](const Key &key, Row row) {
		const Interval *after = std::ranges::upper_bound(intervals, key, is_less, &Interval::first);
		if (after != intervals.begin() && !is_less(after[-1].last, key))
			expected_.push_back({{lasting_key(key.value)}, {row << 1 | table_.is_all_visible(block_of(row))}});
	});
	std::ranges::sort(expected_, is_less, &PendingEntry::key);
}

void GinScan::take_expected()
{
	const auto is_before = [this](const PendingEntry &entry) { return compare(entry.key, from_) < 0; };
	const PendingEntry *entry = std::ranges::partition_point(expected_, is_before);
	for (; entry != expected_.end() && match(entry->key) != filter::KeyMatch::kBeyond; entry++)
		if (match(entry->key) == filter::KeyMatch::kMatch)
			pending_.push_back(*entry);
}

/* Returns `end` if all keys before that offset are below. */
OffsetNumber GinScan::first_not_below(Page page, OffsetNumber end, const Key &key) const
{
	OffsetNumber low = FirstOffsetNumber;
	while (low < end) {
		const OffsetNumber middle = (low + end) / 2;
		if (compare(key_at(page, middle), key) < 0)
			low = middle + 1;
		else
			end = middle;
	}
	return low;
}

/* On an inner page: adds the children after this one that lie wholly within the lookup. */
void GinScan::foresee_leaves(Page page, OffsetNumber child)
{
	const OffsetNumber last = PageGetMaxOffsetNumber(page);
	key_leaves_ahead_ *= last;
	while (++child < last && match(key_at(page, child)) != filter::KeyMatch::kBeyond)
		key_leaves_ahead_++;
}

/* Returns the locked leaf of a key. A backward scan goes on from the greatest key to the left of it. */
Buffer GinScan::descend(Key key)
{
	cost_ += kDescentCost;
	has_more_leaves_ = false;
	for (BlockNumber block = GIN_ROOT_BLKNO;;) {
		const Buffer buffer = lock_page(block);
		Page page = BufferGetPage(buffer);
		OffsetNumber passed = PageGetMaxOffsetNumber(page);
		if (!GinPageRightMost(page) && compare(key_at(page, passed), key) < 0) {
			block = GinPageGetOpaque(page)->rightlink;
		} else if (GinPageIsLeaf(page)) {
			return buffer;
		} else {
			/* A downlink has its child's greatest key, except for the last one of a level. */
			passed = first_not_below(page, passed, key) - 1;
			block = GinGetDownlink(tuple_at(page, passed + 1));
			if (lookup_ != nullptr)
				foresee_leaves(page, passed + 1);
		}
		if (backward_ && passed != InvalidOffsetNumber) {
			from_ = copy_of(key_at(page, passed));
			has_more_leaves_ = true;
		}
		UnlockReleaseBuffer(buffer);
	}
}

void GinScan::read_leaf()
{
	CHECK_FOR_INTERRUPTS();
	const Key from = from_;
	const Buffer buffer = next_leaf_ != InvalidBlockNumber ? lock_page(next_leaf_) : descend(from);
	Page page = BufferGetPage(buffer);
	const OffsetNumber end = PageGetMaxOffsetNumber(page) + 1;
	key_leaves_ahead_ = std::max(key_leaves_ahead_ - 1, 0.0);
	leaf_keys_.clear();
	leaf_rows_.clear();
	OffsetNumber offset = backward_ ? FirstOffsetNumber : first_not_below(page, end, from);
	const auto is_sought = [&](OffsetNumber at) { return match(key_at(page, at)) == filter::KeyMatch::kMatch; };
	const bool is_within_range = lookup_ != nullptr && lookup_->kind == filter::LookupKey::kRange && offset < end &&
								 is_sought(offset) && is_sought(end - 1);
	if (is_within_range || (lookup_ == nullptr && from.category == GIN_CAT_NORM_KEY))
		for (Size line = 0; line < BLCKSZ; line += pg::kCacheLine) /* entries lie in the order of their insertion */
			__builtin_prefetch(page + line);
	while (is_within_range && joins_keys_ && offset < end)
		offset = join_entries(page, offset, end);
	for (; offset < end; offset++) {
		if (is_within_range && one_in_ > 1 && offset + 1 < end &&
			leave_out(tuple_at(page, offset), tuple_at(page, offset + 1)))
			continue;
		/* The last key stays, so that the caller can give up. */
		if (candidates_ != nullptr && lookup_ == nullptr && offset + 1 < end && lacks_candidate(tuple_at(page, offset)))
			continue;
		const Key key = key_at(page, offset);
		const filter::KeyMatch found = match(key);
		if (found == filter::KeyMatch::kBeyond || (backward_ && compare(key, from) > 0))
			break;
		if (found == filter::KeyMatch::kMatch)
			add_entry(key, tuple_at(page, offset));
		cost_ += kKeyCost;
	}
	if (!backward_) {
		std::reverse(entries_.begin(), entries_.end());
		next_leaf_ = GinPageGetOpaque(page)->rightlink;
		has_more_leaves_ = offset == end && next_leaf_ != InvalidBlockNumber;
	}
	UnlockReleaseBuffer(buffer);
}

/* Adds one entry for the keys up to the next posting tree, and returns the offset after them. */
OffsetNumber GinScan::join_entries(Page page, OffsetNumber first, OffsetNumber end)
{
	add_entry(key_at(page, first), tuple_at(page, first));
	OffsetNumber offset = first + 1;
	if (entries_.back().tree != InvalidBlockNumber)
		return offset;
	for (; offset < end && !GinIsPostingTree(tuple_at(page, offset)); offset++) {
		IndexTuple tuple = tuple_at(page, offset);
		const auto *list = reinterpret_cast<const GinPostingList *>(GinGetPosting(tuple));
		if (GinGetNPosting(tuple) > 0)
			decode(list, list->nbytes, 0, leaf_rows_);
	}
	entries_.back().end = leaf_rows_.size();
	cost_ += (offset - first) * kKeyCost;
	return offset;
}

/* The next key that is given stands for those that were left out, so it must have a list of its own. */
bool GinScan::leave_out(IndexTuple tuple, IndexTuple next)
{
	if (GinIsPostingTree(tuple) || GinIsPostingTree(next) || GinGetNPosting(next) == 0 ||
		left_out_ + GinGetNPosting(tuple) >= one_in_)
		return false;
	left_out_ += GinGetNPosting(tuple);
	return true;
}

bool GinScan::lacks_candidate(IndexTuple tuple)
{
	if (GinIsPostingTree(tuple) || GinGetNPosting(tuple) == 0)
		return false;
	const auto *list = reinterpret_cast<const GinPostingList *>(GinGetPosting(tuple));
	const unsigned char *at = list->bytes, *end = at + list->nbytes;
	for (Row row = row_at(list->first); !table_.may_have(row) || !candidates_->has(row); row += read_varbyte(at, end))
		if (at >= end) {
			cost_ += GinGetNPosting(tuple) * kPostingCost;
			return true;
		}
	return false;
}

void GinScan::add_entry(const Key &key, IndexTuple tuple)
{
	Entry entry = {key, leaf_rows_.size(), 0, InvalidBlockNumber};
	const size_t size = key.value.bytes.copy(leaf_keys_.end(), BLCKSZ - leaf_keys_.size());
	entry.key.value.bytes = {leaf_keys_.end(), size};
	leaf_keys_.resize(leaf_keys_.size() + size);
	if (GinIsPostingTree(tuple)) {
		entry.tree = GinGetPostingTree(tuple);
	} else if (gives_ != Gives::kCounts && GinGetNPosting(tuple) > 0) {
		const auto *list = reinterpret_cast<const GinPostingList *>(GinGetPosting(tuple));
		decode(list, list->nbytes, 0, leaf_rows_);
		if (left_out_ > 0)
			entry.weight += static_cast<double>(std::exchange(left_out_, 0)) / GinGetNPosting(tuple);
	}
	entry.end = gives_ == Gives::kCounts && !GinIsPostingTree(tuple) ? GinGetNPosting(tuple) : leaf_rows_.size();
	entries_.push_back(entry);
}

/* ---- rows ---- */

/* A list has its first row, and then the differences, of which about `bytes` are read. Its page must be locked. */
void GinScan::decode(const GinPostingList *list, uint32 bytes, Row after, ArenaVector<Posting> &rows)
{
	if (const uint32 most = rows.size() + list->nbytes + 1; most > rows.capacity())
		rows.reserve(2 * most);
	const bool asks_map = gives_ == Gives::kRows;
	Posting *out = rows.end();
	const unsigned char *at = list->bytes, *end = at + list->nbytes, *enough = at + bytes;
	for (Row row = row_at(list->first);; row += read_varbyte(at, end)) {
		if (row > after && table_.may_have(row))
			*out++ = {row << 1 | (asks_map && table_.is_all_visible(block_of(row)))};
		if (at >= enough)
			break;
	}
	cost_ += static_cast<double>(out - rows.end()) * kPostingCost;
	rows.resize(out - rows.begin());
}

/* Locks the first leaf. The leftmost pages are never deleted. */
void GinScan::enter_tree(BlockNumber root)
{
	last_of_tree_ = 0;
	leaves_ahead_ = 1;
	tree_leaf_ = lock_page(root);
	while (!GinPageIsLeaf(BufferGetPage(tree_leaf_))) {
		leaves_ahead_ *= GinPageGetOpaque(BufferGetPage(tree_leaf_))->maxoff;
		const BlockNumber child =
			PostingItemGetBlockNumber(GinDataPageGetPostingItem(BufferGetPage(tree_leaf_), FirstOffsetNumber));
		UnlockReleaseBuffer(tree_leaf_);
		tree_leaf_ = lock_page(child);
	}
}

/* Visits the lists of the next leaf while it is locked. */
template <class Visit> void GinScan::visit_tree_leaf(Visit visit)
{
	CHECK_FOR_INTERRUPTS();
	if (tree_leaf_ == InvalidBuffer) {
		enter_tree(std::exchange(unread_.tree, InvalidBlockNumber));
	} else {
		LockBuffer(tree_leaf_, GIN_SHARE);
		tree_leaf_ = ginStepRight(tree_leaf_, index_, GIN_SHARE);
	}
	Page page = BufferGetPage(tree_leaf_);
	pg::check_page_age(index_, page, GetActiveSnapshot());
	leaves_ahead_--;
	GinPostingList *list = GinDataLeafPageGetPostingList(page);
	const char *end = reinterpret_cast<char *>(list) + GinDataLeafPageGetPostingListSize(page);
	for (; !GinPageIsDeleted(page) && reinterpret_cast<char *>(list) < end; list = GinNextPostingListSegment(list))
		visit(list);
	const bool is_last = GinPageRightMost(page);
	LockBuffer(tree_leaf_, GIN_UNLOCK);
	if (is_last)
		leave_tree();
}

/* A split may have moved rows of the last leaf to this one. They are skipped. */
std::span<Posting> GinScan::read_tree_leaf()
{
	tree_rows_.clear();
	double entries = 0;
	visit_tree_leaf([&](const GinPostingList *list) {
		decode(list, list->nbytes / one_in_, last_of_tree_, tree_rows_);
		entries += one_in_ > 1 ? length_of_list(list) : 0;
	});
	weight_ = std::max(entries / std::max(tree_rows_.size(), 1U), 1.0);
	if (!tree_rows_.empty())
		last_of_tree_ = tree_rows_.back().row();
	return {tree_rows_.begin(), tree_rows_.size()};
}

uint64 GinScan::count_entries()
{
	uint64 count = pending_count_ + unread_.end - unread_.first;
	while (unread_.tree != InvalidBlockNumber || tree_leaf_ != InvalidBuffer)
		visit_tree_leaf([&](const GinPostingList *list) { count += length_of_list(list); });
	return count;
}

double GinScan::cost_ahead() const
{
	constexpr double kKeyLeafCost = 200 * (kKeyCost + kPostingCost);
	const double rows = tree_leaf_ != InvalidBuffer ? std::max(leaves_ahead_, 0.0) * tree_rows_.size() : 0;
	return rows * kPostingCost + (has_more_leaves_ ? key_leaves_ahead_ * kKeyLeafCost : 0);
}

void GinScan::leave_tree()
{
	if (tree_leaf_ != InvalidBuffer)
		ReleaseBuffer(std::exchange(tree_leaf_, InvalidBuffer));
}

} /* namespace vecext::payload */
