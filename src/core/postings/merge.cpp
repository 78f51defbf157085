/*
 * merge.cpp: merges segments in one pass over their pages.
 *
 * The row maps are copied first. That fixes which documents survive and what their new numbers
 * are. Then the dictionaries are merged, and equal lists are joined in the order of the inputs.
 */
#include <algorithm>
#include <bit>
#include <cinttypes>
#include <new>

#include "core/postings/dictionary.h"
#include "core/postings/list_cursor.h"
#include "core/postings/segment_writer.h"
#include "vecext/postings/build.h"

namespace vecext::postings {
namespace {

class MergeCursor {
public:
	static constexpr uint64_t kEnd = UINT64_MAX;

	MergeCursor(const MergeInput &input, Status &status)
		: copies_(*input.reader), source_(copies_, input.segment, status)
	{
	}

	/* Copies the kept rows and moves to the first list. */
	bool open(Arena arena, SegmentWriter &writer)
	{
		if (!source_.check_counts() || !copy_rows(arena, writer))
			return false;
		leaves_.init(arena, 0);
		const auto remember = [&](const Subtree &leaf) {
			leaves_.push_back(leaf);
			return true;
		};
		return kept_ == 0 || (for_each_leaf(source_, dictionary_tree(source_.segment()), remember) && next_leaf());
	}

	uint64_t id() const { return list_ == leaf_end_ ? kEnd : list_->id(); }
	const List &list() const { return *list_; }
	double expected_survivors() const { return 1.0 * list_->documents * kept_ / source_.segment().documents; }

	/* Appends the list's kept postings with a step of 2^exponent, and moves to the next list. */
	bool copy_list(SegmentWriter &writer, int exponent)
	{
		/* Rounding up twice gives the same code as rounding the value up once. */
		const int shift = std::min(8, exponent - step_exponent(list_->greatest));
		const bool all_kept = kept_ == source_.segment().documents;
		const uint32_t first = groups_[0].first;
		const bool ok = for_each_posting(source_, *list_, [&](uint32_t document, uint8_t old_code) {
			const auto code = static_cast<uint8_t>(((old_code - 1) >> shift) + 1);
			if (all_kept)
				return writer.add_posting(first + document, code);
			const Group &group = groups_[document / Group::kSize];
			const uint32_t bit = uint32_t{1} << document % Group::kSize;
			if ((group.kept & bit) != 0)
				writer.add_posting(group.first + std::popcount(group.kept & (bit - 1)), code);
		});
		return ok && (++list_ != leaf_end_ || next_leaf());
	}

	/* After the last list. */
	bool open_words() { return kept_ == 0 || !source_.segment().has_vocabulary() || words_.seek(source_, ""); }
	const WordCursor &words() const { return words_; }
	bool next_word() { return words_.advance(source_); }

private:
	struct Group {
		static constexpr uint32_t kSize = 32;
		uint32_t kept;  /* a bit for each document */
		uint32_t first; /* the new number of the first kept one */
	};

	bool copy_rows(Arena arena, SegmentWriter &writer)
	{
		groups_ = arena.allocate<Group>(source_.segment().documents / Group::kSize + 1);
		return for_each_row(source_, [&](uint32_t document, RowEntry entry) {
			Group &group = groups_[document / Group::kSize];
			if (document % Group::kSize == 0)
				group = {0, writer.documents()};
			if (entry.is_removed())
				return;
			group.kept |= uint32_t{1} << document % Group::kSize;
			kept_++;
			writer.add_row(entry);
		});
	}

	bool next_leaf()
	{
		if (next_leaf_ == leaves_.size())
			return true;
		const DictionaryPage *page = read_dictionary_page(source_, leaves_[next_leaf_++]);
		if (page == nullptr)
			return false;
		list_ = page->begin();
		leaf_end_ = page->end();
		return true;
	}

