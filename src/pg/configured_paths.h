/*
 * configured_paths.h: the values of search_path that ALTER ROLE and ALTER DATABASE give new sessions of this database.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pg {

struct ConfiguredPath {
	const char *setting;
	Oid role; /* InvalidOid: all roles */
	int rank; /* of those that apply to a session, the highest wins */
};

/* ConfiguredPaths in no order, in the current memory context. */
List *configured_paths();

} /* namespace vecext::pg */
