/*
 * text_indexes.h: reports text indexes of both kinds that another version of Snowball or ICU has built.
 * The SQL function text_index_versions() is here too.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::versions {

/* Warns of each such index of a table that is being planned, once a session. */
void warn_of_changed_libraries(const RelOptInfo *rel);

} /* namespace vecext::versions */
