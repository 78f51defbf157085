/*
 * rescoring.h: returns rows in the order of their exact distances while measuring as few of
 * them as possible.
 */
#pragma once

#include "hnsw/search/measure.h"

namespace vecext::hnsw {

/* Rows whose distances are made exact one by one, as the caller asks for rows: the
 * nearest by their bounds first, until no bound of those waiting lies below what
 * is ready. Both are min-heaps.
 *
 * The index may give only an interval (IndexDistance). The table is read if that overlaps another row's. Otherwise
 * the row gets the interval's upper end as its distance, so no row that is found later can wrongly follow it. */
struct Rescoring {
	ArenaVector<FoundRow> waiting;         /* by bound */
	ArenaVector<FoundRow> ready;           /* by distance, which is exact or the lower end of an interval */
	ArenaVector<IndexDistance> unmeasured; /* of the rows that were returned with an interval, ascending */
	double farthest;                       /* of all rows returned, if there are any */
	uint32 ahead;                          /* the first of `waiting` whose values were read ahead */
	float deviations; /* if not 0, estimates are trusted to so many, instead of kNodeCodeDeviations */
	FoundRow next;    /* returned last */
	uint64 rescored;
	uint64 gone; /* of the rescored: not there for the snapshot, or without a value */
};

/* The value for Rescoring::deviations. Each row that is measured in the table may cost a read from the disk.
 * In a large graph the walk itself misses more rows than narrower bounds do, unless its beam is wide. */
float deviations_for(const MetaPage &meta, const PreparedQuery &query, const ScanWants &wants);

/* Hands what a search found over to be made exact. Pending rows have exact
 * distances, unless the table has more exact ones. */
void begin_rescoring(Rescoring &rescoring, FoundRows &found, const IndexReader &reader, const PreparedQuery &query);

/* The next row of those that were found; null when there is none within the horizon. One that turns out to
 * be nearer than what was returned comes too late for the order. */
const FoundRow *next_rescored(Rescoring &rescoring, IndexReader &reader, TableValues &table, const PreparedQuery &query,
							  const ScanProgress &progress);

/* The same for rows that need no rescoring, but whose near ties the operator decides. They stay in `found`. */
const FoundRow *next_decided(Rescoring &rescoring, FoundRows &found, const IndexReader &reader, TableValues &table,
							 const PreparedQuery &query, const ScanProgress &progress);

} /* namespace vecext::hnsw */
