/*
 * spare_shared_memory.h: a little of PostgreSQL's main shared memory, for a library that was not preloaded.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pg {

/* Finds the structure of that name, or makes it of zero bytes. Null if there is no room. It raises no error. */
void *spare_shared_memory(const char *name, Size bytes);

} /* namespace vecext::pg */
