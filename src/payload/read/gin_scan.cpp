/*
 * gin_scan.cpp: see gin_scan.h.
 *
 * The entry tree has no left links, so a backward scan descends again for each leaf.
 */
#include <algorithm>
#include <cmath>
#include <utility>

#include "payload/read/gin_scan.h"

extern "C" {
#include "pgstat.h"
#include "storage/predicate.h"
}

namespace vecext::payload {

namespace {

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

} /* namespace */

GinScan::GinScan(PayloadTable &table, const PayloadIndex &index, Gives gives)
	: table_(table), index_(index.relation), type_(index.field.type), gives_(gives), tree_(index.relation)
{
	keys_context_ = AllocSetContextCreate(CurrentMemoryContext, "payload keys", ALLOCSET_DEFAULT_SIZES);
	leaf_keys_.reserve(BLCKSZ);
	PredicateLockRelation(index_, GetActiveSnapshot());
	pgstat_count_index_scan(index_);
}

void GinScan::end()
{
	tree_.end();
	MemoryContextDelete(keys_context_);
}

/* ---- keys ---- */

/* Keys are too short to be compressed. */
GinScan::Key GinScan::key_at(EntryPage page, OffsetNumber offset) const
{
	const char *data = page[offset].key();
	Key key = {{}, page[offset].category()};
	if (key.category != Category::kKey)
		return key;
	if (filter::has_byte_keys(type_))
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
	if (a.category != Category::kKey || b.category != Category::kKey)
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
	tree_.end();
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
	tree_.start(unread_.tree);
	last_of_tree_ = 0;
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
		if (tree_.has_more())
			rows = read_tree_leaf();
		if (!joins_keys_ && !pending_rows_.empty() &&
			have_common_row({pending_rows_.begin(), pending_rows_.size()}, rows))
			rows = {rows.begin(), std::remove_if(rows.begin(), rows.end(), was_pending)};
		if (!rows.empty() || !tree_.has_more())
			return rows;
	}
}

/* ---- the pending list and the entry tree ---- */

