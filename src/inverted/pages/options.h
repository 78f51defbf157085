/*
 * options.h: what the catalog says about an index: its storage parameter and its operator class.
 */
#pragma once

#include "inverted/pages/pages.h"

namespace vecext::inverted {

constexpr int kDistanceStrategy = 1;
/* This support function takes a postings::Similarity by pointer and sets it. */
constexpr int kSimilarityProc = 1;

/* Called once, from _PG_init. */
void define_inverted_options();
bytea *inverted_parse_options(Datum reloptions, bool validate);

/* The backlog at which a merge is due. With 0, each insertion merges its own row. */
uint64 option_pending_limit(Relation index);

/* Reads no page. */
postings::Similarity opclass_similarity(Relation index);

} /* namespace vecext::inverted */
