/*
 * row_check.h: what a search asks of each row that it comes to: does the snapshot see
 * it, does it pass the filter, how far from the query is it; and whether too few pass.
 * Inline, since scans, walks and exact strategies ask that row by row.
 *
 * The filter runs any code, so it runs with no page locked. Its clauses keep the
 * order that the planner gave them, which is the order of their security levels.
 */
#pragma once

#include "pg/read_ahead.h"
#include "search/run/search_state.h"

extern "C" {
#include "executor/executor.h"
}

namespace vecext::search {

/* Puts the version of a row that the snapshot sees into `slot`; false when there is none. */
inline bool fetch_row(const SearchPlan &plan, const hnsw::RowId &row, TupleTableSlot *slot, bool *all_dead = nullptr)
{
	return plan.reader->fetch(hnsw::tid_of(row), slot, all_dead);
}

constexpr uint32 kPrefetchRows = pg::HeapReader::kPrefetchRows;

/* Prepares fetch_row() for up to kPrefetchRows rows. */
inline void prefetch_rows(const SearchPlan &plan, const hnsw::RowId *ids, uint32 count)
{
	constexpr Size kFilterBytes = 128; /* most conditions read the first columns */
	static pg::RecentReads reads;
	pg::Row rows[kPrefetchRows];
	for (uint32 i = 0; i < count; i++)
		rows[i] = pg::row_at(hnsw::tid_of(ids[i]));
	if (count > 1 && reads.any())
		plan.reader->read_ahead({rows, count});
	plan.reader->prefetch({rows, count}, kFilterBytes);
}

/* `filter` is one of the plan's: quals, filter or rest. */
inline bool passes(const SearchPlan &plan, FilteredCounters &counters, ExprState *filter, TupleTableSlot *slot)
{
	counters.rows_checked++;
	if (filter == nullptr)
		return true;
	plan.filter_context->ecxt_scantuple = slot;
	const bool passed = ExecQual(filter, plan.filter_context);
	ResetExprContext(plan.filter_context);
	counters.rows_rejected += !passed;
	return passed;
}

inline bool passes_filter(const SearchPlan &plan, FilteredCounters &counters, TupleTableSlot *slot)
{
	return passes(plan, counters, plan.filter, slot);
}

/* False when the bitmap that steers the batch rules a row out. */
inline bool may_be_member(const Batch &batch, const hnsw::RowId &row)
{
	return batch.steering == nullptr || batch.steering->may_have(pg::row_at(hnsw::tid_of(row)));
}

inline DistanceRank rank_of_null(const ScanQuery &query)
{
	return query.spec.nulls_first ? DistanceRank::kNullFirst : DistanceRank::kNull;
}

/* The graph and the operators use the same kernels, but the graph takes no root. Its cosine has another form,
 * and narrowed vectors are not the rows' own. */
inline bool measures_like_operator(const SearchPlan &plan)
{
	const hnsw::IndexHandle *handle = plan.index->reader.handle;
	const bool dense = handle->element() == ElementType::kFloat32 || handle->element() == ElementType::kFloat16;
	return dense && handle->metric() != Metric::kCosine && !plan.examples && !handle->format.narrowed();
}

/* False when the distance is no number. */
inline bool measure_value(const SearchPlan &plan, const ScanQuery &query, Datum value, double *distance)
{
	if (query.by_operator != nullptr) {
		*distance = DatumGetFloat8(FunctionCall2(query.by_operator, value, query.value));
		return !std::isnan(*distance);
	}
	return hnsw::distance_of_datum(plan.index->table, plan.index->query, value, distance);
}

/* Whether a value of the indexed column has a distance, and which, measured in the
 * current context. */
inline DistanceRank distance_of_value(const SearchPlan &plan, const ScanQuery &query, NullableDatum value,
									  double *distance)
{
	if (value.isnull)
		return rank_of_null(query);
	if (measure_value(plan, query, value.value, distance))
		return DistanceRank::kNumber;
	return query.spec.nan_first ? DistanceRank::kNotANumberFirst : DistanceRank::kNotANumber;
}

/* The indexed column or expression of the row in `slot`. */
inline NullableDatum value_of_row(const SearchPlan &plan, TupleTableSlot *slot)
{
	NullableDatum value;
	if (plan.column != 0) {
		value.value = slot_getattr(slot, plan.column, &value.isnull);
	} else {
		plan.filter_context->ecxt_scantuple = slot;
		value.value = ExecEvalExpr(plan.expression, plan.filter_context, &value.isnull);
	}
	return value;
}

inline DistanceRank distance_of_row(const SearchPlan &plan, const ScanQuery &query, TupleTableSlot *slot,
									double *distance)
{
	return distance_of_value(plan, query, value_of_row(plan, slot), distance);
}

/* Whether the row in `slot`, which the index gave with this distance, has none (hnsw/search/cosine_query.h). */
inline bool lacks_cosine(const SearchPlan &plan, TupleTableSlot *slot, double distance)
{
	if (!plan.by_cosine || std::fabs(distance) > plan.index->query.by_operator.margin)
		return false;
	MemoryContext caller = MemoryContextSwitchTo(plan.filter_context->ecxt_per_tuple_memory);
	const NullableDatum value = value_of_row(plan, slot);
	double cosine = 0;
	const bool lacks =
		value.isnull || !hnsw::distance_of_datum(plan.index->table, plan.index->query, value.value, &cosine);
	MemoryContextSwitchTo(caller);
	ResetExprContext(plan.filter_context);
	return lacks;
}

/* Whether far fewer of `nodes` met in order of distance match than matches are there:
 * they must lie elsewhere, or there are not as many. What comes instead can cost a
 * hundred times as much. */
inline bool too_few_match(const Choice &choice, const Batch &batch, double nodes)
{
	return batch.rows.size() < choice.wanted && are_far_fewer(batch.rows.size(), nodes * batch.expected_share);
}

} /* namespace vecext::search */
