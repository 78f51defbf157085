/*
 * opclass_guard.h: refuses operator classes that an index would misread.
 *
 * Support function 1 tells an index the type of its values and their distance. So a user's class must
 * agree with the extension's class that has the same function, its *model*. All functions here raise
 * an error otherwise.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pages {

/* Checks support function 1 before it is called, and returns it. `method` is "hnsw" or "inverted". Cheap. */
Oid checked_traits_function(Oid function, const char *method);

/* Checks the type, the operators and the functions of an index's class, before a build. */
void require_sound_opclass(Relation index, const char *method);

/* For amadjustmembers: checks what is added to a family, which may have indexes already. */
void require_sound_members(Oid family, Oid opclass, List *operators, List *functions);

} /* namespace vecext::pages */
