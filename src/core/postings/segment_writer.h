/*
 * segment_writer.h: lays out a segment on pages, for the builder and the merge.
 *
 * Add all rows, then the lists in the order of their ids, each with ascending documents. Pages are
 * written as they fill. Only 8 bytes for each leaf of the two trees stay in memory.
 */
#pragma once

#include <cstdint>

#include "core/postings/vocabulary_writer.h"
#include "vecext/arena.h"
#include "vecext/postings/row_map.h"

namespace vecext::postings {

/* Counts what a Segment says about its lists. They must come in order. */
class ListTotals {
public:
	void add(const List &list, Segment &segment)
	{
		if (segment.terms == 0 || list.key != key_) {
			segment.terms++;
			key_ = list.key;
			frequency_ = 0;
		}
		segment.squares += (2 * frequency_ + list.documents) * list.documents;
		frequency_ += list.documents;
		segment.postings += list.documents;
		segment.columns += list.layout == Layout::kColumn ? 1 : 0;
		segment.flags |= list.sign == Sign::kUnbounded ? Segment::kExtremeNorms : 0;
		segment.flags |= list.layout == Layout::kBareRuns ? Segment::kBareRuns : 0;
	}

private:
	uint32_t key_ = 0;
	double frequency_ = 0;
};

class SegmentWriter {
public:
	static SegmentWriter &create(Arena arena, PageWriter &pages, uint64_t number);

	void add_row(RowEntry entry);
	uint32_t documents() const { return segment_.documents; }

	/* Call it before the first list, and add the spellings after the last. */
	VocabularyWriter &begin_vocabulary(Arena arena);

	/* Only for texts. Versions before 0.4.0 cannot read the result. */
	void allow_bare_runs() { allows_bare_runs_ = true; }

	/* The expected number of documents chooses the layout. A list that stays empty is left out. */
	void begin_list(uint32_t key, Sign sign, float greatest, double expected);
	void add_posting(uint32_t document, uint8_t code)
	{
		if (document / kRegionDocuments != region_) {
			flush_region();
			region_ = document / kRegionDocuments;
		}
		const uint32_t i = buffered_++;
		places_[i] = static_cast<uint16_t>(document);
		codes_[i] = code;
	}
	void end_list();

	/* For the pages of other kinds of segments, which count as the segment's. Both return a block. */
	Block add_page(PageKind kind, const void *content, size_t size)
	{
		return write_page(pages_->allocate(), kind, content, size);
	}
	Block add_branches(ArenaVector<Child> &leaves) { return write_branches(leaves).block; }

	Segment finish(uint16_t longest, Similarity similarity = Similarity::kInnerProduct);

private:
	struct Root {
		Block block;
		uint8_t height;
	};

	SegmentWriter(Arena arena, PageWriter &pages, uint64_t number);

	void flush_region();
	void append_runs();
	void write_run_page(Block next);
	void append_to_column();
	void append_word(uint64_t word, const uint8_t *codes, uint32_t count);
	void write_column_page(Block next);
	void append_to_dictionary();
	void write_dictionary_page();
	void write_row_page();
	Root write_branches(ArenaVector<Child> &level);
	Block write_page(Block block, PageKind kind, const void *content, size_t size);

	PageWriter *pages_;
	Segment segment_{};
	ListTotals totals_;
	VocabularyWriter *vocabulary_ = nullptr;
	Block link_ = kNoBlock; /* to the vocabulary, while the pages are written that may be the dictionary's root */
	uint64_t tokens_ = 0;
	bool allows_bare_runs_ = false;
	ArenaVector<Child> row_leaves_, dictionary_leaves_;
	uint8_t row_page_[kPageBytes];
	DictionaryPage dictionary_page_;

	Block run_block_ = kNoBlock;
	uint32_t run_size_ = kPageBytes; /* full at first, so that the first run opens a page */
	uint8_t run_page_[kPageBytes];

	Block column_block_ = kNoBlock;
	ColumnPageHeader column_{};
	uint8_t column_page_[kPageBytes];
	uint8_t column_codes_[kPageBytes];

	/* The open list, and its postings in the current region. */
	List list_{};
	uint32_t region_ = 0, buffered_ = 0;
	uint16_t places_[kRegionDocuments];
	uint8_t codes_[kRegionDocuments];
};

} /* namespace vecext::postings */
