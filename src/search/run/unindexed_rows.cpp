/*
 * unindexed_rows.cpp: see unindexed_rows.h.
 */
#include <cmath>

#include "search/run/unindexed_rows.h"

#include "hnsw/pages/indexed_value.h"
#include "hnsw/search/cosine_query.h"
#include "search/run/range_share.h"

namespace vecext::search {

namespace {

/* Of queries that are short beside the rows that are too long for an index. */
constexpr float kMostNormSquaredOfQuery = hnsw::kMostNormSquared / 16;

/* Whether long rows come last. By examples they may come first. */
bool grows_with_length(const SearchPlan &plan, Metric metric)
{
	return !plan.index->reader.by_examples && (metric == Metric::kL2 || metric == Metric::kL1);
}

/* What a query is that is unlike what is in the index: a kUnindexed bit, or 0. */
uint32 kind_of_query(const SearchPlan &plan, const ScanQuery &query, const hnsw::IndexFormat &format)
{
	if (query.is_null)
		return hnsw::kUnindexedNull;
	if (plan.index->reader.by_examples)
		return 0; /* any row has a score by any of them */
	const hnsw::IndexedValue value = hnsw::value_from_datum(format, query.value);
	const uint32 kind = hnsw::unindexed_kind(format, value);
	return kind == 0 && hnsw::float_norm_squared(format, value.value) > kMostNormSquaredOfQuery ? hnsw::kUnindexedHuge
																								: kind;
}

/* Whether all distances are NULL or NaN and the order is that of further keys, for which all rows
 * are read. */
bool further_keys_decide(const Coverage &coverage, const ScanQuery &query)
{
	return coverage.odd_query != 0 && query.estimates.ahead > 0;
}

/* Whether the statement asks for rows of which none may be missing. */
bool needs_every_row(const SearchSpec &spec)
{
	return spec.all_rows && !(spec.ranged && spec.may_miss);
}

void look_for_unindexed(Coverage &coverage, const SearchPlan &plan, const ScanQuery &query, const hnsw::MetaPage &meta)
{
	const uint32 unindexed = meta.state.unindexed;
	coverage.odd_query = kind_of_query(plan, query, hnsw::query_format(plan.index->reader));
	coverage.huge_rows = (unindexed & hnsw::kUnindexedHuge) != 0;
	coverage.nan_rows = (unindexed & hnsw::kUnindexedZeroNorm) != 0 && query.spec.ranged && query.spec.scale < 0;
	coverage.exact_only = query.probing.everything || needs_every_row(query.spec) ||
						  (coverage.nan_rows && query.estimates.limit <= 0) || further_keys_decide(coverage, query) ||
						  (unindexed & query.spec.unindexed) != 0 || coverage.odd_query == hnsw::kUnindexedHuge ||
						  (coverage.huge_rows && !grows_with_length(plan, static_cast<Metric>(meta.format.metric)));
}

/* Graph distance, Euclidean or taxicab, from a query that is not long itself, below which
 * there are no rows too long for the index: three quarters of the least norm of theirs, or
 * a little less. */
float no_huge_rows_below(Metric metric)
{
	return metric == Metric::kL2 ? hnsw::kMostNormSquared / 2 : std::sqrt(hnsw::kMostNormSquared) / 2;
}

/* The distance that the bound of the range stands for, as SQL has it. */
double bounding_distance(const ScanQuery &query)
{
	return (query.bound - query.spec.offset) / query.spec.scale;
}

void set_range(Coverage &coverage, const SearchPlan &plan, const ScanQuery &query)
{
	coverage.range = std::numeric_limits<float>::infinity();
	if (!query.spec.ranged)
		return;
	/* Comparisons with NaN, which PostgreSQL sorts above all numbers. */
	if (std::isnan(query.bound) || coverage.odd_query != 0)
		coverage.exact_only = true;
	else
		coverage.range = graph_distance(plan.index->reader, bounding_distance(query));
	if (coverage.huge_rows && !(coverage.range < no_huge_rows_below(plan.index->reader.handle->metric())))
		coverage.exact_only = true;
}

} /* namespace */

Coverage coverage_of(const SearchPlan &plan, const ScanQuery &query, const hnsw::MetaPage &meta)
{
	Coverage coverage = {};
	look_for_unindexed(coverage, plan, query, meta);
	set_range(coverage, plan, query);
	return coverage;
}

bool huge_rows_matter(const SearchPlan &plan, const Choice &choice, const Batch &batch)
{
	const float bound = no_huge_rows_below(plan.index->reader.handle->metric());
	uint32 nearer = 0;
	for (const FilteredRow &row : batch.rows)
		nearer += row.distance < bound;
	return nearer < choice.sought;
}

} /* namespace vecext::search */
