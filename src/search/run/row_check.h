/*
 * row_check.h: what a search asks of each row that it comes to: does the snapshot see
 * it, does it pass the filter, how far from the query is it; and whether too few pass.
 * Inline, since scans, walks and exact strategies ask that row by row.
 *
 * The filter runs any code, so it runs with no page locked. Its clauses keep the
 * order that the planner gave them, which is the order of their security levels.
 */
#pragma once

#include "search/run/filtered_search.h"

extern "C" {
#include "executor/executor.h"
}

namespace vecext::pg {

/* Puts the version of a row that the snapshot sees into `slot`; false when there is none. */
inline bool fetch_row(FilteredSearch *search, const RowId &row, TupleTableSlot *slot)
{
	bool all_dead;
	return read_row(search->reader, row, search->snapshot, slot, &all_dead);
}

/* `filter` is one of the search's: quals, filter or rest. */
inline bool passes(FilteredSearch *search, ExprState *filter, TupleTableSlot *slot)
{
	search->counters.rows_checked++;
	search->checked++;
	if (filter == nullptr)
		return true;
	search->filter_context->ecxt_scantuple = slot;
	const bool passed = ExecQual(filter, search->filter_context);
	ResetExprContext(search->filter_context);
	search->counters.rows_rejected += !passed;
	return passed;
}

inline bool passes_filter(FilteredSearch *search, TupleTableSlot *slot)
{
	return passes(search, search->filter, slot);
}

inline DistanceRank rank_of_null(const FilteredSearch *search)
{
	return search->spec.nulls_first ? DistanceRank::kNullFirst : DistanceRank::kNull;
}

/* False when the distance is no number. */
inline bool measure_value(FilteredSearch *search, Datum value, double *distance)
{
	if (search->by_operator != nullptr) {
		*distance = DatumGetFloat8(FunctionCall2(search->by_operator, value, search->query));
		return !std::isnan(*distance);
	}
	float of_graph = 0;
	const bool measured = distance_of_datum(search->index, value, &of_graph);
	*distance = of_graph;
	return measured;
}

/* Whether a value of the indexed column has a distance, and which, measured in the
 * current context. */
inline DistanceRank distance_of_value(FilteredSearch *search, NullableDatum value, double *distance)
{
	if (value.isnull)
		return rank_of_null(search);
	if (measure_value(search, value.value, distance))
		return DistanceRank::kNumber;
	return search->spec.nan_first ? DistanceRank::kNotANumberFirst : DistanceRank::kNotANumber;
}

/* The same of the row in `slot`. */
inline DistanceRank distance_of_row(FilteredSearch *search, TupleTableSlot *slot, double *distance)
{
	NullableDatum value;
	if (search->column != 0) {
		value.value = slot_getattr(slot, search->column, &value.isnull);
	} else {
		search->filter_context->ecxt_scantuple = slot;
		value.value = ExecEvalExpr(search->expression, search->filter_context, &value.isnull);
	}
	return distance_of_value(search, value, distance);
}

/* Whether far fewer of `nodes` met in order of distance match than matches are there:
 * they must lie elsewhere, or there are not as many. What comes instead can cost a
 * hundred times as much. */
inline bool too_few_match(const FilteredSearch *search, double nodes)
{
	return search->rows.size() < search->wanted && are_far_fewer(search->rows.size(), nodes * search->expected_share);
}

} /* namespace vecext::pg */
