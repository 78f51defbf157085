/*
 * schedule.h: when an index asks a worker to measure its recall (README.md). Nothing here waits.
 */
#pragma once

#include "hnsw/pages/options.h"
#include "hnsw/pages/pages.h"

namespace vecext::hnsw {

/* Smaller indexes are measured only by hand. */
constexpr uint64 kFewestNodesForTarget = 1000, kFewestNodesByDefault = 10000;

/* Each asks for the job if a curve is due. A build asks when its transaction commits. */
void measure_for_search(Relation index, const MetaPage &meta, CurveKind kind, RecallTarget target);
void measure_after_build(Relation index);
void measure_after_vacuum(Relation index);

/* Whether a curve is due although no search has asked for it. The searches of a standby, for example, cannot ask. */
bool is_due_without_search(Relation index);

/* In _PG_init: defines vecext.measure_recall. */
void define_measuring();

} /* namespace vecext::hnsw */
