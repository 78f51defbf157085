/*
 * far_query.h: queries that lie far from all rows, which no curve describes (hnsw/recall/README.md).
 */
#pragma once

#include <span>

#include "hnsw/search/index_search.h"

namespace vecext::hnsw {

/* Call it with the rows of a first walk. If the search aims at a recall, and its query is far from all rows, this
 * raises the effort in search->progress and returns true. The caller must then walk again. It reads a few nodes with
 * their values, unless the effort is high already. */
bool raise_effort_for_far_query(IndexSearch *search, std::span<const FoundRow> rows);

} /* namespace vecext::hnsw */
