/*
 * dead_rows.h: marks rows that are dead to everyone, so that later searches skip them. A mark
 * is a hint: it is set under a share lock and without WAL.
 */
#pragma once

#include "hnsw/search/found_rows.h"

namespace vecext::hnsw {

/* Marks a row that the caller has found dead in `table`, unless its page changes meanwhile. */
void kill_row(const IndexReader &reader, const candidates::Table &table, const FoundRow &row);

} /* namespace vecext::hnsw */