GinScan::EntryPage GinScan::lock_page(BlockNumber block) const
{
	return EntryPage(pg::gin::lock_block(index_, block, GetActiveSnapshot()));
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
	pg::gin::for_each_pending_page(index_, GetActiveSnapshot(), [&](EntryPage page) {
		const OffsetNumber last = page.last();
		for (OffsetNumber offset = FirstOffsetNumber; offset <= last; offset++)
			if (const Row row = row_at(page[offset].pending_row()); table_.may_have(row))
				visit(key_at(page, offset), row);
		cost_ += last * kPostingCost;
	});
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
OffsetNumber GinScan::first_not_below(EntryPage page, OffsetNumber end, const Key &key) const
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
void GinScan::foresee_leaves(EntryPage page, OffsetNumber child)
{
	const OffsetNumber last = page.last();
	key_leaves_ahead_ *= last;
	while (++child < last && match(key_at(page, child)) != filter::KeyMatch::kBeyond)
		key_leaves_ahead_++;
}

/* Returns the locked leaf of a key. A backward scan goes on from the greatest key to the left of it. */
GinScan::EntryPage GinScan::descend(Key key)
{
	cost_ += kDescentCost;
	has_more_leaves_ = false;
	for (BlockNumber block = pg::gin::kRootBlock;;) {
		const EntryPage page = lock_page(block);
		OffsetNumber passed = page.last();
		if (page.right() != InvalidBlockNumber && compare(key_at(page, passed), key) < 0) {
			block = page.right();
		} else if (page.is_leaf()) {
			return page;
		} else {
			/* A downlink has its child's greatest key, except for the last one of a level. */
			passed = first_not_below(page, passed, key) - 1;
			block = page[passed + 1].child();
			if (lookup_ != nullptr)
				foresee_leaves(page, passed + 1);
		}
		if (backward_ && passed != InvalidOffsetNumber) {
			from_ = copy_of(key_at(page, passed));
			has_more_leaves_ = true;
		}
		page.release();
	}
}

void GinScan::read_leaf()
{
	CHECK_FOR_INTERRUPTS();
	const Key from = from_;
	const EntryPage page = next_leaf_ != InvalidBlockNumber ? lock_page(next_leaf_) : descend(from);
	const OffsetNumber end = page.last() + 1;
	key_leaves_ahead_ = std::max(key_leaves_ahead_ - 1, 0.0);
	leaf_keys_.clear();
	leaf_rows_.clear();
	OffsetNumber offset = backward_ ? FirstOffsetNumber : first_not_below(page, end, from);
	const auto is_sought = [&](OffsetNumber at) { return match(key_at(page, at)) == filter::KeyMatch::kMatch; };
	const bool is_within_range = lookup_ != nullptr && lookup_->kind == filter::LookupKey::kRange && offset < end &&
								 is_sought(offset) && is_sought(end - 1);
	if (is_within_range || (lookup_ == nullptr && from.category == Category::kKey))
		page.prefetch(); /* entries lie in the order of their insertion */
	while (is_within_range && joins_keys_ && offset < end)
		offset = join_entries(page, offset, end);
	for (; offset < end; offset++) {
		if (is_within_range && one_in_ > 1 && offset + 1 < end && leave_out(page[offset], page[offset + 1]))
			continue;
		/* The last key stays, so that the caller can give up. */
		if (candidates_ != nullptr && lookup_ == nullptr && offset + 1 < end && lacks_candidate(page[offset]))
			continue;
		const Key key = key_at(page, offset);
		const filter::KeyMatch found = match(key);
		if (found == filter::KeyMatch::kBeyond || (backward_ && compare(key, from) > 0))
			break;
		if (found == filter::KeyMatch::kMatch)
			add_entry(key, page[offset]);
		cost_ += kKeyCost;
	}
	if (!backward_) {
		std::reverse(entries_.begin(), entries_.end());
		next_leaf_ = page.right();
		has_more_leaves_ = offset == end && next_leaf_ != InvalidBlockNumber;
	}
	page.release();
}

/* Adds one entry for the keys up to the next posting tree, and returns the offset after them. */
OffsetNumber GinScan::join_entries(EntryPage page, OffsetNumber first, OffsetNumber end)
{
	add_entry(key_at(page, first), page[first]);
	OffsetNumber offset = first + 1;
	if (entries_.back().tree != InvalidBlockNumber)
		return offset;
	for (; offset < end && !page[offset].has_tree(); offset++)
		if (page[offset].list_length() > 0)
			decode(page[offset].list(), page[offset].list().bytes(), 0, leaf_rows_);
	entries_.back().end = leaf_rows_.size();
	cost_ += (offset - first) * kKeyCost;
	return offset;
}

/* The next key that is given stands for those that were left out, so it must have a list of its own. */
bool GinScan::leave_out(pg::gin::Entry tuple, pg::gin::Entry next)
{
	if (tuple.has_tree() || next.list_length() == 0 || left_out_ + tuple.list_length() >= one_in_)
		return false;
	left_out_ += tuple.list_length();
	return true;
}

bool GinScan::lacks_candidate(pg::gin::Entry tuple)
{
	const auto is_candidate = [this](Row row) { return table_.may_have(row) && candidates_->has(row); };
	if (tuple.list_length() == 0 || tuple.list().any_row(tuple.list().bytes(), is_candidate))
		return false;
	cost_ += tuple.list_length() * kPostingCost;
	return true;
}

void GinScan::add_entry(const Key &key, pg::gin::Entry tuple)
{
	Entry entry = {key, leaf_rows_.size(), 0, InvalidBlockNumber};
	const size_t size = key.value.bytes.copy(leaf_keys_.end(), BLCKSZ - leaf_keys_.size());
	entry.key.value.bytes = {leaf_keys_.end(), size};
	leaf_keys_.resize(leaf_keys_.size() + size);
	if (tuple.has_tree()) {
		entry.tree = tuple.tree();
	} else if (gives_ != Gives::kCounts && tuple.list_length() > 0) {
		decode(tuple.list(), tuple.list().bytes(), 0, leaf_rows_);
		if (left_out_ > 0)
			entry.weight += static_cast<double>(std::exchange(left_out_, 0)) / tuple.list_length();
	}
	entry.end = gives_ == Gives::kCounts && !tuple.has_tree() ? tuple.list_length() : leaf_rows_.size();
	entries_.push_back(entry);
}

/* ---- rows ---- */

/* Reads about `bytes` of a list. Its page must be locked. */
void GinScan::decode(pg::gin::PostingList list, uint32 bytes, Row after, ArenaVector<Posting> &rows)
{
	if (const uint32 most = rows.size() + list.bytes() + 1; most > rows.capacity())
		rows.reserve(2 * most);
	const bool asks_map = gives_ == Gives::kRows;
	Posting *out = rows.end();
	list.any_row(bytes, [&](Row row) {
		if (row > after && table_.may_have(row))
			*out++ = {row << 1 | (asks_map && table_.is_all_visible(block_of(row)))};
		return false;
	});
	cost_ += static_cast<double>(out - rows.end()) * kPostingCost;
	rows.resize(out - rows.begin());
}

/* A split may have moved rows of the last leaf to this one. They are skipped. */
std::span<Posting> GinScan::read_tree_leaf()
{
	tree_rows_.clear();
	double entries = 0;
	tree_.visit_leaf([&](pg::gin::PostingList list) {
		decode(list, list.bytes() / one_in_, last_of_tree_, tree_rows_);
		entries += one_in_ > 1 ? list.length() : 0;
	});
	weight_ = std::max(entries / std::max(tree_rows_.size(), 1U), 1.0);
	if (!tree_rows_.empty())
		last_of_tree_ = tree_rows_.back().row();
	return {tree_rows_.begin(), tree_rows_.size()};
}

uint64 GinScan::count_entries()
{
	uint64 count = pending_count_ + unread_.end - unread_.first;
	while (tree_.has_more())
		tree_.visit_leaf([&](pg::gin::PostingList list) { count += list.length(); });
	return count;
}

double GinScan::cost_ahead() const
{
	constexpr double kKeyLeafCost = 200 * (kKeyCost + kPostingCost);
	const double rows = tree_.leaves_ahead() * tree_rows_.size();
	return rows * kPostingCost + (has_more_leaves_ ? key_leaves_ahead_ * kKeyLeafCost : 0);
}

} /* namespace vecext::payload */
