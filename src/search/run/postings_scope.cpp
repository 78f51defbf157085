/*
 * postings_scope.cpp: see postings_scope.h.
 */
#include <algorithm>
#include <cmath>

#include "search/run/postings_scope.h"

namespace vecext::search {

namespace {

/* The operand may differ from the query in its weights, as it does with sparsevec_idf(). */
void narrow_by_overlap(PostingsScope &scope, const ScanQuery &query)
{
	const inverted::IndexedValue all = inverted::indexed_value(query.value, false);
	const inverted::IndexedValue some = inverted::indexed_value(query.overlap.value, query.overlap.isnull);
	scope.only_common =
		some.dimensions == all.dimensions && std::includes(all.vector.keys, all.vector.keys + all.vector.count,
														   some.vector.keys, some.vector.keys + some.vector.count);
	scope.overlap_is_query = scope.only_common && some.vector.count == all.vector.count;
}

/* The form is at most one operation, so the margin covers its rounding. */
void narrow_by_range(PostingsScope &scope, const ScanQuery &query, postings::Similarity similarity)
{
	const SearchSpec &spec = query.spec;
	const double distance = (query.bound - spec.offset) / spec.scale;
	const double magnitude = std::abs(query.bound) + std::abs(spec.offset) + std::numeric_limits<double>::min();
	const double limit = distance + 1e-14 * magnitude / std::abs(spec.scale);
	if (!std::isfinite(limit))
		return;
	scope.max_distance = limit;
	/* "score > 0" must not read all the rows that score exactly 0. */
	const double disjoint = similarity == postings::Similarity::kCosine ? 1 : 0;
	if (spec.strict && spec.scale * disjoint + spec.offset == query.bound)
		scope.max_distance = std::nextafter(disjoint, -1.0);
}

} /* namespace */

PostingsScope scope_of(const ScanQuery &query, postings::Similarity similarity)
{
	const SearchSpec &spec = query.spec;
	PostingsScope scope = {};
	scope.max_distance = inverted::kInfinity;
	if (query.is_null)
		return scope;
	if (query.has_overlap)
		narrow_by_overlap(scope, query);
	if (spec.ranged)
		narrow_by_range(scope, query, similarity);
	scope.needs_null_early = (spec.unindexed & hnsw::kUnindexedNull) != 0;
	/* NaN is greater than all numbers, so it passes "similarity > bound". */
	scope.needs_nan_early = std::isfinite(scope.max_distance) ? spec.scale < 0 : spec.nan_first;
	return scope;
}

} /* namespace vecext::search */
