/* text_pass.cpp: see text_pass.h. */
#include "core/postings/text_pass.h"

#include <algorithm>
#include <bit>
#include <limits>
#include <new>
#include <utility>

#include "core/postings/dictionary.h"
#include "core/postings/text_lengths.h"
#include "core/postings/vocabulary.h"

namespace vecext::postings {

bool TextPass::open(Arena arena, std::span<SegmentQuery> queries, const TextScoring &scoring, VectorView keys)
{
	queries_ = queries;
	scoring_ = scoring;
	rounding_ = 1 + static_cast<double>(scoring.terms.size() + 4) * std::numeric_limits<float>::epsilon();
	candidates_.init(arena, 0);
	best_.init(arena, 0);
	lists_ = arena.allocate<SegmentLists>(queries.size());
	auto *found = arena.allocate<List>(keys.count);
	for (size_t i = 0; i < queries.size(); i++)
		if (!find_readings(arena, queries[i], keys, found, *new (lists_ + i) SegmentLists))
			return false;
	arena.release(found);
	return true;
}

bool TextPass::find_readings(Arena arena, SegmentQuery &query, VectorView keys, List *found, SegmentLists &lists) const
{
	constexpr uint32_t kDigits[kLengthKeys] = {0, 1, 2, 3};
	List digits[kLengthKeys] = {};
	std::fill_n(found, keys.count, List{});
	if (!find_lists(query.source(), kDigits, kLengthKeys, [&](uint32_t i, const List &list) { digits[i] = list; }) ||
		!find_lists(query.source(), keys.keys, keys.count, [&](uint32_t i, const List &list) { found[i] = list; }))
		return false;

	Reading *const first = arena.allocate<Reading>(kLengthKeys + scoring_.terms.size()), *end = first;
	bool has_group = false; /* the segment may lack its first terms */
	const auto add = [&](const List &list, const TextTerm &term) {
		has_group = has_group && term.is_variant;
		if (list.documents > 0)
			new (end++)
				Reading{list, ListCursor(list), term.token, term.weight, term.count, std::exchange(has_group, true), 0};
	};
	for (const List &list : digits)
		add(list, {});
	lists.lengths = {first, end};
	for (const TextTerm &term : scoring_.terms)
		add(found[std::lower_bound(keys.keys, keys.keys + keys.count, term.key) - keys.keys], term);
	lists.terms = {first + lists.lengths.size(), end};

	/* A term scores most in a text that has nothing else. */
	double reach = 0, best = 0;
	for (auto term = lists.terms.rbegin(); term != lists.terms.rend(); ++term) {
		const float count = TextScoring::greatest_count(term->count, term->list.greatest);
		const float norm = scoring_.norm(term->count == TextTerm::kOnce ? 0 : whole_count(term->list.greatest));
		best = std::max<double>(best, TextScoring::term_score(term->weight, count, norm));
		term->reach = (reach + best) * rounding_;
		if (!term->is_variant)
			reach += std::exchange(best, 0);
	}
	return true;
}

bool TextPass::has_exact_scores(uint32_t segment, bool &is_exact)
{
	SegmentLists &lists = lists_[segment];
	for (; lists.is_exact && lists.checked_terms < lists.terms.size(); lists.checked_terms++) {
		const Reading &term = lists.terms[lists.checked_terms];
		lists.is_exact = term.count == TextTerm::kExact && term.list.greatest < kGreatestCount;
		if (lists.is_exact && !owns_key(queries_[segment].source(), term.token, lists.is_exact))
			return false;
	}
	is_exact = lists.is_exact;
	return true;
}

bool TextPass::run(const PassPlan &plan, bool is_first, Marks &marks, Batch &batch)
{
	plan_ = plan;
	marks_ = &marks;
	batch_ = &batch;
	batch.begin_pass();
	if (const double guess = is_first && plan.rows == nullptr ? guess_least_score(plan.size) : 0; guess > 0)
		batch.narrow(-guess);
	for (segment_ = 0; segment_ < queries_.size(); segment_++)
		if (!search_segment())
			return false;
	batch.end_pass();
	return true;
}

/* Without a cutoff, every term of the first region would name candidates. A term with enough
 * documents gives one, since about half of these are shorter than the average. */
double TextPass::guess_least_score(uint32_t hits) const
{
	float guess = 0;
	for (size_t i = 0; i < queries_.size(); i++) {
		const Segment &segment = queries_[i].segment();
		const uint32_t texts = std::max(segment.documents - segment.nulls - segment.empties, 1U);
		const float norm = scoring_.norm(static_cast<uint32_t>(segment.tokens / texts) + 1);
		for (const Reading &term : lists_[i].terms)
			if (term.list.documents / 4 >= hits && queries_[i].matches().possible == nullptr)
				guess = std::max(guess, TextScoring::term_score(term.weight, 1, norm));
	}
	return guess / rounding_;
}

uint64_t TextPass::most_candidates(double least_score) const
{
	uint64_t all = 0;
	for (size_t i = 0; i < queries_.size(); i++) {
		uint64_t named = 0;
		for (const Reading &term : lists_[i].terms)
			named += term.reach >= least_score ? term.list.documents : 0;
		all += std::min<uint64_t>(named, queries_[i].segment().documents);
	}
	return all;
}

bool TextPass::search_segment()
{
	const SegmentLists &lists = lists_[segment_];
	for (const std::span<Reading> readings : {lists.lengths, lists.terms})
		for (Reading &reading : readings)
			reading.cursor = ListCursor(reading.list);
	const auto is_heavy = [this](const Reading &term) { return term.reach >= least_score(); };
	for (region_ = 0; region_ < regions_of(source().segment()); region_++) {
		const auto heavy_terms = std::ranges::partition_point(lists.terms, is_heavy) - lists.terms.begin();
		if (heavy_terms == 0)
			break;
		if (!search_region(heavy_terms))
			return false;
	}
	return true;
}

bool TextPass::search_region(size_t heavy_terms)
{
	const std::span<Reading> terms = lists_[segment_].terms;
	if (!mark_candidates(terms.first(heavy_terms)))
		return false;
	list_candidates();
	scored_ += candidates_.size();
	if (!candidates_.empty() && !read_norms())
		return false;
	const uint32_t regions = regions_of(source().segment());
	for (size_t i = 0, end = 0; i < terms.size() && !candidates_.empty(); i = end) {
		for (end = i + 1; end < terms.size() && terms[end].is_variant;)
			end++;
		/* Dropping takes a step for each candidate, which does not pay before a short list. */
		if (i >= heavy_terms && terms[i].list.documents / regions >= candidates_.size() / 8)
			drop_candidates(terms[i].reach);
		if (!candidates_.empty() && !(end == i + 1 ? add_term(terms[i]) : add_best_term(terms.subspan(i, end - i))))
			return false;
	}
	return offer_candidates();
}

/* If a condition leaves few documents, they are all candidates. */
bool TextPass::mark_candidates(std::span<Reading> heavy_terms)
{
	constexpr uint32_t kFewMatches = 512;
	const uint64_t *possible = queries_[segment_].matches().possible;
	const uint32_t words = words_for(queries_[segment_].documents_in(region_));
	if (possible != nullptr) {
		possible += size_t{region_} * kRegionWords;
		marked_ = kernels_->count_bits(possible, words);
	}
	std::ranges::fill(marked_words_, 0);
	*marks_ = {};
	if (possible != nullptr && marked_ <= kFewMatches) {
		std::copy_n(possible, words, marks_->words);
		std::fill_n(marked_words_, words_for(words), UINT64_MAX);
		return true;
	}
	marked_ = 0;
	for (Reading &term : heavy_terms)
		if (!mark(term))
			return false;
	for (uint32_t i = 0; possible != nullptr && i < words; i++)
		marks_->words[i] &= possible[i];
	return true;
}

/* Passes over the regions in which the list was not needed. */
bool TextPass::seek(Reading &reading)
{
	ListCursor &cursor = reading.cursor;
	const auto skip = [this](const ColumnSlice &slice, uint32_t) { return end_of_codes(*kernels_, slice); };
	while (!cursor.is_done() && cursor.region() < region_)
		if (cursor.is_column() ? !cursor.read_column(source(), cursor.region(), skip)
							   : !cursor.read_runs(source(), cursor.region(), [](const Run &) {}))
			return false;
	return true;
}

bool TextPass::mark(Reading &reading)
{
	if (!seek(reading))
		return false;
	ListCursor cursor = reading.cursor;
	if (!cursor.is_column())
		return cursor.read_runs(source(), region_, [this](const Run &run) {
			marked_ += run.count;
			for (const uint32_t place : std::span(run.places, run.count)) {
				marks_->set(place);
				note_word(place / kWordBits);
			}
		});
	return cursor.read_column(source(), region_, [this](const ColumnSlice &slice, uint32_t first) {
		marked_ += uint64_t{slice.count} * kWordBits;
		for (uint32_t i = 0; i < slice.count; i++) {
			marks_->words[first + i] |= slice.words[i];
			note_word(first + i);
		}
		return end_of_codes(*kernels_, slice);
	});
}

void TextPass::list_candidates()
{
	candidates_.clear();
	candidates_.reserve(std::bit_ceil(static_cast<uint32_t>(std::min<uint64_t>(marked_, kRegionDocuments))));
	Scored *const first = candidates_.begin(), *next = first;
	for (uint32_t group = 0; group < std::size(marked_words_); group++)
		for (uint64_t words = marked_words_[group]; words != 0; words &= words - 1) {
			const uint32_t i = group * kWordBits + std::countr_zero(words);
			ranks_[i] = static_cast<uint16_t>(next - first);
			for (uint64_t word = marks_->words[i]; word != 0; word &= word - 1)
				*next++ = {i * kWordBits + std::countr_zero(word), {0}, 0};
		}
	candidates_.resize(static_cast<uint32_t>(next - first));
}

/* Keeps those that can still beat the cutoff. */
void TextPass::drop_candidates(double reach)
{
	const double least = least_score() / rounding_ - reach;
	uint32_t kept = 0;
	for (const Scored candidate : candidates_) {
		candidates_[kept] = candidate;
		kept += candidate.score >= least ? 1 : 0;
	}
	if (kept < candidates_.size()) {
		candidates_.resize(kept);
		rank_candidates();
	}
}

void TextPass::rank_candidates()
{
	*marks_ = {};
	for (uint32_t rank = candidates_.size(); rank-- > 0;) {
		marks_->set(candidates_[rank].place);
		ranks_[candidates_[rank].place / kWordBits] = static_cast<uint16_t>(rank);
	}
}

/* Calls use(candidate, count) for each candidate that is in the list. */
template <class Use> bool TextPass::match(Reading &reading, const Use &use)
{
	const int shift = count_shift(reading.list);
	uint32_t matches[kPageBytes];
	const auto use_matches = [&](uint32_t count) {
		for (uint32_t i = 0; i < count; i++)
			use(candidates_[matches[i] >> 8], (matches[i] & 0xff) >> shift);
	};
	if (!seek(reading))
		return false;
	if (!reading.cursor.is_column())
		return reading.cursor.read_runs(source(), region_, [&](const Run &run) {
			use_matches(kernels_->match_run(run, {marks_->words, ranks_}, matches));
		});
	return reading.cursor.read_column(source(), region_, [&](const ColumnSlice &slice, uint32_t first) {
		/* The lengths usually fill their column. Then a code is found without reading any word. */
		if (slice.is_full) {
			const uint32_t begin = first * kWordBits, size = slice.count * kWordBits;
			Scored *candidate = std::ranges::lower_bound(candidates_, begin, {}, &Scored::place);
			for (; candidate != candidates_.end() && candidate->place < begin + size; candidate++)
				use(*candidate, slice.codes[candidate->place - begin] >> shift);
			return slice.codes + size;
		}
		uint32_t count = 0;
		const uint8_t *end = kernels_->match_column(slice, {marks_->words + first, ranks_ + first}, matches, &count);
		use_matches(count);
		return end;
	});
}

bool TextPass::read_norms()
{
	for (Reading &digits : lists_[segment_].lengths) {
		const uint32_t tokens = tokens_per_digit(digits.list.key);
		if (!match(digits, [tokens](Scored &candidate, uint32_t digit) { candidate.length += digit * tokens; }))
			return false;
	}
	for (Scored &candidate : candidates_)
		candidate.norm = scoring_.norm(candidate.length);
	return true;
}

bool TextPass::add_term(Reading &reading)
{
	return match(reading, [weight = reading.weight, kind = reading.count](Scored &candidate, uint32_t stored) {
		const float count = TextScoring::greatest_count(kind, static_cast<float>(stored));
		candidate.score += TextScoring::term_score(weight, count, candidate.norm);
	});
}

bool TextPass::add_best_term(std::span<Reading> group)
{
	best_.resize(candidates_.size());
	std::ranges::fill(best_, 0);
	for (Reading &reading : group) {
		const auto keep_best = [this, weight = reading.weight, kind = reading.count](const Scored &candidate,
																					 uint32_t stored) {
			const float count = TextScoring::greatest_count(kind, static_cast<float>(stored));
			float &best = best_[static_cast<uint32_t>(&candidate - candidates_.begin())];
			best = std::max(best, TextScoring::term_score(weight, count, candidate.norm));
		};
		if (!match(reading, keep_best))
			return false;
	}
	for (uint32_t i = 0; i < candidates_.size(); i++)
		candidates_[i].score += best_[i];
	return true;
}

bool TextPass::offer_candidates()
{
	for (const Scored &candidate : candidates_) {
		/* This also leaves out NaN, which only damaged pages give. */
		if (!(candidate.score >= least_score()) || candidate.score == 0)
			continue;
		const Hit hit = {-double{candidate.score}, segment_, region_ * kRegionDocuments + candidate.place};
		if (hit.document >= source().segment().documents || !batch_->covers(hit))
			continue;
		RowEntry entry{};
		if (plan_.rows != nullptr && !plan_.rows->find_next(queries_[segment_], hit.document, entry))
			return false;
		if (plan_.rows == nullptr || plan_.rows->is_wanted(entry)) {
			batch_->add(hit);
			batch_->trim(plan_.size);
		}
	}
	return true;
}

} /* namespace vecext::postings */
