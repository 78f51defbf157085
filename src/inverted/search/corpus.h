/*
 * corpus.h: the rows behind an index that a user names, and who may count them.
 */
#pragma once

#include <string_view>

#include "inverted/search/frequencies.h"
#include "vecext/websearch.h"

namespace vecext::inverted {

enum class CorpusKind : uint8 { kSparse, kTexts };

/* As add_frequencies(), for an inverted index with its partitions or child tables. The counts tell about
 * the rows. So the user needs SELECT on the columns that the index reads, and row-level security
 * must not apply to them, unless the index shares its statistics. The locks
 * stay until the transaction ends. It raises an error if the rows are in shards (pg/remote_rows.h). */
void add_corpus_frequencies(Oid index, CorpusKind kind, Snapshot snapshot, TermCensus *counts);

struct CorpusDescription {
	std::string_view parameters;
	bm25::FieldWeights weights;
	bool has_synonyms, hides_rows; /* the latter from the current user */
	bool is_sharded;
};

/* The rest checks the same privileges. */
CorpusDescription describe_corpus(Oid index);

/* As read_synonyms(), from the table that the index names. */
void add_corpus_synonyms(Oid index, bm25::WebQuery &query);

/* As postings::find_words(), with pending rows. It gives a notice about an index without a vocabulary.
 * Under row-level security, it adds only words of rows that the user sees. It refuses shards too. */
void find_corpus_words(Oid index, const postings::WordFilter &filter, postings::WordSet *found);

} /* namespace vecext::inverted */
