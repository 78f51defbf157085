/*
 * synonyms.h: reads the table that the option `synonyms` of an index names.
 */
#pragma once

#include "pg/compat.h"
#include "vecext/websearch.h"

extern "C" {
#include "utils/rel.h"
}

namespace vecext::inverted {

/* Gives the query the rows that fit it and that the current user sees. `name` is the option's value, and a name
 * without a schema lies in that of the index. */
void read_synonyms(Relation index, const char *name, bm25::WebQuery &query);

} /* namespace vecext::inverted */
