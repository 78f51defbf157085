/*
 * query_arena.h: memory for one search, which the backend keeps between statements.
 *
 * The arrays of a walk and of its rows are too large for a memory context to keep. malloc() would give them back to the
 * system after each statement and fault them in again, which costs a tenth of a search.
 */
#pragma once

#include "pg/arena.h"

namespace vecext::hnsw {

/* What it hands out is valid until `context` is reset or deleted. One search at a time gets the backend's
 * buffer. Other searches, and what the buffer has no room for, take memory from `context`. */
Arena query_arena(MemoryContext context);

} /* namespace vecext::hnsw */
