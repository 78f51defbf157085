/*
 * namesakes.h: the extension's objects, and others with the same names.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::guards {

bool is_member(Oid extension, Oid catalog, Oid object);

/* Whether pgvector has a function, type or operator of this name. Its applications expect that name to be taken. */
bool is_pgvector_name(const char *name);

/* The OIDs of the functions or operators with this name, in all schemas. */
List *functions_named(const char *name);
List *operators_named(const char *name);
List *types_named(const char *name);

} /* namespace vecext::guards */
