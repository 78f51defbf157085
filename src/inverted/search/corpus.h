/*
 * corpus.h: the rows behind an index that a user names, and who may count them.
 */
#pragma once

#include "inverted/pages/pages.h"

namespace vecext::inverted {

/* As add_frequencies(), for an inverted index or for all partitions of one. The counts tell about
 * the rows. So the user needs SELECT on the columns that the index reads, and row-level security
 * must not apply to them. The locks stay until the transaction ends. */
uint64 add_corpus_frequencies(Oid index, Snapshot snapshot, postings::VectorView query, uint64 *frequencies);

} /* namespace vecext::inverted */
