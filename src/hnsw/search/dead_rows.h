/*
 * dead_rows.h: marks rows that are dead to everyone, so that later searches skip them. A mark
 * is a hint: it is set under a share lock and without WAL.
 */
#pragma once

#include "hnsw/search/found_rows.h"

namespace vecext::hnsw {

/* To be taken before a search reads anything. Invalid where no row may be marked. */
XLogRecPtr position_for_marks(Relation index);

/* Marks the row unless its page has changed since `begun`. */
void kill_row(const IndexReader &reader, const FoundRow &row, XLogRecPtr begun);

} /* namespace vecext::hnsw */
