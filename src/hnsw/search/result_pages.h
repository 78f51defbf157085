/*
 * result_pages.h: asks for the memory of a few nodes or values before they are read.
 *
 * Shared buffers mostly lie in pages of 4 KB, whose addresses take longer to look up than their bytes take
 * to come. So all pages are touched first, and the lookups overlap. Nothing is pinned or locked.
 */
#pragma once

#include <span>

#include "hnsw/search/found_rows.h"

namespace vecext::hnsw {

/* Their headers, and their values or codes. */
void prefetch_node_pages(IndexReader &reader, std::span<const uint32> nodes);

/* The values that the index stores apart for these rows. */
void prefetch_value_pages(IndexReader &reader, std::span<const FoundRow> rows);

} /* namespace vecext::hnsw */
