/*
 * visible_words.h: keeps the words of rows that a policy hides out of a user's query.
 */
#pragma once

#include "inverted/search/frequencies.h"
#include "vecext/postings/words.h"

namespace vecext::inverted {

/* Adds the most frequent of the words that occur in a row which the current user sees. It asks the table for each
 * one, so it stops after 256, or when it has enough for a query. An inflection adds its stem. The user needs SELECT on
 * the indexed columns. */
void add_visible_words(const CorpusPart &part, const postings::WordFilter &filter, postings::WordSet &words,
					   postings::WordSet *visible);

} /* namespace vecext::inverted */
