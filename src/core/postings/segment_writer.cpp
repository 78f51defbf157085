/* segment_writer.cpp: fills the pages of runs, columns, dictionary and row map. */
#include "core/postings/segment_writer.h"

#include <algorithm>
#include <cstring>
#include <new>
#include <numeric>

#include "core/postings/runs.h"
#include "core/postings/text_lengths.h"

namespace vecext::postings {
namespace {

/* A list becomes a column from this share of the documents. README.md has the measurements. */
constexpr double kColumnShare = 1.0 / 14;
/* A column has its own pages, so a list that fills less than a page of runs would waste space. */
constexpr double kLeastColumnPostings = kPageBytes / 3.0;

} /* namespace */

SegmentWriter &SegmentWriter::create(Arena arena, PageWriter &pages, uint64_t number)
{
	return *new (arena.allocate<SegmentWriter>(1)) SegmentWriter(arena, pages, number);
}

SegmentWriter::SegmentWriter(Arena arena, PageWriter &pages, uint64_t number) : pages_(&pages)
{
	segment_.number = number;
	row_leaves_.init(arena, 0);
	dictionary_leaves_.init(arena, 0);
	dictionary_page_.count = 0;
}

void SegmentWriter::add_row(RowEntry entry)
{
	write_row(row_page_, segment_.documents++ % kRowsPerPage, entry);
	segment_.nulls += entry.is_null() ? 1 : 0;
	segment_.empties += entry.is_empty() ? 1 : 0;
	if (segment_.documents % kRowsPerPage == 0)
		write_row_page();
}

VocabularyWriter &SegmentWriter::begin_vocabulary(Arena arena)
{
	vocabulary_ = new (arena.allocate<VocabularyWriter>(1)) VocabularyWriter(arena, *pages_, segment_);
	return *vocabulary_;
}

void SegmentWriter::begin_list(uint32_t key, Sign sign, float greatest, double expected)
{
	const bool is_dense = expected >= std::max(kColumnShare * segment_.documents, kLeastColumnPostings);
	const Layout runs = allows_bare_runs_ && greatest == 1 && key >= kLengthKeys ? Layout::kBareRuns : Layout::kRuns;
	list_ = {key, 0, kNoBlock, 0, sign, is_dense ? Layout::kColumn : runs, greatest};
}

void SegmentWriter::end_list()
{
	flush_region();
	if (list_.documents == 0)
		return;
	if (list_.layout == Layout::kColumn)
		write_column_page(kNoBlock);
	totals_.add(list_, segment_);
	if (vocabulary_ != nullptr)
		vocabulary_->add_key(list_.key);
	append_to_dictionary();
}

Segment SegmentWriter::finish(uint16_t longest, Similarity similarity)
{
	write_run_page(kNoBlock);
	link_ = vocabulary_ != nullptr ? vocabulary_->finish() : kNoBlock;
	segment_.flags |= link_ != kNoBlock ? Segment::kVocabulary : 0;
	if (dictionary_page_.count > 0)
		write_dictionary_page();
	if (segment_.documents % kRowsPerPage != 0)
		write_row_page();
	const Root dictionary = write_branches(dictionary_leaves_);
	link_ = kNoBlock;
	segment_.dictionary = dictionary.block;
	segment_.dictionary_height = dictionary.height;
	segment_.row_map = write_branches(row_leaves_).block;
	segment_.longest = longest;
	if (similarity == Similarity::kBm25)
		segment_.tokens = tokens_;
	return segment_;
}

void SegmentWriter::flush_region()
{
	if (buffered_ == 0)
		return;
	if (list_.layout == Layout::kColumn)
		append_to_column();
	else
		append_runs();
	if (list_.key < kLengthKeys)
		tokens_ += tokens_of_codes(list_, std::accumulate(codes_, codes_ + buffered_, uint64_t{0}));
	list_.documents += buffered_;
	buffered_ = 0;
}

void SegmentWriter::append_runs()
{
	const RunFormat format(list_.layout, segment_, region_);
	for (uint32_t done = 0; done < buffered_;) {
		if (run_size_ + format.bytes(1) > kPageBytes)
			write_run_page(pages_->allocate());
		if (list_.block == kNoBlock) {
			list_.block = run_block_;
			list_.offset = static_cast<uint16_t>(run_size_);
		}
		const uint32_t count = std::min(buffered_ - done, format.capacity(kPageBytes - run_size_));
		const RunHeader header = {static_cast<uint16_t>(region_), static_cast<uint16_t>(count)};
		memcpy(run_page_ + run_size_, &header, sizeof header);
		format.write({places_ + done, codes_ + done, count}, run_page_ + run_size_ + sizeof header);
		run_size_ += format.bytes(count);
		done += count;
	}
}

void SegmentWriter::write_run_page(Block next)
{
	const RunPageHeader header = {next, run_size_};
	memcpy(run_page_, &header, sizeof header);
	if (run_block_ != kNoBlock)
		write_page(run_block_, PageKind::kRuns, run_page_, run_size_);
	run_block_ = next;
	run_size_ = sizeof header;
}

void SegmentWriter::append_to_column()
{
	if (list_.block == kNoBlock) {
		list_.block = column_block_ = pages_->allocate();
		column_ = {};
	}
	for (uint32_t i = 0; i < buffered_;) {
		const uint32_t position = column_.first_word + column_.words, first = i;
		uint64_t word = 0;
		for (; i < buffered_ && region_ * kRegionWords + places_[i] / kWordBits == position; i++)
			word |= uint64_t{1} << places_[i] % kWordBits;
		append_word(word, codes_ + first, i - first);
	}
}

void SegmentWriter::append_word(uint64_t word, const uint8_t *codes, uint32_t count)
{
	if (column_.size() + sizeof word + count > kColumnPageBytes)
		write_column_page(pages_->allocate());
	memcpy(column_page_ + sizeof column_ + column_.words * sizeof word, &word, sizeof word);
	memcpy(column_codes_ + column_.codes, codes, count);
	column_.words++;
	column_.codes += count;
}

void SegmentWriter::write_column_page(Block next)
{
	column_.next = next;
	memcpy(column_page_, &column_, sizeof column_);
	memcpy(column_page_ + column_.size() - column_.codes, column_codes_, column_.codes);
	write_page(column_block_, PageKind::kColumn, column_page_, column_.size());
	column_block_ = next;
	column_ = {kNoBlock, column_.first_word + column_.words, 0, 0};
}

/* A term begins on a leaf only if all its lists will fit there. */
void SegmentWriter::append_to_dictionary()
{
	DictionaryPage &page = dictionary_page_;
	if (page.count + kSigns > DictionaryPage::kCapacity && page.entries[page.count - 1].key != list_.key)
		write_dictionary_page();
	page.entries[page.count++] = list_;
}

void SegmentWriter::write_dictionary_page()
{
	DictionaryPage &page = dictionary_page_;
	const uint32_t first = dictionary_leaves_.empty() ? 0 : page.entries[0].key;
	dictionary_leaves_.push_back({first, write_page(pages_->allocate(), PageKind::kDictionary, &page, page.size())});
	page.count = 0;
}

void SegmentWriter::write_row_page()
{
	const uint32_t page = row_leaves_.size();
	const size_t size = rows_on_page(segment_, page) * RowEntry::kBytes;
	row_leaves_.push_back({page, write_page(pages_->allocate(), PageKind::kRowMap, row_page_, size)});
}

/* Replaces a level by its parents until only the root is left, and returns that. */
SegmentWriter::Root SegmentWriter::write_branches(ArenaVector<Child> &level)
{
	uint8_t height = 0;
	for (; level.size() > 1; height++) {
		uint32_t parents = 0;
		for (uint32_t i = 0; i < level.size(); i += BranchPage::kCapacity) {
			BranchPage page;
			page.count = std::min(BranchPage::kCapacity, level.size() - i);
			std::copy_n(&level[i], page.count, page.entries);
			level[parents++] = {level[i].first, write_page(pages_->allocate(), PageKind::kBranch, &page, page.size())};
		}
		level.resize(parents);
	}
	return {level.empty() ? kNoBlock : level[0].block, height};
}

Block SegmentWriter::write_page(Block block, PageKind kind, const void *content, size_t size)
{
	uint8_t linked[kPageBytes];
	if (link_ != kNoBlock && kind != PageKind::kRowMap) {
		memcpy(linked, content, size);
		memset(linked + size, 0, kVocabularyLink - size);
		memcpy(linked + kVocabularyLink, &link_, sizeof link_);
		content = linked;
		size = kPageBytes;
	}
	pages_->check_interrupts();
	pages_->write(block, kind, static_cast<const uint8_t *>(content), size);
	segment_.pages++;
	return block;
}

} /* namespace vecext::postings */
