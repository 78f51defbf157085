/*
 * owner_path.h: the search_path for the user's functions in an index, while they run as the table's owner.
 *
 * Such functions often name others without a schema. So the path has the schemas in which the owner's sessions
 * would find them, except those that pg/schema_trust.h doubts. A session of the owner keeps all of its own schemas,
 * because it gets no other role's rights.
 */
#pragma once

#include "pg/index_code.h"

namespace vecext::pg {

/* For code that needs no name outside pg_catalog. */
inline constexpr const char *kCatalogPath = "pg_catalog, pg_temp";

struct OwnerPath {
	const char *setting;
	const char *left_out; /* a sentence about each schema that is missing, or null */
};

/* Call it before the user changes. `owners` are as in schema_trust.h, and the table's owner is the first. */
OwnerPath path_for_owner(Relation index, const IndexCode &code, const List *owners);

} /* namespace vecext::pg */
