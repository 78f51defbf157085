/*
 * postings_scope.cpp: see postings_scope.h.
 */
#include <cmath>

#include "search/run/postings_scope.h"

namespace vecext::search {

namespace {

void narrow_by_range(PostingsScope &scope, const ScanQuery &query, postings::Similarity similarity)
{
	const SearchSpec &spec = query.spec;
	scope.max_distance = max_distance_of(query);
	if (!std::isfinite(scope.max_distance))
		return;
	/* "score > 0" must not read all the rows that score exactly 0. */
	const double disjoint = similarity == postings::Similarity::kCosine ? 1 : 0;
	if (spec.strict && spec.scale * disjoint + spec.offset == query.bound)
		scope.max_distance = std::nextafter(disjoint, -1.0);
}

} /* namespace */

PostingsScope scope_of(const ScanQuery &query, const inverted::CandidateStream &stream)
{
	const SearchSpec &spec = query.spec;
	PostingsScope scope = {};
	scope.max_distance = candidates::kInfinity;
	if (query.is_null)
		return scope;
	scope.overlap_is_query = stream.operand() == inverted::OverlapOperand::kAllTerms;
	if (spec.ranged)
		narrow_by_range(scope, query, stream.similarity());
	scope.needs_null_early = (spec.unindexed & candidates::kNullRows) != 0;
	/* NaN is greater than all numbers, so it passes "similarity > bound". */
	scope.needs_nan_early = std::isfinite(scope.max_distance) ? spec.scale < 0 : spec.nan_first;
	return scope;
}

} /* namespace vecext::search */
