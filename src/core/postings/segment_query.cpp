/* segment_query.cpp: feeds the pages of a query's lists to the kernels. */
#include "core/postings/segment_query.h"

#include <cstring>
#include <new>

#include "core/postings/dictionary.h"
#include "core/postings/elements.h"

namespace vecext::postings {
namespace {

Sign sign_of_product(Sign a, Sign b)
{
	if (a == Sign::kUnbounded || b == Sign::kUnbounded)
		return Sign::kUnbounded;
	return a == b ? Sign::kPositive : Sign::kNegative;
}

} /* namespace */

bool SegmentQuery::open(Arena arena, Similarity similarity, VectorView query, QueryTerm *scratch)
{
	const Elements elements(similarity, query);
	size_t count = 0;
	const auto add = [&](uint32_t i, const List &list) {
		scratch[count++] = {list, elements.magnitude(i), sign_of_product(elements.sign(i), list.sign), 0};
		postings_ += list.documents;
	};
	if (!source_.check_counts() || !find_lists(source_, query.keys, query.count, add))
		return false;
	scale_ = Scale(similarity, {scratch, count}, query.count, segment().longest);

	/* Unbounded terms overwrite scores, so they come last. */
	std::partition(scratch, scratch + count, [](const QueryTerm &term) { return term.sign != Sign::kUnbounded; });
	readings_ = {arena.allocate<Reading>(count), count};
	for (size_t i = 0; i < count; i++)
		new (&readings_[i]) Reading{scratch[i], ListCursor(scratch[i].list), ListCursor(scratch[i].list)};
	return true;
}

Block SegmentQuery::row_map_block(Arena arena, uint32_t document)
{
	if (row_map_ == nullptr) {
		auto *blocks = arena.allocate<Block>(row_map_pages(segment()));
		if (!list_row_map_blocks(source_, blocks))
			return kNoBlock;
		row_map_ = blocks;
	}
	return row_map_[document / kRowsPerPage];
}

void SegmentQuery::prefetch_row(uint32_t document)
{
	if (row_map_ != nullptr)
		source_.prefetch(row_map_[document / kRowsPerPage], document % kRowsPerPage * RowEntry::kBytes);
}

void SegmentQuery::rewind()
{
	for (Reading &reading : readings_)
		reading.cursor = ListCursor(reading.term.list);
	scored_region_ = kNoRegion;
}

bool SegmentQuery::may_have_postings(uint32_t region) const
{
	return std::any_of(readings_.begin(), readings_.end(), [&](const Reading &reading) {
		return !reading.cursor.is_done() && reading.cursor.region() <= region;
	});
}

bool SegmentQuery::score(uint32_t region, uint16_t *scores)
{
	const size_t count = words_for(documents_in(region)) * kWordBits;
	/* This file is compiled for the baseline, but memset uses the CPU's widest stores. */
	if (scale_.zero() == 0)
		memset(scores, 0, count * sizeof *scores);
	else
		std::fill_n(scores, count, scale_.zero());
	scored_region_ = region;
	for (Reading &reading : readings_) {
		reading.before = reading.cursor;
		if (!score_term(reading, region, scores))
			return false;
	}
	return true;
}

bool SegmentQuery::score_term(Reading &reading, uint32_t region, uint16_t *scores)
{
	const QueryTerm &term = reading.term;
	ListCursor &cursor = reading.cursor;
	if (term.sign == Sign::kUnbounded)
		return cursor.read_postings(source_, region,
									[&](uint32_t place, uint8_t) { scores[place] = Scale::kUnboundedScore; });
	if (cursor.is_column()) {
		const auto apply = term.sign == Sign::kPositive ? kernels_->add_column : kernels_->subtract_column;
		return cursor.read_column(source_, region, [&](const ColumnSlice &slice, uint32_t first) {
			return apply(slice, term.weight, scores + first * kWordBits);
		});
	}
	const auto apply = term.sign == Sign::kPositive ? kernels_->add_run : kernels_->subtract_run;
	return cursor.read_runs(source_, region, [&](const Run &run) { apply(run, term.weight, scores); });
}

bool SegmentQuery::mark(uint32_t region, Marks &marks)
{
	std::fill_n(marks.words, words_for(documents_in(region)), 0);
	for (Reading &reading : readings_)
		if (!(region == scored_region_ ? reading.before : reading.cursor).mark(source_, region, marks.words))
			return false;
	return true;
}

} /* namespace vecext::postings */
