/*
 * frequencies.h: in how many rows of an inverted index the terms of a query occur.
 */
#pragma once

#include "inverted/pages/pages.h"
#include "vecext/postings/text.h"

namespace vecext::inverted {

/* Up to this many entries in all partitions, each is tested against the snapshot. Beyond, those that VACUUM has not
 * removed are counted, and samples correct that (live_share.h). */
constexpr uint64 kMostEntriesCountedExactly = 2000;

struct CorpusPart {
	Relation heap, index;
};

struct TermCensus {
	postings::VectorView query;
	uint64_t *frequencies;       /* [i]: the entries that have query.keys[i] */
	postings::TextTotals totals; /* the entries that have any element; tokens only of texts */
};

/* Adds to the counts. It leaves garbage in the current memory context. */
void add_frequencies(std::span<const CorpusPart> parts, Snapshot snapshot, TermCensus *counts);

} /* namespace vecext::inverted */
