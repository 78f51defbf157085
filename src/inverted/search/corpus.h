/*
 * corpus.h: the rows behind an index that a user names, and who may count them.
 */
#pragma once

#include <string_view>

#include "inverted/search/frequencies.h"

namespace vecext::inverted {

enum class CorpusKind : uint8 { kSparse, kTexts };

/* As add_frequencies(), for an inverted index or for all partitions of one. The counts tell about
 * the rows. So the user needs SELECT on the columns that the index reads, and row-level security
 * must not apply to them. The locks stay until the transaction ends. */
void add_corpus_frequencies(Oid index, CorpusKind kind, Snapshot snapshot, TermCensus *counts);

/* As text_parameters(), after the same checks. */
std::string_view corpus_parameters(Oid index);

} /* namespace vecext::inverted */
