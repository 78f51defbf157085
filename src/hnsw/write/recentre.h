/*
 * recentre.h: gives a graph a new centre when its rows have left the old one.
 *
 * A RaBitQ code errs in proportion to its vector's distance from the centre. The centre comes from the first rows,
 * which may have been test rows, or embeddings of another model. So a compact index with its vectors at hand samples
 * its nodes after merges, VACUUM and ANALYZE. If their mean is far away, it learns a new centre and model, and encodes all
 * records again, page by page. Edges stay as they are.
 *
 * Invariants:
 *   1. One change of the metapage publishes the centre, the model and the start of the pass.
 *   2. Each record names the model of its code (code_tag() in pages.h). A reader with another model encodes the record
 *      for itself (PageGraph::use_model()). So the pass can stop anywhere, and no scan or standby waits for it.
 */
#pragma once

#include <span>

#include "hnsw/pages/pages.h"

extern "C" {
#include "datatype/timestamp.h"
}

namespace vecext::hnsw {

/* `centre` if it fits this sample of rows, and else their middle. For cosine, the rows are directions. It reorders them. */
const float *fitting_centre(std::span<float> rows, std::span<const float> centre);

/* Whether a pass is unfinished, or a sample says that one should begin. It takes no heavyweight lock, and reads a few
 * hundred pages. */
bool needs_new_centre(Relation index);

/* Begins a pass or goes on with it. The caller holds kGraphLock. True if it has stopped at `until`. */
bool recentre_locked(Relation index, TimestampTz until);

/* Both of these to the end, for VACUUM and hnsw_merge(). It takes the lock if there is work. */
void recentre_if_needed(Relation index);

} /* namespace vecext::hnsw */
