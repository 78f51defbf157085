/*
 * open_schema.h: notices when ordinary roles could make our sessions run their code as a superuser.
 *
 * Those sessions have the extension's schema in their search_path. A function or operator there wins over one of
 * PostgreSQL's if it fits the arguments better.
 */
#pragma once

#include "postgres/connection.h"

namespace vecext::postgres {

/* Logs a warning if the session is a superuser's, and another login can create objects in that schema. */
void warn_of_open_schema(Connection &connection);

} /* namespace vecext::postgres */
