/*
 * as_owner.h: the one way to run with another role's rights.
 *
 * The expressions and the predicate of an index run as the table's owner and restricted, as in VACUUM. So a
 * superuser who inspects an index does not run its owner's code as a superuser. In turn, that code resolves no name
 * through a schema where others can write (owner_path.h), and none that the caller has prepared (session_traces.h).
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "utils/rel.h"
}

namespace vecext::pg {

struct OwnerScope;

/* Scopes nest, and end within their transaction. An error ends them too. */
OwnerScope *become_owner(Relation table, Relation index);

/* The same for a statement on the table, whose planning can run the owner's code too. Only pg_catalog is searched. If
 * the caller bypasses row-level security, it still does. */
OwnerScope *become_owner(Relation table);

/* Restores the user and all settings. Close the index first. */
void stop_being_owner(OwnerScope *scope);

/* Connects a background worker as the bootstrap superuser, with an empty search_path. The owner of the database
 * chooses neither that path nor the role. */
void connect_worker(Oid database);

} /* namespace vecext::pg */
