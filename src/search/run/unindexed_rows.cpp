/*
 * unindexed_rows.cpp: see unindexed_rows.h.
 */
#include <cmath>

#include "search/run/unindexed_rows.h"

namespace vecext::search {

namespace {

void set_range(Coverage &coverage, const ScanQuery &query, const hnsw::IndexSearch *index,
			   const hnsw::IndexFacts &facts)
{
	/* Comparisons with NaN, which PostgreSQL sorts above all numbers. */
	if (std::isnan(query.bound) || facts.odd_query != 0)
		coverage.exact_only = true;
	else
		coverage.range = hnsw::graph_distance(index, (query.bound - query.spec.offset) / query.spec.scale);
	if (coverage.huge_rows && !(coverage.range < facts.huge_rows_from))
		coverage.exact_only = true;
}

} /* namespace */

Coverage coverage_of(const ScanQuery &query, const hnsw::IndexSearch *index, const hnsw::IndexFacts &facts)
{
	/* All distances are NULL or NaN, and the order is that of further keys, for which all rows are read. */
	const bool further_keys_decide = facts.odd_query != 0 && query.estimates.ahead > 0;
	Coverage coverage = {};
	coverage.range = hnsw::kNoRange;
	coverage.huge_rows = (facts.unindexed & candidates::kHugeRows) != 0;
	coverage.nan_rows = (facts.unindexed & candidates::kNanRows) != 0 && query.spec.ranged && query.spec.scale < 0;
	const uint32 first_rows = facts.unindexed & query.spec.unindexed;
	coverage.exact_only = needs_every_row(query.spec) || (coverage.nan_rows && query.estimates.limit <= 0) ||
						  further_keys_decide || (first_rows & ~candidates::kNullRows) != 0 ||
						  facts.odd_query == candidates::kHugeRows ||
						  (coverage.huge_rows && std::isinf(facts.huge_rows_from));
	if (query.spec.ranged)
		set_range(coverage, query, index, facts);
	coverage.null_rows = first_rows != 0 && !coverage.exact_only && facts.odd_query == 0;
	coverage.exact_only |= first_rows != 0;
	return coverage;
}

} /* namespace vecext::search */
