/*
 * search_query.cpp: see search_query.h.
 */
#include <algorithm>

#include "inverted/search/search_query.h"

extern "C" {
#include "utils/datum.h"
}

#include "candidates/candidate.h"

namespace vecext::inverted {

namespace {

OverlapOperand part_of(size_t some, size_t all)
{
	return some == all ? OverlapOperand::kAllTerms : OverlapOperand::kSomeTerms;
}

bool needs_a_term(const postings::Condition &condition, std::span<const bm25::WeightedToken> terms)
{
	using postings::Condition;
	const auto needs = [terms](const Condition &part) { return needs_a_term(part, terms); };
	if (condition.kind == Condition::kToken)
		return std::ranges::binary_search(terms, condition.word, filter::is_shorter_or_less,
										  &bm25::WeightedToken::token);
	if (condition.kind == Condition::kAny)
		return std::ranges::all_of(condition.parts(), needs);
	return condition.kind != Condition::kNot && std::ranges::any_of(condition.parts(), needs);
}

OverlapOperand relate_texts(const types::TextRanker &ranker, const bm25::TextQuery &operand)
{
	constexpr auto token = &bm25::WeightedToken::token;
	const bm25::TextQuery &query = ranker.query();
	if (operand.parameters != query.parameters && types::token_options(operand.parameters) != ranker.options())
		return OverlapOperand::kOther;
	if (operand.match != nullptr)
		return needs_a_term(*operand.match, query.terms) ? OverlapOperand::kSomeTerms : OverlapOperand::kOther;
	const bool is_part = std::ranges::includes(query.terms, operand.terms, filter::is_shorter_or_less, token, token);
	/* A synonym lets the search meet texts that have no term. */
	return is_part ? part_of(operand.terms.size(), query.terms.size() + query.synonyms.size()) : OverlapOperand::kOther;
}

} /* namespace */

SearchQuery::SearchQuery(Relation index, NullableDatum query)
	: traits_(opclass_traits(index)),
	  ranker_(is_text(traits_.kind) && !query.isnull ? types::TextRanker::create(query.value) : nullptr),
	  value_(ranker_ != nullptr ? IndexedValue{{ranker_->scorer().keys(), {}}, kTextDimensions}
								: indexed_value(query.value, query.isnull)),
	  terms_(value_.vector), has_other_tokens_(ranker_ != nullptr && !fits_query(index, ranker_->query())),
	  has_fields_(field_weights(index).count > 0), datum_(query.value)
{
	if (ranker_ != nullptr)
		ranker_->require_scores();
}

bool SearchQuery::has_bounds(const MetaPage &meta) const
{
	return !has_other_tokens_ &&
		   (is_null() || meta.dimensions == kNoDimensions || meta.dimensions == value_.dimensions);
}

postings::Search *SearchQuery::open_search(Arena arena, SegmentReader &reader, std::span<const Segment> segments) const
{
	if (ranker_ != nullptr)
		return postings::Search::open(arena, reader, segments, ranker_->scorer().scoring(), value_.vector);
	return postings::Search::open(arena, reader, segments, traits_.similarity, value_.vector);
}

Comparison SearchQuery::estimate(postings::VectorView entry) const
{
	if (ranker_ == nullptr)
		return terms_.compare(entry, traits_.similarity);
	bool overlaps = false;
	terms_.for_each_common(entry, [&overlaps](uint32, uint32) { overlaps = true; });
	return {overlaps ? -double{ranker_->scorer().scoring().bound(entry)} : 0, overlaps};
}

Comparison SearchQuery::measure(Datum value) const
{
	if (ranker_ != nullptr) {
		const types::TextMatch match = ranker_->compare(value, text_form(traits_.kind));
		return {-double{match.score}, match.overlaps};
	}
	const IndexedValue vector = indexed_value(value, false);
	if (vector.dimensions != value_.dimensions)
		return {-candidates::kInfinity, true};
	return terms_.compare(vector.vector, traits_.similarity);
}

const bm25::TextQuery *SearchQuery::text_query_if(Datum operand) const
{
	return ranker_ != nullptr && datum_image_eq(operand, datum_, false, -1) ? &ranker_->query() : nullptr;
}

/* The operand may differ from the query in its weights, as it does with sparsevec_idf(). */
OverlapOperand SearchQuery::relate(Datum operand) const
{
	if (const bm25::TextQuery *parsed = text_query_if(operand); ranker_ != nullptr)
		return relate_texts(*ranker_, parsed != nullptr ? *parsed : types::textquery_from(operand));
	const IndexedValue some = indexed_value(operand, false);
	const bool is_part = some.dimensions == value_.dimensions &&
						 std::ranges::includes(std::span(value_.vector.keys, value_.vector.count),
											   std::span(some.vector.keys, some.vector.count));
	return is_part ? part_of(some.vector.count, value_.vector.count) : OverlapOperand::kOther;
}

} /* namespace vecext::inverted */
