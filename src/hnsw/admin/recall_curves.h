/*
 * recall_curves.h: measures the curves of an index and stores them in its metapage (hnsw/recall/README.md).
 */
#pragma once

#include "hnsw/pages/pages.h"
#include "pages/inspect.h"

namespace vecext::hnsw {

/* For a worker: measures the stale curves, on pages and on the packed copy if there is one. One process measures an
 * index at a time. `give_way` is as in recall_run.h, and is also called while another process measures. False if
 * curves are left stale: the index has changed meanwhile, its copy went away, or many of its rows are not committed. */
bool measure_curves(const pages::InspectedIndex &inspected, void (*give_way)());

/* For hnsw_measure(): measures fresh curves too. If another process is measuring, it waits and takes that result. */
void measure_curves_by_hand(const pages::InspectedIndex &inspected);

/* The curve that a search with the session's settings would use now. */
CurveKind current_curve_kind(Relation index);

} /* namespace vecext::hnsw */
