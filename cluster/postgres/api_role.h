/*
 * api_role.h: the sessions that read and write attached tables.
 *
 * They log in as qdrant_api. SET ROLE would not do, because a function of the table's owner could undo it.
 */
#pragma once

#include "postgres/pool.h"

namespace vecext::postgres {

/* On the embedded server. The role has no password, so only the private socket lets it in. */
void create_api_role(const std::string &conninfo);

/* A pool like that of `main`, which connects when it is first used. `api_url` may be empty. */
std::shared_ptr<Pool> make_api_pool(PoolSettings main, const std::string &api_url);

} /* namespace vecext::postgres */
