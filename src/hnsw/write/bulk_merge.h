/*
 * bulk_merge.h: merges a backlog that is large beside the graph, with the neighbours that a build would choose.
 *
 *   1. A sample is inserted as usual, and makes the long edges. It includes all rows above level 0.
 *   2. A plan chooses the neighbours of the others (merge_plan.h).
 *   3. Slice by slice, their records are placed, the edges to them are written (back_edges.h), and their pages
 *      leave the chain. Rows without a plan are inserted as usual then.
 *
 * Every state on the way is one that an ordinary merge can leave, and can go on from.
 */
#pragma once

#include "hnsw/write/merge_pages.h"

namespace vecext::hnsw {

/* The caller holds kGraphLock, and sets the limits of `merge` afterwards. False if the backlog does not suit. */
bool merge_in_bulk(Merge &merge, bool gives_way);

} /* namespace vecext::hnsw */
