/*
 * search_query.cpp: see search_query.h.
 */
#include <algorithm>

#include "inverted/search/search_query.h"

#include "inverted/search/distance.h"

namespace vecext::inverted {

namespace {

OverlapOperand part_of(size_t some, size_t all)
{
	return some == all ? OverlapOperand::kAllTerms : OverlapOperand::kSomeTerms;
}

OverlapOperand relate_texts(const types::TextRanker &ranker, const bm25::TextQuery &operand)
{
	constexpr auto token = &bm25::WeightedToken::token;
	const bool is_part =
		types::token_options(operand.parameters) == ranker.options() &&
		std::ranges::includes(ranker.query().terms, operand.terms, filter::is_shorter_or_less, token, token);
	return is_part ? part_of(operand.terms.size(), ranker.query().terms.size()) : OverlapOperand::kOther;
}

} /* namespace */

SearchQuery::SearchQuery(Relation index, NullableDatum query)
	: traits_(opclass_traits(index)),
	  ranker_(is_text(traits_.kind) && !query.isnull ? types::TextRanker::create(query.value) : nullptr),
	  value_(ranker_ != nullptr ? IndexedValue{{ranker_->scorer().keys(), {}}, kTextDimensions}
								: indexed_value(query.value, query.isnull)),
	  terms_(value_.vector),
	  has_other_tokens_(ranker_ != nullptr && ranker_->options() != types::token_options(text_parameters(index)))
{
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
		return {kLeastDistance.value, true};
	return terms_.compare(vector.vector, traits_.similarity);
}

/* The operand may differ from the query in its weights, as it does with sparsevec_idf(). */
OverlapOperand SearchQuery::relate(NullableDatum operand) const
{
	if (operand.isnull)
		return OverlapOperand::kOther;
	if (ranker_ != nullptr)
		return relate_texts(*ranker_, types::textquery_from(operand.value));
	const IndexedValue some = indexed_value(operand.value, false);
	const bool is_part = some.dimensions == value_.dimensions &&
						 std::ranges::includes(std::span(value_.vector.keys, value_.vector.count),
											   std::span(some.vector.keys, some.vector.count));
	return is_part ? part_of(some.vector.count, value_.vector.count) : OverlapOperand::kOther;
}

} /* namespace vecext::inverted */
