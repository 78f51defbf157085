/*
 * schema_trust.h: whether another role can decide what a name in a schema means.
 *
 * `owners` are the OIDs of the roles whose code runs anyway. A role is trusted if it can act as one of them.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pg {

bool is_trusted_role(Oid role, const List *owners);

struct SchemaDoubt {
	Oid schema;
	const char *reason; /* a clause, such as: role "x" can create objects in it */
};

/* Returns a SchemaDoubt for each of `schemas` in which an untrusted role can create objects, or has left some.
 * A table of such a role counts only if another of the schemas has its name too. */
List *doubts_about(const List *schemas, const List *owners);

/* The same only for the schemas in which an untrusted function, operator or type has the name of a trusted one. Such
 * a look-alike can take a call that was not meant for it. */
List *look_alikes_in(const List *schemas, const List *owners);

} /* namespace vecext::pg */
