/*
 * open_schema.cpp: see open_schema.h.
 */
#include "postgres/open_schema.h"

#include <spdlog/spdlog.h>

namespace vecext::postgres {

namespace {

constexpr char kCreatorInSchema[] = R"(
SELECT rolname, extnamespace::regnamespace FROM pg_extension, pg_roles r
WHERE extname IN ('vecext', 'vector') AND current_setting('is_superuser')::boolean AND rolcanlogin AND NOT rolsuper
	AND has_schema_privilege(r.oid, extnamespace, 'CREATE')
ORDER BY rolname LIMIT 1)";

} /* namespace */

void warn_of_open_schema(Connection &connection)
{
	if (const Result found = connection.command(kCreatorInSchema); found.rows() > 0)
		spdlog::warn("role {} can create objects in schema {}, which vecextd searches as a superuser. "
					 "Give it a schema of its own, and revoke that privilege",
					 found.text(0, 0), found.text(0, 1));
}

} /* namespace vecext::postgres */
