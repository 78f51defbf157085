/*
 * recall_curves.h: measures the curves of an index and stores them in its metapage (hnsw/recall/README.md).
 */
#pragma once

#include "hnsw/pages/pages.h"
#include "pages/inspect.h"

namespace vecext::hnsw {

/* On pages, and on the packed copy if there is one. `give_way` is as in recall_run.h. False if the curves are stale
 * already, or the copy went away meanwhile. */
bool measure_curves(const pages::InspectedIndex &inspected, void (*give_way)() = nullptr);

/* The curve that a search with the session's settings would use now. */
CurveKind current_curve_kind(Relation index);

} /* namespace vecext::hnsw */
