/*
 * exact_batch.h: the exact strategies of a search over an inverted index. They measure every row that
 * passes with the operator, and return the nearest in batches. Both methods over such an index also hand
 * their rows to the plan node with the last two functions.
 */
#pragma once

#include "search/run/search_method.h"

namespace vecext::search {

enum class RowStep : uint8 { kRow, kEnd, kGivenUp };

struct ExactBatch {
	FmgrInfo distance_function;
	ArenaVector<FilteredRow> rows; /* a heap */
	bool complete;                 /* no batch follows */
};

/* Starts from the nearest row, so the caller skips those that it has returned. The strategy is kExact or kTable. */
void measure_batch(FilteredSearch *search, Strategy strategy, ExactBatch &batch);

/* kGivenUp asks for the next batch. */
RowStep next_measured_row(ExactBatch &batch, const ScanQuery &query, FilteredRow *row);

/* Puts a row into `slot` and into returned.current. False if an earlier batch has returned it. */
bool take_unless_returned(FilteredSearch *search, const FilteredRow &row, TupleTableSlot *slot);

/* SearchMethod::distance, where rows carry the operator's result. */
bool distance_of_current_row(const FilteredSearch &search, double *distance);

} /* namespace vecext::search */
