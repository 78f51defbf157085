/*
 * insert_loaded.h: links a build's rows on the pages of the index, by their codes.
 *
 * A build works on two bytes for each element of a vector. Where the kernel cannot cache them,
 * each row waits for dozens of reads. An index without vectors is a small fraction of that size. So such a
 * build links only a sample with its threads, and inserts the other rows as a merge does.
 */
#pragma once

#include "hnsw/pages/pages.h"
#include "vecext/hnsw/build.h"

namespace vecext::hnsw {

/* Whether that is the faster way for the rows that `loaded` has, none of them linked yet. */
bool links_on_pages(Relation index, const IndexFormat &format, const GraphBuilder &loaded);

/* Inserts the rows of all nodes of `loaded` whose ids are no multiples of `step`. The index must be complete
 * and logged, and nobody else may use it. Progress counts on from `rows_done`. */
void insert_loaded(Relation index, GraphBuilder &loaded, uint32 step, uint64 rows_done);

} /* namespace vecext::hnsw */
