/*
 * sources.cpp: see sources.h. The constants are rounded from profiles of the benchmarks.
 */
#include <algorithm>
#include <cmath>
#include <span>

#include "inverted/search/sources.h"

#include "inverted/access_method.h"
#include "inverted/search/max_sim_search.h"
#include "types/vecquery.h"

namespace vecext::inverted {

namespace {

/* A scan tests several rows that pass for each that it returns, and scores the codes of many entries for each test. */
candidates::IndexCosts costs_of_lists(double dimensions, double distance, double entries, double k)
{
	constexpr double kPassedPerRow = 3.5, kPassedAnyway = 30, kCodesPerTest = 12, kCodesPerRoot = 25;
	constexpr double kList = 3500, kCodesPerList = 100, kFineCode = 1000, kSecondRead = 700;
	candidates::IndexCosts costs = {.needed = kPassedPerRow * k + kPassedAnyway, .distance = distance};
	costs.per.list = kList;
	costs.per.code = 4 + dimensions / 50;
	costs.per.fine_code = kFineCode;
	costs.per.distance = distance + kSecondRead;
	const double code = costs.per.code + kList / kCodesPerList;
	costs.start = kCodesPerRoot * std::sqrt(entries) * code;
	costs.entry = kCodesPerTest * code;
	costs.match = kFineCode + 2 * k / costs.needed * costs.per.distance;
	return costs;
}

/* It looks at every entry, and compares the codes of the best ones that pass. */
candidates::IndexCosts costs_of_max_sim(double entries, double k)
{
	constexpr double kEntry = 10, kCodes = 5000, kDistance = 30000;
	const double candidates = candidates_for(k);
	return {
		.start = entries * kEntry + 2 * k * kDistance, .match = kCodes, .needed = candidates, .distance = kDistance};
}

} /* namespace */

bool is_inverted(Relation index)
{
	return index->rd_indam->ambuild == inverted_build;
}

std::optional<double> share_of_scan(IndexScanDesc scan)
{
	if (!is_inverted(scan->indexRelation))
		return std::nullopt;
	MemoryContext scratch = AllocSetContextCreate(CurrentMemoryContext, "inverted estimate", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(scratch);
	std::optional<double> least;
	for (const ScanKeyData &key : std::span(scan->keyData, scan->numberOfKeys)) {
		const bool is_null = (key.sk_flags & SK_ISNULL) != 0;
		const postings::Condition *condition =
			is_null ? nullptr : overlap_condition(scan->indexRelation, key.sk_argument);
		if (const double share = condition != nullptr ? matching_share(scan->indexRelation, *condition) : -1;
			share >= 0)
			least = std::min(share, least.value_or(1));
	}
	MemoryContextSwitchTo(caller);
	MemoryContextDelete(scratch);
	return least;
}

candidates::IndexCosts postings_costs(const CandidateStream &stream, double k, double passed)
{
	constexpr double kOfVector = 3, kOfText = 0.1, kScoredText = 16, kEntry = 400;
	const double posting = stream.has_texts() ? kOfText : kOfVector;
	const auto postings = static_cast<double>(stream.postings());
	const auto texts = static_cast<double>(stream.forecast(passed).texts_scored);
	candidates::IndexCosts costs = {.start = postings * posting + texts * kScoredText, .entry = kEntry, .needed = k};
	costs.match = costs.distance = costs.per.distance = stream.measuring_cost();
	costs.per.posting = posting;
	costs.per.code = kScoredText;
	if (stream.operand() != OverlapOperand::kOther)
		costs.reach = postings;
	return costs;
}

candidates::IndexCosts shortlist_costs(ValueKind kind, NullableDatum query, bool by_examples, double entries, double k,
									   const candidates::Table &table)
{
	if (!is_dense(kind))
		return costs_of_max_sim(entries, k);
	double dimensions = 0;
	if (!query.isnull) /* a halfvec has the same header */
		dimensions = by_examples
						 ? types::vecquery_from(query.value)->dim
						 : reinterpret_cast<const types::DenseVector<float> *>(DatumGetPointer(query.value))->dim;
	const double bytes = dimensions * (kind == ValueKind::kHalfDense ? 2 : 4);
	return costs_of_lists(dimensions, candidates::dense_distance_cost(bytes, table.is_toasted(bytes)), entries, k);
}

} /* namespace vecext::inverted */
