/*
 * api_role.h: the sessions that read and write users' tables.
 *
 * They log in as a role of their own. SET ROLE would not do, because a function of the table's owner could undo it.
 */
#pragma once

#include "postgres/pool.h"

namespace vecext::postgres {

struct TableRole {
	const char *name, *attributes; /* as CREATE ROLE takes them */
	const char *users, *setting;   /* for errors: what needs the role, and the setting with its connection string */
};

inline constexpr TableRole kApiRole = {"qdrant_api", "LOGIN", "attached tables", "postgres.api_url"};
inline constexpr TableRole kEmbedderRole = {"qdrant_embedder", "LOGIN BYPASSRLS", "embedded columns",
											"postgres.embedder_url"};

/* On the embedded server. The roles have no passwords, so only the private socket lets them in. */
void create_table_roles(const std::string &conninfo);

/* A pool like that of `main`, which connects when it is first used. `url` may be empty. Its sessions get `settings`. */
std::shared_ptr<Pool> make_role_pool(PoolSettings main, const TableRole &role, const std::string &url,
									 Connection::Settings settings = {});

} /* namespace vecext::postgres */
