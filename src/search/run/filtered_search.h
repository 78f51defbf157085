/*
 * filtered_search.h: the nearest rows that pass a filter, over any index.
 *
 * A search returns rows in batches. The chooser (chooser.h) picks a strategy, and the index's method (search_state.h)
 * fills each batch from a source of candidates or by measuring the table.
 * All rows of a batch are found and sorted before the first is returned,
 * because a nearer row that came later could only be left out.
 *
 * When the executor wants more rows, the source resumes. If it cannot, another strategy starts from the nearest row,
 * and the rows that were returned are skipped.
 */
#pragma once

#include <optional>

#include "search/run/search_state.h"

namespace vecext::search {

/* ---- for the plan node ---- */

/* Each makes the method for one kind of index, in the current context. */
SearchMethod *create_graph_method(FilteredSearch &search);    /* hnsw */
SearchMethod *create_postings_method(FilteredSearch &search); /* inverted, of sparse vectors or texts */
SearchMethod *create_inverted_method(FilteredSearch &search); /* any inverted one */

/* Before the first batch over an hnsw index: an SQL distance that no row comes before, if that is cheap to tell. */
std::optional<double> bound_graph_search(const FilteredSearch &search);

/* Before each query. */
void forget_query(FilteredSearch &search);
void end_search(FilteredSearch &search);

/* Puts the next row into `slot` and into returned.current. False at the end. */
bool next_filtered_row(FilteredSearch &search, TupleTableSlot *slot);

/* Says that the current row has left the node: no nearer one may follow it. */
inline void hold_order(ReturnedRows &returned)
{
	if (returned.current.rank == DistanceRank::kNumber)
		returned.last_distance = returned.current.distance;
}

/* ---- for methods ---- */

/* vecext.filter_strategy: see kChooseStrategy. */
extern int filter_strategy;

/* Lets the bitmap steer if the strategy asks for that. */
void set_strategy(FilteredSearch &search, Strategy strategy);

/* The same, and empties the batch for a strategy that starts from the nearest row. */
void begin_strategy(FilteredSearch &search, Strategy strategy);

/* Tells EXPLAIN that the strategy has run. */
void note_strategy(FilteredSearch &search);

/* After begin_strategy(): makes a source the one that fills batches. */
void begin_source(FilteredSearch &search, candidates::CandidateSource *source, candidates::LateRows late_rows);

/* Adds the source's next rows that pass to the batch, until it has given demand.k in all. After `enough` of them, it
 * takes only those that the source has settled already. The budget, if any, is asked before the source resumes.
 * Returns why there are not enough, or Stop::kNone. */
candidates::Stop take_rows(FilteredSearch &search, candidates::Demand demand, uint64 enough,
						   candidates::Budget *budget);

/* The same for one more row. */
inline candidates::Stop take_one_row(FilteredSearch &search, candidates::Budget *budget)
{
	return take_rows(search, {.k = search.found + 1}, search.found + 1, budget);
}

} /* namespace vecext::search */
