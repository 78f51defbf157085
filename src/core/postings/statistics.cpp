/* statistics.cpp: see vecext/postings/statistics.h. */
#include "vecext/postings/statistics.h"

#include "core/postings/dictionary.h"
#include "core/postings/list_cursor.h"
#include "core/postings/matches.h"
#include "core/postings/text_lengths.h"

namespace vecext::postings {
namespace {

/* Calls at_run(run, first document of its region) or at_slice(slice, its first document) for a whole list. */
template <class AtRun, class AtSlice>
bool for_each_piece(Source &source, const List &list, const AtRun &at_run, const AtSlice &at_slice)
{
	for (ListCursor cursor(list); !cursor.is_done();) {
		const uint32_t region = cursor.region(), first = region * kRegionDocuments;
		const auto use_run = [&](const Run &run) { at_run(run, first); };
		const auto use_slice = [&](const ColumnSlice &slice, uint32_t word) {
			at_slice(slice, first + word * kWordBits);
			return end_of_codes(score_kernels(), slice);
		};
		if (!(cursor.is_column() ? cursor.read_column(source, region, use_slice)
								 : cursor.read_runs(source, region, use_run)))
			return false;
	}
	return true;
}

bool count_outside(Source &source, const List &list, const uint64_t *set, uint64_t &count)
{
	const auto at_run = [&](const Run &run, uint32_t first) {
		count += std::count_if(run.places, run.places + run.count,
							   [=](uint32_t place) { return !has_bit(set, first + place); });
	};
	const auto at_slice = [&](const ColumnSlice &slice, uint32_t first) {
		uint64_t outside[kRegionWords];
		for (size_t i = 0; i < slice.count; i++)
			outside[i] = slice.words[i] & ~set[first / kWordBits + i];
		count += score_kernels().count_bits(outside, slice.count);
	};
	return for_each_piece(source, list, at_run, at_slice);
}

struct DocumentPicker {
	std::span<uint32_t> wanted;
	uint32_t passed = 0;

	bool wants_any_of(uint32_t postings) const { return !wanted.empty() && wanted.front() - passed < postings; }

	void pick(uint32_t document)
	{
		wanted.front() = document;
		wanted = wanted.subspan(1);
	}

	void read(const Run &run, uint32_t first)
	{
		while (wants_any_of(run.count))
			pick(first + run.places[wanted.front() - passed]);
		passed += run.count;
	}

	void read(const ColumnSlice &slice, uint32_t first) { read_words(slice.words, slice.count, first); }

	void read_words(const uint64_t *words, uint32_t count, uint32_t first)
	{
		if (const uint32_t bits = score_kernels().count_bits(words, count); !wants_any_of(bits)) {
			passed += bits;
		} else if (const uint32_t half = count / 2; half > 0) {
			read_words(words, half, first);
			read_words(words + half, count - half, first + half * kWordBits);
		} else {
			for (uint64_t word = *words; word != 0; word &= word - 1, passed++)
				if (wants_any_of(1))
					pick(first + std::countr_zero(word));
		}
	}
};

constexpr uint32_t kDigitKeys[kLengthKeys] = {0, 1, 2, 3};

/* Adds one digit to the lengths of some documents. */
struct DigitPicker {
	List list;
	std::span<const uint32_t> documents;
	uint32_t *lengths;
	size_t next = 0;

	bool wants_before(uint32_t end) const { return next < documents.size() && documents[next] < end; }
	void pick(uint8_t code) const { lengths[next] += static_cast<uint32_t>(tokens_of_codes(list, code)); }

	void read(const Run &run, uint32_t first)
	{
		const uint16_t *const end = run.places + run.count;
		for (; wants_before(first + end[-1] + 1); next++)
			if (const uint16_t *place = std::lower_bound(run.places, end, documents[next] - first);
				place != end && first + *place == documents[next])
				pick(run.codes[place - run.places]);
	}

	void read(const ColumnSlice &slice, uint32_t first)
	{
		for (; wants_before(first + slice.count * kWordBits); next++) {
			const uint32_t place = documents[next] - first, word = place / kWordBits;
			if (documents[next] < first || !has_bit(slice.words, place))
				continue;
			const uint64_t earlier = slice.words[word] & ((uint64_t{1} << place % kWordBits) - 1);
			const uint32_t rank =
				slice.is_full ? place : score_kernels().count_bits(slice.words, word) + std::popcount(earlier);
			if (rank < slice.codes_end - slice.codes)
				pick(slice.codes[rank]);
		}
	}
};

} /* namespace */

/* Whole regions, because a corrupt run can name any place. */
size_t document_set_words(const Segment &segment) noexcept
{
	return (size_t{segment.documents} / kRegionDocuments + 1) * kRegionWords;
}

Status add_frequencies_without(PageReader &reader, const Segment &segment, std::span<const uint32_t> keys,
							   const uint64_t *set, uint64_t *frequencies)
{
	Status status;
	Source source(reader, segment, status);
	if (source.check_counts())
		for_each_list_of(source, keys,
						 [&](size_t i, const List &list) { return count_outside(source, list, set, frequencies[i]); });
	return status;
}

Result<uint64_t> count_tokens(PageReader &reader, const Segment &segment, const uint64_t *set)
{
	Status status;
	Source source(reader, segment, status);
	uint64_t tokens = 0;
	const auto add_digits = [&](size_t, const List &list) {
		uint64_t codes = 0;
		const bool ok = for_each_posting(
			source, list, [&](uint32_t document, uint8_t code) { codes += has_bit(set, document) ? code : 0; });
		tokens += tokens_of_codes(list, codes);
		return ok;
	};
	if (!source.check_counts() || !for_each_list_of(source, kDigitKeys, add_digits))
		return status;
	return tokens;
}

Status find_documents(PageReader &reader, const Segment &segment, uint32_t key, std::span<uint32_t> positions)
{
	Status status;
	Source source(reader, segment, status);
	DocumentPicker picker = {positions};
	const auto read = [&](const auto &piece, uint32_t first) { picker.read(piece, first); };
	if (source.check_counts())
		for_each_list_of(source, {&key, 1},
						 [&](size_t, const List &list) { return for_each_piece(source, list, read, read); });
	return status;
}

Status add_lengths(PageReader &reader, const Segment &segment, std::span<const uint32_t> documents, uint32_t *lengths)
{
	Status status;
	Source source(reader, segment, status);
	if (source.check_counts())
		for_each_list_of(source, kDigitKeys, [&](size_t, const List &list) {
			DigitPicker picker = {list, documents, lengths};
			const auto read = [&](const auto &piece, uint32_t first) { picker.read(piece, first); };
			return for_each_piece(source, list, read, read);
		});
	return status;
}

Status find_rows(PageReader &reader, const Segment &segment, std::span<const uint32_t> documents, RowEntry *rows)
{
	Status status;
	Source source(reader, segment, status);
	for (size_t i = 0; i < documents.size() && status.is_ok();) {
		const uint32_t page = documents[i] / kRowsPerPage;
		const auto read = [&](const uint8_t *content) {
			for (; i < documents.size() && documents[i] / kRowsPerPage == page; i++)
				rows[i] = read_row(content, documents[i] % kRowsPerPage);
			return true;
		};
		if (Block block = kNoBlock; find_numbered_page(source, row_map_tree(segment), page, block))
			source.with_page(block, PageKind::kRowMap, read);
	}
	return status;
}

} /* namespace vecext::postings */
