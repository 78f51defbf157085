/*
 * frequencies.h: in how many rows of an inverted index the terms of a query occur.
 */
#pragma once

#include "inverted/pages/pages.h"
#include "vecext/postings/text.h"

namespace vecext::inverted {

/* In an index of at most this many entries, only the rows that the snapshot sees are counted. In a
 * larger one all entries are, because a few dead ones hardly change the ratios. */
constexpr uint64 kMostEntriesCountedExactly = 2000;

struct TermCensus {
	postings::VectorView query;
	uint64_t *frequencies;       /* [i]: the entries that have query.keys[i] */
	postings::TextTotals totals; /* the entries that have any element; tokens only of texts */
};

/* Adds to the counts. It leaves garbage in the current memory context. */
void add_frequencies(Relation heap, Relation index, Snapshot snapshot, TermCensus *counts);

} /* namespace vecext::inverted */
