/*
 * options.h: the options of servers, user mappings and tables, and the setting vecext.read_consistency.
 *
 * Results are allocated in the current memory context.
 */
#pragma once

#include <optional>

#include "pg/compat.h"

namespace vecext::foreign {

/* Of a peer's views, and of the foreign tables with the same names. */
inline constexpr char kViewSchema[] = "qdrant", kRemoteSchema[] = "qdrant_remote";

/* Of the tables in which vecextd stores points. */
inline constexpr char kShardSchema[] = "qdrant_storage";

/* The foreign server by which a node's database reaches that node. */
inline constexpr char kOwnServer[] = "vecextd";

/* How a user reaches a foreign server. Absent options are null. */
struct Endpoint {
	Oid server;
	const char *name;
	List *urls; /* of char *, without a slash at their ends; never empty */
	const char *socket, *key_header, *ca_file, *cert_file, *key_file;
	int timeout;           /* in seconds */
	Oid role = InvalidOid; /* that the session had set, for the audit log */
};

/* A user needs no mapping. InvalidOid stands for the current one. */
Endpoint endpoint_of(Oid server, Oid user);

/* Of kOwnServer. Raises an error if that is missing, or uses another wrapper. */
Oid own_server_oid();

/* Of kOwnServer. Unset if this database has none, or only a copy of another database's. */
std::optional<Endpoint> own_endpoint(Oid user);

struct RemoteTable {
	Endpoint endpoint;
	const char *collection;
};

RemoteTable remote_table(Oid table, Oid user);

inline bool has_own_server(const RemoteTable &table)
{
	return strcmp(table.endpoint.name, kOwnServer) == 0;
}

extern char *read_consistency; /* "" when unset */

/* Once, at load. */
void define_read_consistency();

} /* namespace vecext::foreign */
