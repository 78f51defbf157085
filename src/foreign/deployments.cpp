/*
 * deployments.cpp: see deployments.h.
 */
#include <algorithm>
#include <new>

#include "foreign/remote_read.h"

#include "foreign/deployments.h"

#include "foreign/aliases.h"
#include "foreign/client.h"
#include "foreign/shard_snapshots.h"
#include "foreign/transaction.h"

namespace vecext::foreign {

namespace {

struct ServerVerdict {
	std::pair<Oid, Oid> servers; /* ascending */
	uint64 identity;
	bool is_same;
	ServerVerdict *next;
};

ServerVerdict *server_verdicts; /* in TopTransactionContext */

bool have_common_leader(std::span<const uint64> a, std::span<const uint64> b)
{
	return std::ranges::find_first_of(a, b) != a.end();
}

/* A failover between the first two requests can change all leaders, so `a` is asked again after `b`. */
bool reach_one_deployment(const RemoteTable &a, const RemoteTable &b)
{
	const uint64 deployment = deployment_of(a);
	if (deployment == 0 || deployment != deployment_of(b))
		return false;
	const std::span<const uint64> of_a = leaders_of(a), of_b = leaders_of(b);
	return have_common_leader(of_a, of_b) || have_common_leader(leaders_of(a), of_b);
}

} /* namespace */

uint64 deployment_of(const RemoteTable &table)
{
	const JsonbValue *description = description_of(table);
	const char *number = text_member_of(description, "deployment");
	return number ? strtou64(number, nullptr, 10) : 0;
}

bool is_same_deployment(const RemoteTable &a, const RemoteTable &b, uint64 identity)
{
	if (a.endpoint.server == b.endpoint.server)
		return true;
	const std::pair<Oid, Oid> servers = std::minmax(a.endpoint.server, b.endpoint.server);
	for (const ServerVerdict *known = server_verdicts; known; known = known->next)
		if (known->servers == servers && known->identity == identity)
			return known->is_same;
	const bool is_same = reach_one_deployment(a, b);
	follow_transaction();
	server_verdicts = new (MemoryContextAlloc(TopTransactionContext, sizeof(ServerVerdict)))
		ServerVerdict{servers, identity, is_same, server_verdicts};
	return is_same;
}

void forget_deployments()
{
	server_verdicts = nullptr;
}

} /* namespace vecext::foreign */
