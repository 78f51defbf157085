/*
 * open_schema.h: deals with ordinary roles that can create objects in the extension's schema.
 *
 * Those sessions have the extension's schema in their search_path. A function or operator there wins over one of
 * PostgreSQL's if it fits the arguments better. The extension refuses such overloads, but the role can still make our
 * statements fail.
 */
#pragma once

#include "postgres/connection.h"

namespace vecext::postgres {

/* Libraries before 0.4.0 lack this setting. */
inline constexpr char kRefuseOverloads[] = "vecext.refuse_untrusted_overloads";

/* Logs a warning if the session is a superuser's, and another login can create objects in that schema. */
void warn_of_open_schema(Connection &connection);

} /* namespace vecext::postgres */