	const List *list_ = nullptr, *leaf_end_ = nullptr;
	CopyingReader copies_;
	Source source_;
	WordCursor words_;
	Group *groups_ = nullptr;
	uint32_t kept_ = 0;
	ArenaVector<Subtree> leaves_;
	uint32_t next_leaf_ = 0;
};
static_assert(sizeof(MergeCursor) <= kMergeBytesPerInput);

/* Joins the current lists of the chosen cursors, which all have the same id. */
bool join_lists(MergeCursor *cursors, std::span<const uint32_t> chosen, SegmentWriter &writer)
{
	float greatest = 0;
	double expected = 0;
	for (const uint32_t i : chosen) {
		greatest = std::max(greatest, cursors[i].list().greatest);
		expected += cursors[i].expected_survivors();
	}
	const List &first = cursors[chosen.front()].list();
	writer.begin_list(first.key, first.sign, greatest, expected);
	const int exponent = step_exponent(greatest);
	for (const uint32_t i : chosen)
		if (!cursors[i].copy_list(writer, exponent))
			return false;
	writer.end_list();
	return true;
}

bool merge_dictionaries(Arena arena, MergeCursor *cursors, uint32_t count, SegmentWriter &writer)
{
	const auto is_later = [&](uint32_t a, uint32_t b) {
		return cursors[a].id() != cursors[b].id() ? cursors[a].id() > cursors[b].id() : a > b;
	};
	uint32_t *const heap = arena.allocate<uint32_t>(count), *const end = heap + count;
	for (uint32_t i = 0; i < count; i++)
		heap[i] = i;
	std::make_heap(heap, end, is_later);
	while (count > 0 && cursors[heap[0]].id() != MergeCursor::kEnd) {
		uint32_t *chosen = end;
		for (const uint64_t id = cursors[heap[0]].id(); chosen != heap && cursors[heap[0]].id() == id;)
			std::pop_heap(heap, chosen--, is_later);
		std::reverse(chosen, end);
		if (!join_lists(cursors, {chosen, end}, writer))
			return false;
		while (chosen != end)
			std::push_heap(heap, ++chosen, is_later);
	}
	return true;
}

bool merge_vocabularies(Arena arena, std::span<MergeCursor> cursors, VocabularyWriter &writer)
{
	const auto is_later = [&](uint32_t a, uint32_t b) {
		return cursors[a].words().entry() > cursors[b].words().entry();
	};
	uint32_t *const heap = arena.allocate<uint32_t>(cursors.size()), *end = heap;
	for (uint32_t i = 0; i < cursors.size(); i++) {
		if (!cursors[i].open_words())
			return false;
		if (cursors[i].words().has_spelling())
			*end++ = i;
	}
	std::make_heap(heap, end, is_later);
	while (end != heap) {
		std::pop_heap(heap, end--, is_later);
		MergeCursor &least = cursors[*end];
		if (end == heap || is_later(heap[0], *end))
			writer.add_spelling(least.words().entry());
		if (!least.next_word())
			return false;
		if (least.words().has_spelling())
			std::push_heap(heap, ++end, is_later);
	}
	return true;
}

} /* namespace */

Status check_merged_documents(uint64_t documents)
{
	if (documents <= kMaxDocuments)
		return Status::ok();
	return Status::error(ErrorKind::kLimitExceeded, "a segment cannot have %" PRIu64 " rows; the limit is %u",
						 documents, kMaxDocuments);
}

Result<Segment> merge_segments(Arena arena, std::span<const MergeInput> inputs, PageWriter &pages, uint64_t number,
							   Similarity similarity)
{
	uint64_t documents = 0;
	uint16_t longest = 0;
	for (const MergeInput &input : inputs) {
		documents += input.segment.documents;
		longest = std::max(longest, input.segment.longest);
	}
	Status status = check_merged_documents(documents);
	if (!status.is_ok())
		return status;

	SegmentWriter &writer = SegmentWriter::create(arena, pages, number);
	const auto has_words = [](const MergeInput &input) {
		return input.segment.terms == 0 || input.segment.has_vocabulary();
	};
	VocabularyWriter *vocabulary = std::ranges::all_of(inputs, has_words) ? &writer.begin_vocabulary(arena) : nullptr;
	if (std::ranges::any_of(inputs, &Segment::has_bare_runs, &MergeInput::segment))
		writer.allow_bare_runs();
	auto *cursors = arena.allocate<MergeCursor>(inputs.size());
	for (size_t i = 0; i < inputs.size(); i++)
		if (!(new (cursors + i) MergeCursor(inputs[i], status))->open(arena, writer))
			return status;
	if (!merge_dictionaries(arena, cursors, static_cast<uint32_t>(inputs.size()), writer))
		return status;
	if (vocabulary != nullptr && !merge_vocabularies(arena, {cursors, inputs.size()}, *vocabulary))
		return status;
	return writer.finish(longest, similarity);
}

} /* namespace vecext::postings */
