/*
 * aliases.cpp: see aliases.h.
 */
#include <array>
#include <new>

#include "vecext/bounded_name.h"

#include "foreign/values.h"

#include "foreign/aliases.h"

extern "C" {
#include "catalog/namespace.h"
#include "utils/lsyscache.h"
#include "utils/timestamp.h"
}

#include "foreign/client.h"
#include "foreign/deployments.h"
#include "foreign/pending_writes.h"
#include "foreign/transaction.h"

namespace vecext::foreign {

namespace {

struct ResolvedName {
	Oid server;
	const char *name;
	const char *collection; /* null if the key may not see its name */
	uint64 identity;
	ResolvedName *next;
	bool is_read = false, is_compared = false;
};

/* The identity of a name whose reads have followed its alias. No collection has it. */
constexpr uint64 kMoved = 0;

ResolvedName *resolved_names; /* in TopTransactionContext */

/* Names that were no aliases a moment ago. Reads of these save the request. */
struct PlainName {
	Oid server;
	uint64 identity;
	TimestampTz until;
};

constexpr int kPlainNameMilliseconds = 10'000;
std::array<PlainName, 31> plain_names;

PlainName &plain_name_for(uint64 identity)
{
	return plain_names[identity % plain_names.size()];
}

ResolvedName *find_resolved(const RemoteTable &table)
{
	ResolvedName *known = resolved_names;
	while (known && (known->server != table.endpoint.server || strcmp(known->name, table.collection) != 0))
		known = known->next;
	return known;
}

/* Only a collection has one, and no alias. */
Oid view_named(const char *name)
{
	const Oid schema = name ? get_namespace_oid(kViewSchema, true) : InvalidOid;
	const Oid oid = OidIsValid(schema) ? get_relname_relid(bounded_sql_name(name).data(), schema) : InvalidOid;
	return get_rel_relkind(oid) == RELKIND_VIEW ? oid : InvalidOid;
}

ResolvedName as_itself(const RemoteTable &table)
{
	return {table.endpoint.server, table.collection, table.collection, rows::identity_of(table.collection), nullptr};
}

ResolvedName *keep(ResolvedName found)
{
	follow_transaction();
	found.name = MemoryContextStrdup(TopTransactionContext, found.name);
	found.collection = found.collection ? MemoryContextStrdup(TopTransactionContext, found.collection) : nullptr;
	found.next = resolved_names;
	resolved_names = new (MemoryContextAlloc(TopTransactionContext, sizeof(ResolvedName))) ResolvedName(found);
	return resolved_names;
}

/* An unknown or forbidden name stands for itself, because its reads and writes will fail too. The transaction may yet
 * create it, so that is not kept. */
ResolvedName *resolve(const RemoteTable &table)
{
	if (ResolvedName *known = find_resolved(table))
		return known;
	ResolvedName found = as_itself(table);
	if (has_own_server(table) && OidIsValid(view_named(table.collection)))
		return keep(found);
	const JsonbValue *description = description_of(table);
	if (!description)
		return new (palloc(sizeof(ResolvedName))) ResolvedName(found);
	if (const char *identity = text_member_of(description, "identity")) {
		found.identity = strtou64(identity, nullptr, 10);
		found.collection = text_member_of(description, "collection");
	}
	if (found.identity == rows::identity_of(table.collection))
		plain_name_for(found.identity) = {found.server, found.identity,
										  TimestampTzPlusMilliseconds(GetCurrentTimestamp(), kPlainNameMilliseconds)};
	return keep(found);
}

ResolvedName *resolve_to_read(const RemoteTable &table)
{
	const ResolvedName itself = as_itself(table);
	const PlainName &plain = plain_name_for(itself.identity);
	const bool was_plain =
		plain.server == itself.server && plain.identity == itself.identity && GetCurrentTimestamp() < plain.until;
	ResolvedName *name = was_plain && !find_resolved(table) ? keep(itself) : resolve(table);
	name->is_read = true;
	return name;
}

uint64 identity_to_compare(const RemoteTable &table)
{
	ResolvedName *name = resolve(table);
	name->is_compared = true;
	return name->identity;
}

/* An alias exists to be moved while clients search, so a transaction that only reads follows it. */
bool may_follow(const ResolvedName &name)
{
	return !name.is_compared && all_write_targets().empty();
}

char *path_of(const RemoteTable &table, const ResolvedName *expected)
{
	return psprintf("/collections/%s/rows?timeout=%d%s", percent_encoded(table.collection, "-_"),
					table.endpoint.timeout, expected ? psprintf("&identity=" UINT64_FORMAT, expected->identity) : "");
}

} /* namespace */

const JsonbValue *description_of(const RemoteTable &table, const char *parameters)
{
	const Reply reply =
		try_request(table.endpoint, {"GET", psprintf("%s&points=false%s", rows_path(table), parameters)});
	if (reply.sqlstate == ERRCODE_UNDEFINED_OBJECT || reply.sqlstate == ERRCODE_INSUFFICIENT_PRIVILEGE)
		return nullptr;
	if (reply.sqlstate != 0)
		raise_failure(reply);
	return result_of(reply.body);
}

bool is_same_collection(const RemoteTable &a, const RemoteTable &b)
{
	if (a.endpoint.server == b.endpoint.server && strcmp(a.collection, b.collection) == 0)
		return true;
	const uint64 identity = identity_to_compare(a);
	return identity == identity_to_compare(b) && identity != kMoved && is_same_deployment(a, b, identity);
}

const char *collection_name_of(const RemoteTable &table)
{
	return resolve(table)->collection;
}

Oid view_named_as(const RemoteTable &table)
{
	return OidIsValid(get_namespace_oid(kViewSchema, true)) ? view_named(collection_name_of(table)) : InvalidOid;
}

uint64 hold_to_collection(const RemoteTable &table)
{
	return identity_to_compare(table);
}

char *rows_path(const RemoteTable &table)
{
	const ResolvedName *known = find_resolved(table);
	return path_of(table, known && (known->is_read || known->is_compared) ? known : nullptr);
}

char *rows_path_to_read(const RemoteTable &table)
{
	const ResolvedName *name = resolve_to_read(table);
	return path_of(table, name->identity == kMoved && may_follow(*name) ? nullptr : name);
}

bool follow_moved_alias(const RemoteTable &table)
{
	ResolvedName *name = find_resolved(table);
	if (!name || !may_follow(*name))
		return false;
	plain_name_for(name->identity) = {};
	name->identity = kMoved;
	return true;
}

void forget_aliases(bool is_abort)
{
	resolved_names = nullptr;
	if (is_abort) /* a plain name may have become an alias, and a retry must notice that */
		plain_names = {};
}

} /* namespace vecext::foreign */
