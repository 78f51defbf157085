/*
 * list_cursor.h: reads the postings of a list, one region after the other.
 *
 * A cursor holds no page between regions. It checks each header before it hands out the bytes
 * behind it. Each step uses up postings or words, so a cycle of links cannot keep it going.
 */
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>

#include "core/postings/format.h"
#include "core/postings/runs.h"
#include "core/postings/source.h"

namespace vecext::postings {

/* What a column's reader returns for a slice whose codes it does not need. */
inline const uint8_t *end_of_codes(const ScoreKernels &kernels, const ColumnSlice &slice)
{
	const ptrdiff_t bits = slice.is_full ? slice.count * kWordBits : kernels.count_bits(slice.words, slice.count);
	return slice.codes + std::min(bits, slice.codes_end - slice.codes + 1);
}

class ListCursor {
public:
	explicit ListCursor(const List &list)
		: block_(list.block), left_(list.documents), offset_(list.offset), layout_(list.layout)
	{
	}

	bool is_column() const { return layout_ == Layout::kColumn; }
	bool is_done() const { return left_ == 0; }
	/* No posting is left in earlier regions. */
	uint32_t region() const { return is_column() ? position_ / kRegionWords : position_; }

	/* Calls use(run) for each run of the region, while it holds a page. */
	template <class Use> bool read_runs(Source &source, uint32_t region, const Use &use)
	{
		const auto read = [&](const uint8_t *content) { return read_run_page(source, content, region, use); };
		while (left_ > 0 && position_ <= region)
			if (!source.with_page(block_, PageKind::kRuns, read))
				return false;
		return true;
	}

	/* Calls use(slice, first word within the region) for each page of the region, while it holds
	 * the page. `use` returns what ScoreKernels::add_column returns. No region may be skipped. */
	template <class Use> bool read_column(Source &source, uint32_t region, const Use &use)
	{
		const uint32_t end = std::min((region + 1) * kRegionWords, words_for(source.segment().documents));
		const auto read = [&](const uint8_t *content) { return read_column_page(source, content, end, use); };
		while (left_ > 0 && position_ < end)
			if (!source.with_page(block_, PageKind::kColumn, read))
				return false;
		return true;
	}

	/* Calls use(place, code) for each posting of the region, in either layout. */
	template <class Use> bool read_postings(Source &source, uint32_t region, const Use &use)
	{
		if (is_column())
			return read_column(source, region, [&](ColumnSlice slice, uint32_t word) {
				return for_each_code(slice, word * kWordBits, use);
			});
		return read_runs(source, region, [&](Run run) {
			for (uint32_t i = 0; i < run.count; i++)
				use(run.places[i], run.codes[i]);
		});
	}

	/* Sets a bit for each posting of the region. It stays within the words of the segment's documents. */
	bool mark(Source &source, uint32_t region, uint64_t *words)
	{
		const uint32_t documents = source.segment().documents - region * kRegionDocuments;
		if (!is_column())
			return read_postings(source, region, [words, documents](uint32_t place, uint8_t) {
				if (place < documents)
					words[place / kWordBits] |= uint64_t{1} << place % kWordBits;
			});
		return read_column(source, region, [words](const ColumnSlice &slice, uint32_t first) {
			for (size_t i = 0; i < slice.count; i++)
				words[first + i] |= slice.words[i];
			return end_of_codes(score_kernels(), slice);
		});
	}

