/*
 * index_references.h: keeps views and functions working through REINDEX CONCURRENTLY.
 *
 * PostgreSQL stores the 'name' of to_textquery('word', 'name') as an OID. REINDEX CONCURRENTLY replaces
 * the index by one with another OID. It moves the dependencies to the new index, but leaves the constants.
 * For the extension's indexes they are changed here, in the transaction that exchanges the two.
 *
 * A stored name would not do: it breaks when the index or its schema is renamed, and under the empty
 * search_path of a restore.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pages {

/* Once, at load. */
void define_index_references();

/* Call it for each new relation. REINDEX loads the library in time, when it opens the old index. */
void note_replacement(Oid id);

} /* namespace vecext::pages */
