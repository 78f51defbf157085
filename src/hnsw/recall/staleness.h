/*
 * staleness.h: whether a stored curve still describes its index (README.md).
 */
#pragma once

#include "hnsw/pages/pages.h"

namespace vecext::hnsw {

/* Whether this kind was never measured, or too many nodes have come or gone since. Only a change of the index makes a
 * curve stale. That holds even for an empty one, whose measurement saw no rows. */
bool is_curve_stale(Relation index, const MetaPage &meta, CurveKind kind);

/* The share of the nodes whose rows other transactions have inserted and not yet committed, by a small sample. Their
 * commit will not change the index, so a curve must not claim to know them. */
double share_of_uncommitted_nodes(Relation heap, Relation index);

} /* namespace vecext::hnsw */
