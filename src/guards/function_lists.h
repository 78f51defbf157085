/*
 * function_lists.h: decides which functions DROP, GRANT, REVOKE and COMMENT mean.
 *
 * These commands can leave out the arguments if a name is unique. With pgvector, an application's own max_sim is.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::guards {

/* Changes the command before it runs. A name without arguments means the application's function, if it has one.
 * A grant on one of the extension's functions also covers that function's other forms (README.md). */
void complete_function_lists(Oid extension, Node *command);

} /* namespace vecext::guards */
