/*
 * postings_rows.cpp: see postings_rows.h.
 */
#include <cmath>

#include "search/run/postings_rows.h"

#include "search/run/row_check.h"

namespace vecext::search {

namespace {

/* Of the row in plan.probe. */
inverted::Comparison compare_probe(const SearchPlan &plan, const PostingsRows &rows)
{
	MemoryContext caller = MemoryContextSwitchTo(plan.filter_context->ecxt_per_tuple_memory);
	const NullableDatum value = value_of_row(plan, plan.probe);
	if (value.isnull)
		ereport(ERROR, (errcode(ERRCODE_INDEX_CORRUPTED), errmsg("index \"%s\" has a vector for a row that has none",
																 RelationGetRelationName(rows.index))));
	const inverted::Comparison comparison = rows.stream->query().measure(pg::detoasted(rows.toast, value.value));
	MemoryContextSwitchTo(caller);
	ResetExprContext(plan.filter_context);
	return comparison;
}

/* plan.filter lacks &&, which measuring tests in passing. Under row-level security all conditions keep their order. */
ExprState *conditions_on_candidates(const FilteredSearch &search, const PostingsScope &scope)
{
	const bool tests_overlap = search.query.has_overlap && (!scope.overlap_is_query || search.plan.guarded);
	return tests_overlap ? search.plan.quals : search.plan.filter;
}

void examine_candidate(FilteredSearch *search, PostingsRows &rows, const inverted::Candidate &candidate,
					   const hnsw::RowId &row)
{
	const SearchPlan &plan = search->plan;
	bool all_dead = false;
	if (!fetch_row(plan, row, plan.probe, &all_dead)) {
		if (all_dead)
			inverted::kill_candidate(rows.index, candidate);
		return;
	}
	if (!passes(plan, search->counters,
				candidate.is_match ? plan.filter : conditions_on_candidates(*search, rows.scope), plan.probe))
		return;
	if (candidate.is_exact) {
		rows.nearest.add({candidate.bound, plan.probe->tts_tid});
		return;
	}
	const inverted::Comparison comparison = compare_probe(plan, rows);
	search->counters.distances++;
	if (comparison.overlaps || !rows.scope.only_common)
		rows.nearest.add({{comparison.distance}, plan.probe->tts_tid});
}

/* The rows of a group wait for memory together. False if no candidate is needed. */
bool examine_group(FilteredSearch *search, PostingsRows &rows)
{
	inverted::Candidate candidates[kCandidatesTogether];
	hnsw::RowId ids[kCandidatesTogether];
	uint32 count = 0;
	for (; count < rows.group && rows.nearest.needs_candidate(*rows.stream); count++) {
		candidates[count] = rows.stream->take();
		ids[count] = hnsw::row_of(inverted::tid_of(candidates[count].row));
	}
	if (count > 1)
		prefetch_rows(search->plan, ids, count);
	for (uint32 i = 0; i < count; i++)
		examine_candidate(search, rows, candidates[i], ids[i]);
	return count > 0;
}

FilteredRow ranked_row(const inverted::MeasuredRow &row)
{
	if (!row.distance.is_null && !std::isnan(row.distance.value))
		return {row.distance.value, hnsw::row_of(row.tid), DistanceRank::kNumber};
	return {inverted::kInfinity, hnsw::row_of(row.tid),
			row.distance.is_null ? DistanceRank::kNull : DistanceRank::kNotANumber};
}

} /* namespace */

RowStep next_posted_row(FilteredSearch *search, PostingsRows &rows, FilteredRow *row)
{
	while (examine_group(search, rows)) {
		CHECK_FOR_INTERRUPTS();
		if (static_cast<double>(search->counters.rows_rejected) > rows.give_up_at)
			return RowStep::kGivenUp;
	}
	if (rows.nearest.empty())
		return RowStep::kEnd;
	*row = ranked_row(rows.nearest.pop());
	return RowStep::kRow;
}

} /* namespace vecext::search */
