/*
 * schedule.h: when an index measures its recall (README.md). The server runs one worker for that at a time.
 *
 * Nothing here waits. A search's request that cannot be served is forgotten, and a later search repeats it. A build
 * or VACUUM asks for a sweep of its database, and that request is kept until the turn is free.
 */
#pragma once

#include "hnsw/pages/options.h"
#include "hnsw/pages/pages.h"

namespace vecext::hnsw {

/* Smaller indexes are measured only by hand. */
constexpr uint64 kFewestNodesForTarget = 1000, kFewestNodesByDefault = 10000;

/* Whether the curve is missing, or too many nodes have come or gone since it was measured. */
bool is_curve_stale(Relation index, const MetaPage &meta, CurveKind kind);

/* Each starts the worker if a curve is due. After a build, it starts when the transaction commits. */
void measure_for_search(Relation index, const MetaPage &meta, CurveKind kind, RecallTarget target);
void measure_after_build(Relation index);
void measure_after_vacuum(Relation index);

/* What the worker finds in bgw_extra. */
struct MeasureOrder {
	Oid database, index;
	bool sweeps; /* goes on to the other indexes of the database */
};

/* Whether a sweep should measure this index. */
bool is_due_in_sweep(Relation index);

/* False if another worker has the turn. Otherwise the worker must end it, however it exits. */
bool take_measuring_turn();
/* Starts the worker of a waiting sweep. */
void end_measuring_turn();
/* An index that was not finished must wait a minute, so that one that always fails cannot starve the others. */
void let_index_rest(Oid index, bool is_finished);

/* In _PG_init: defines vecext.measure_recall. */
void define_measuring();

} /* namespace vecext::hnsw */