	template <class Use> static const uint8_t *for_each_code(ColumnSlice slice, uint32_t place, const Use &use)
	{
		const uint8_t *code = slice.codes;
		for (uint32_t i = 0; i < slice.count && code <= slice.codes_end; i++, place += kWordBits)
			for (uint64_t word = slice.words[i]; word != 0; word &= word - 1)
				use(place + std::countr_zero(word), *code++);
		return code;
	}

private:
	template <class Use> bool read_run_page(Source &source, const uint8_t *content, uint32_t region, const Use &use)
	{
		const auto page = read_as<RunPageHeader>(content);
		do {
			if (page.size > kPageBytes || offset_ < sizeof page || offset_ % 2 != 0 ||
				offset_ + sizeof(RunHeader) > page.size)
				return source.corrupt(block_, "a run begins outside its page");
			const auto run = read_as<RunHeader>(content + offset_);
			if (run.region < region || run.region >= regions_of(source.segment()))
				return source.corrupt(block_, "the region of a run is invalid");
			const RunFormat format(layout_, source.segment(), run.region);
			if (run.count == 0 || run.count > left_ || offset_ + format.bytes(run.count) > page.size)
				return source.corrupt(block_, "the length of a run is invalid");
			position_ = run.region;
			if (run.region > region)
				return true;
			uint16_t unpacked[kLongestBareRun];
			const Run postings = format.read(content + offset_ + sizeof run, run.count, unpacked);
			if (postings.count == 0)
				return source.corrupt(block_, "the bits of a run do not match its length");
			use(postings);
			left_ -= run.count;
			offset_ += format.bytes(run.count);
		} while (left_ > 0 && offset_ < page.size);
		block_ = page.next;
		offset_ = sizeof page;
		return true;
	}

	template <class Use> bool read_column_page(Source &source, const uint8_t *content, uint32_t end, const Use &use)
	{
		const auto page = read_as<ColumnPageHeader>(content);
		if (page.size() > kColumnPageBytes || position_ < page.first_word ||
			position_ - page.first_word >= page.words || offset_ > page.codes)
			return source.corrupt(block_, "the header of a column page is invalid");
		const uint32_t page_end = page.first_word + page.words;
		const auto *words = reinterpret_cast<const uint64_t *>(content + sizeof page);
		const auto *codes = reinterpret_cast<const uint8_t *>(words + page.words);
		const ColumnSlice slice = {words + (position_ - page.first_word), codes + offset_, codes + page.codes,
								   std::min(end, page_end) - position_,
								   page.codes == page.words * kWordBits &&
									   offset_ == (position_ - page.first_word) * kWordBits};

		const auto used = static_cast<uint32_t>(use(slice, position_ % kRegionWords) - slice.codes);
		position_ += slice.count;
		offset_ += used;
		if (used > left_ || offset_ > page.codes || (position_ == page_end && offset_ != page.codes))
			return source.corrupt(block_, "the bits of a column do not match its codes");
		left_ -= used;
		if (left_ > 0 && position_ == words_for(source.segment().documents))
			return source.corrupt(block_, "a column has too few postings");
		if (position_ == page_end) {
			block_ = page.next;
			offset_ = 0;
		}
		return true;
	}

	Block block_;
	uint32_t left_;         /* postings */
	uint32_t position_ = 0; /* the next word of a column, or the region of the latest run seen */
	uint16_t offset_;       /* of the next code among the page's codes, or of the next run in the page */
	Layout layout_;
};

/* Calls use(document, code) for a whole list. Unlike a search, it checks each posting first. */
template <class Use> bool for_each_posting(Source &source, const List &list, const Use &use)
{
	const uint32_t documents = source.segment().documents;
	const uint8_t greatest = code_of(list.greatest, 1 / step_of(list.greatest));
	uint32_t least = 0;
	bool valid = true;
	for (ListCursor cursor(list); valid && !cursor.is_done();) {
		const uint32_t region = cursor.region();
		const bool ok = cursor.read_postings(source, region, [&](uint32_t place, uint8_t code) {
			const uint32_t document = region * kRegionDocuments + place;
			if (document < least || document >= documents || code == 0 || code > greatest) {
				valid = false;
				return;
			}
			least = document + 1;
			use(document, code);
		});
		if (!ok)
			return false;
	}
	return valid || source.corrupt(list.block, "a list that begins here has an invalid document or code");
}

} /* namespace vecext::postings */
