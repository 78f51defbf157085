/*
 * session_traces.h: the names that another role has resolved or taken in this session.
 *
 * A safe search_path does not reach them. PostgreSQL keeps inlined SQL functions in its caches, and PL/pgSQL keeps
 * the types of variables. Every path also ends with the temporary schema. `owners` are as in schema_trust.h.
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "utils/rel.h"
}

namespace vecext::pg {

/* Call it under the owner's path, before the index's code runs. It drops the cached expressions, and raises an
 * error if a name would lead to an untrusted temporary type. Until the current memory context ends, a PL/pgSQL
 * function raises an error if an untrusted role has had it compiled with a type of its own. */
void shut_out_traces(Relation index, const List *owners);

} /* namespace vecext::pg */
