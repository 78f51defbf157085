/*
 * sources.h: all that a running search may know of an inverted index: its sources of rows, and what they cost.
 */
#pragma once

#include <optional>

#include "candidates/index_costs.h"
#include "inverted/pages/options.h"
#include "inverted/search/matching_rows.h"
#include "inverted/search/postings_source.h"
#include "inverted/search/retry.h"
#include "inverted/search/shortlist_search.h"

namespace vecext::inverted {

bool is_inverted(Relation index);

/* The estimated share of the index's entries that pass the keys of a scan. Empty if the index is of another method, or
 * cannot tell. */
std::optional<double> share_of_scan(IndexScanDesc scan);

/* Each is for a search of `k` rows. The first pass over postings is to find `passed` rows. */
candidates::IndexCosts postings_costs(const CandidateStream &stream, double k, double passed);

/* The query is detoasted. `entries` are the rows of the index. */
candidates::IndexCosts shortlist_costs(ValueKind kind, NullableDatum query, bool by_examples, double entries, double k,
									   const candidates::Table &table);

} /* namespace vecext::inverted */
