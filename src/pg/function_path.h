/*
 * function_path.h: the search_path for an application's function that runs with the rights of vecextd's role.
 *
 * Such functions often name tables and operators without a schema, so the schemas that they expect must stay. But a
 * schema is left out while it has a look-alike (schema_trust.h). The current user, the function's owner and the owners
 * of the schemas are trusted.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::pg {

/* `wanted` is a value of search_path. The result is valid until the next call. It is cached until the catalog changes,
 * and each schema that is left out is logged. */
const char *path_for_function(const char *wanted, Oid function);

} /* namespace vecext::pg */
