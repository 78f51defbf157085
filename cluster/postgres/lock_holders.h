/*
 * lock_holders.h: waits for the transactions that use some tables, without asking for a lock.
 *
 * A statement that waits for an exclusive lock makes all later ones wait too, and a dump or a report can take hours.
 * Background processes do not count here, because they give way to such a statement.
 */
#pragma once

#include <string>
#include <vector>

#include "postgres/pool.h"

namespace vecext::postgres {

/* Both take names of tables with their schemas, and a LIKE pattern for an application_name. */

bool is_locked_by(Pool &pool, const std::vector<std::string> &tables, const std::string &application);

/* Waits until the present holders have ended, except those of that application. If that takes over a second, it logs
 * one of them. Pool::end_calls() makes it throw. */
void await_lock_holders(Pool &pool, const std::vector<std::string> &tables, const std::string &except_application);

} /* namespace vecext::postgres */
