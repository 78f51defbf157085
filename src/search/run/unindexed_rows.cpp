/*
 * unindexed_rows.cpp: see unindexed_rows.h.
 */
#include <cmath>

#include "search/run/unindexed_rows.h"

#include "hnsw/pages/indexed_value.h"

namespace vecext::pg {

namespace {

/* Of queries that are short beside the rows that are too long for an index. */
constexpr float kMostNormSquaredOfQuery = kMostNormSquared / 16;

/* Whether long rows come last. By examples they may come first. */
bool grows_with_length(const FilteredSearch *search, Metric metric)
{
	return !search->index->by_examples && (metric == Metric::kL2 || metric == Metric::kL1);
}

/* What a query is that is unlike what is in the index: a kUnindexed bit, or 0. */
uint32 kind_of_query(const FilteredSearch *search, const IndexFormat &format)
{
	if (search->query_is_null)
		return kUnindexedNull;
	if (search->index->by_examples)
		return 0; /* any row has a score by any of them */
	const IndexedValue value = value_from_datum(format, search->query);
	const uint32 kind = unindexed_kind(format, value);
	return kind == 0 && float_norm_squared(format, value.value) > kMostNormSquaredOfQuery ? kUnindexedHuge : kind;
}

/* Whether all distances are NULL or NaN and the order is that of further keys, for which all rows
 * are read. */
bool further_keys_decide(const FilteredSearch *search)
{
	return search->odd_query != 0 && search->estimates.ahead > 0;
}

/* Whether the statement asks for rows of which none may be missing. */
bool needs_every_row(const SearchSpec &spec)
{
	return spec.all_rows && !(spec.ranged && spec.may_miss);
}

} /* namespace */

void look_for_unindexed(FilteredSearch *search, const MetaPage &meta)
{
	const uint32 unindexed = meta.state.unindexed;
	search->odd_query = kind_of_query(search, meta.format);
	search->huge_rows = (unindexed & kUnindexedHuge) != 0;
	search->nan_rows = (unindexed & kUnindexedZeroNorm) != 0 && search->spec.ranged && search->spec.scale < 0;
	search->inexact = search->probing.everything || needs_every_row(search->spec) ||
					  (search->nan_rows && search->estimates.limit <= 0) || further_keys_decide(search) ||
					  (unindexed & search->spec.unindexed) != 0 || search->odd_query == kUnindexedHuge ||
					  (search->huge_rows && !grows_with_length(search, static_cast<Metric>(meta.format.metric)));
}

float no_huge_rows_below(Metric metric)
{
	return metric == Metric::kL2 ? kMostNormSquared / 2 : std::sqrt(kMostNormSquared) / 2;
}

bool huge_rows_matter(const FilteredSearch *search)
{
	const float bound = no_huge_rows_below(search->index->handle->metric());
	uint32 nearer = 0;
	for (const FilteredRow &row : search->rows)
		nearer += row.distance < bound;
	return nearer < search->sought;
}

} /* namespace vecext::pg */
