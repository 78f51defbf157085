/*
 * gin_scan.h: reads the keys of a payload index in order, each with its rows.
 *
 * PostgreSQL's own scans of GIN give only a bitmap. This one reads the pages (pg/storage/gin_pages.h).
 * It reads the pending list first, so it misses no row that moves into the tree meanwhile. A row comes once
 * for each of its keys. No page is locked between calls.
 */
#pragma once

#include "payload/read/table.h"
#include "pg/storage/gin_pages.h"

namespace vecext::payload {

struct Posting {
	uint64 bits;

	Row row() const { return bits >> 1; }
	bool is_visible() const { return (bits & 1) != 0; } /* if not, only the table knows */
};

/* A copy with its own bytes. */
filter::IndexKey lasting_key(filter::IndexKey key, MemoryContext context = CurrentMemoryContext);

class GinScan {
public:
	enum class Gives { kRows, kUnseenRows /* without asking the visibility map */, kCounts };

	GinScan(PayloadTable &table, const PayloadIndex &index, Gives gives = Gives::kRows);

	/* Reads the pending list once for all keys of a lookup. After that, seek() takes only those. Not with kCounts. */
	void expect(const filter::Lookup &lookup);

	/* Each of these starts anew. Their arguments must outlive the scan. */
	void seek(const filter::LookupKey &lookup) { start({lookup.key}, &lookup, false); }
	void seek_from(const filter::IndexKey &key, bool backward) { start({key}, nullptr, backward); }
	void seek_first();
	void seek_keyless() { start({{}, Category::kKeyless}, nullptr, false); } /* payloads without any key */

	/* How often seeking all of a lookup would give a row with these keys, which it sorts. */
	uint32 times_found(const filter::Lookup &lookup, std::span<filter::IndexKey> keys) const;

	bool next_key();
	const filter::IndexKey &key() const { return key_.value; } /* valid until next_key() */

	/* Some more rows of the key, until it returns none. They are valid until the next call. */
	std::span<const Posting> next_rows();

	template <class Visit> void for_each_row(Visit visit)
	{
		for (auto rows = next_rows(); !rows.empty(); rows = next_rows())
			for (const Posting posting : rows)
				visit(posting);
	}

	/* From now on, a frequent key gives only about one row in so many: the first ones of each short list.
	 * A range also leaves out most of its rare keys. */
	void thin_out(uint32 one_in) { one_in_ = Max(one_in, 1U); }
	double weight() const { return weight_; } /* the entries for which each of the last rows stands */

	/* From now on, a key of a range may also give the rows of the next keys, in no order. A row may come twice. */
	void join_keys() { joins_keys_ = true; }

	/* From now on, it may leave out rows that are no candidates, and keys without any. Not for a range. */
	void narrow_to(const SignedSet &candidates) { candidates_ = &candidates; }

	/* With kCounts, instead of the rows, and much faster. It includes invisible rows, and may count one twice. */
	uint64 count_entries();

	double cost() const { return cost_; } /* of all that it has read */
	double cost_ahead() const;            /* expected for the rest of the key's rows, and of a lookup's keys */
	void end();

private:
	using Category = pg::gin::Category;
	using EntryPage = pg::gin::EntryPage;

	struct Key {
		filter::IndexKey value = {};
		Category category = Category::kKey;
	};

	struct Entry {
		Key key;
		uint32 first, end; /* in leaf_rows_; with kCounts, only their difference matters */
		BlockNumber tree;  /* or invalid */
		double weight = 1;
	};

	struct PendingEntry {
		Key key;
		Posting posting;
		uint32 count = 1; /* more only with kCounts */
	};

	void start(const Key &from, const filter::LookupKey *lookup, bool backward);
	Key key_at(EntryPage page, OffsetNumber offset) const;
	Key copy_of(const Key &key) const { return {lasting_key(key.value, keys_context_), key.category}; }
	int compare(const Key &a, const Key &b) const;
	int in_scan_order(const Key &a, const Key &b) const { return backward_ ? compare(b, a) : compare(a, b); }
	filter::KeyMatch match(const Key &key) const;
	auto pending_order() const;

	EntryPage lock_page(BlockNumber block) const;
	bool has_last_key(const filter::LookupKey &lookup) const;
	template <class Visit> void visit_pending(Visit visit);
	void take_expected();
	void count_pending(const Key &key, std::span<uint32> places);
	void read_pending();
	OffsetNumber first_not_below(EntryPage page, OffsetNumber end, const Key &key) const;
	void foresee_leaves(EntryPage page, OffsetNumber child);
	EntryPage descend(Key key);
	void read_leaf();
	OffsetNumber join_entries(EntryPage page, OffsetNumber first, OffsetNumber end);
	bool leave_out(pg::gin::Entry tuple, pg::gin::Entry next);
	bool lacks_candidate(pg::gin::Entry tuple);
	void add_entry(const Key &key, pg::gin::Entry tuple);
	void decode(pg::gin::PostingList list, uint32 bytes, Row after, ArenaVector<Posting> &rows);
	std::span<Posting> read_tree_leaf();

	PayloadTable &table_;
	Relation index_;
	filter::FieldType type_;
	Gives gives_;
	const SignedSet *candidates_ = nullptr;
	MemoryContext keys_context_; /* lasts until the next seek */
	double cost_ = 0, weight_ = 1;
	uint32 one_in_ = 1, left_out_ = 0; /* entries since the last key that was given */

	Key from_; /* a backward scan moves it */
	const filter::LookupKey *lookup_ = nullptr;
	double key_leaves_ahead_ = 0; /* of a lookup; rather too few */
	bool backward_ = false, has_more_leaves_ = false, joins_keys_ = false;
	BlockNumber next_leaf_ = InvalidBlockNumber;                      /* invalid: descend to from_ */
	ArenaVector<PendingEntry> pending_ = new_vector<PendingEntry>();  /* a heap */
	ArenaVector<PendingEntry> expected_ = new_vector<PendingEntry>(); /* sorted by key */
	bool expects_ = false;

	/* Of the current leaf of the entry tree. */
	ArenaVector<Entry> entries_ = new_vector<Entry>(); /* the next one is last */
	ArenaVector<char> leaf_keys_ = new_vector<char>();
	ArenaVector<Posting> leaf_rows_ = new_vector<Posting>();

	/* Of the current key. */
	Key key_;
	Entry unread_ = {};
	ArenaVector<Posting> pending_rows_ = new_vector<Posting>(), tree_rows_ = new_vector<Posting>();
	uint64 pending_count_ = 0;
	bool gave_pending_ = false;
	pg::gin::PostingTree tree_;
	Row last_of_tree_ = 0;
};

} /* namespace vecext::payload */
