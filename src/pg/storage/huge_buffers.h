/*
 * huge_buffers.h: turns the shared buffers that are in use into transparent huge pages.
 *
 * A search reads a few bytes of many buffers. With pages of 4 kB, most of that time goes into looking up addresses.
 * PostgreSQL's own huge pages must be reserved by the administrator, so most servers have none.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pg {

/* In the postmaster, after it has made shared memory and before any buffer is used. It does nothing with
 * huge_pages = off, or if PostgreSQL got huge pages itself. */
void prepare_huge_buffers();

/* Converts a few more buffers, and takes no memory beyond theirs. True if it should be called again soon. One process
 * calls it. */
bool convert_used_buffers();

} /* namespace vecext::pg */
