/*
 * aliases.cpp: see aliases.h.
 */
#include "foreign/aliases.h"

#include "foreign/client.h"
#include "foreign/transaction.h"

namespace vecext::foreign {

namespace {

struct ServerAliases {
	Oid server;
	List *aliases, *collections; /* of char *, in the same order */
	ServerAliases *next;
};

ServerAliases *known_aliases; /* in TopTransactionContext */

const ServerAliases &aliases_of(const Endpoint &endpoint)
{
	for (const ServerAliases *known = known_aliases; known; known = known->next)
		if (known->server == endpoint.server)
			return *known;
	follow_transaction();
	const JsonbValue *pairs = member_of(result_of(send_request(endpoint, {"GET", "/aliases"})), "aliases");
	MemoryContext before = MemoryContextSwitchTo(TopTransactionContext);
	auto *added = static_cast<ServerAliases *>(palloc(sizeof(ServerAliases)));
	*added = {endpoint.server, texts_in(pairs, "alias_name"), texts_in(pairs, "collection_name"), known_aliases};
	MemoryContextSwitchTo(before);
	return *(known_aliases = added);
}

} /* namespace */

const char *resolved_name(const RemoteTable &table)
{
	const ServerAliases &known = aliases_of(table.endpoint);
	for (int i = 0; i < list_length(known.aliases); i++)
		if (strcmp(static_cast<const char *>(list_nth(known.aliases, i)), table.collection) == 0)
			return static_cast<const char *>(list_nth(known.collections, i));
	return table.collection;
}

bool is_same_collection(const RemoteTable &a, const RemoteTable &b)
{
	return a.endpoint.server == b.endpoint.server &&
		   (strcmp(a.collection, b.collection) == 0 || strcmp(resolved_name(a), collection_behind(b)) == 0);
}

void forget_aliases()
{
	known_aliases = nullptr;
}

} /* namespace vecext::foreign */
