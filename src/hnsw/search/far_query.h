/*
 * far_query.h: queries that lie far from all rows, which no curve describes (hnsw/recall/README.md).
 */
#pragma once

#include <span>

#include "hnsw/search/index_search.h"

namespace vecext::hnsw {

/* Call it with the rows of a first walk. False unless the search aims at a recall. It reads a few nodes with their
 * values. */
bool is_far_query(IndexSearch *search, std::span<const FoundRow> rows);

/* Whether a far query needs so much more effort than the search has that a second walk repays it. */
bool far_query_needs_more(const IndexSearch &search);

/* Changes search->progress, for the next walk. */
void raise_effort_for_far_query(IndexSearch *search);

} /* namespace vecext::hnsw */
