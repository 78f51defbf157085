/*
 * frequencies.h: in how many rows of an inverted index the terms of a query occur.
 */
#pragma once

#include "inverted/pages/pages.h"

namespace vecext::inverted {

/* In an index of at most this many entries, only the rows that the snapshot sees are counted. In a
 * larger one all entries are, because a few dead ones hardly change the ratios. */
constexpr uint64 kMostEntriesCountedExactly = 2000;

/* Adds the rows that have query.keys[i] to frequencies[i]. Returns how many rows have any element.
 * It leaves garbage in the current memory context. */
uint64 add_frequencies(Relation heap, Relation index, Snapshot snapshot, postings::VectorView query,
					   uint64 *frequencies);

} /* namespace vecext::inverted */
