/*
 * graph_review.h: adds the edges that versions before 0.4.0 left out (README.md, Old graphs).
 *
 * VACUUM reviews such a graph once. In the metapage, PageOpaque::next holds the next block to review. Older versions
 * set it to InvalidBlockNumber and never read it. Each change is one that an insertion could make, so a review may
 * stop anywhere.
 */
#pragma once

#include "hnsw/pages/pages.h"

namespace vecext::hnsw {

/* In place of the next block: the graph needs no review. */
constexpr BlockNumber kReviewed = kMetaBlock;

/* Goes on with the review, for a bounded number of nodes. It takes kVacuumLock and kGraphLock for one slice at a time.
 * The graph must have no deleted nodes. */
void review_graph(Relation index, BufferAccessStrategy strategy);

} /* namespace vecext::hnsw */
