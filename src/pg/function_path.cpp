/*
 * function_path.cpp: see function_path.h.
 */
#include <initializer_list>
#include <utility>

#include "pg/function_path.h"

extern "C" {
#include "catalog/namespace.h"
#include "catalog/pg_namespace.h"
#include "catalog/pg_proc.h"
#include "miscadmin.h"
#include "utils/builtins.h"
#include "utils/inval.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/syscache.h"
#include "utils/varlena.h"
}

#include "pg/schema_trust.h"

namespace vecext::pg {

namespace {

struct KnownPath {
	Oid user, owner;
	const char *wanted, *setting;
};

/* A trigger runs for each row, and finding its path scans three catalogs. */
struct KnownPaths {
	MemoryContext memory;
	List *paths; /* of KnownPaths */
	bool is_stale;
};
KnownPaths known_paths = {};

void forget_stale_paths()
{
	if (known_paths.memory == nullptr) {
		known_paths.memory = AllocSetContextCreate(TopMemoryContext, "paths of functions", ALLOCSET_SMALL_SIZES);
		for (const SysCacheIdentifier cache :
			 {PROCOID, OPEROID, TYPEOID, NAMESPACEOID, AUTHOID, AUTHMEMROLEMEM, DATABASEOID})
			CacheRegisterSyscacheCallback(
				cache, [](auto...) { known_paths.is_stale = true; }, 0);
	}
	AcceptInvalidationMessages();
	if (std::exchange(known_paths.is_stale, false)) {
		known_paths.paths = NIL;
		MemoryContextReset(known_paths.memory);
	}
}

const char *without_look_alikes(const char *wanted, Oid owner)
{
	List *names = NIL, *schemas = NIL, *owners = list_make2_oid(GetUserId(), owner);
	if (!SplitIdentifierString(pstrdup(wanted), ',', &names))
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE), errmsg("invalid search_path \"%s\"", wanted)));
	for (int i = 0; i < list_length(names); i++)
		if (const Oid schema = get_namespace_oid(static_cast<const char *>(list_nth(names, i)), true);
			OidIsValid(schema)) {
			schemas = lappend_oid(schemas, schema);
			owners = lappend_oid(owners,
								 GetSysCacheOid1(NAMESPACEOID, Anum_pg_namespace_nspowner, ObjectIdGetDatum(schema)));
		}
	const List *doubts = look_alikes_in(schemas, owners);
	if (doubts == NIL)
		return wanted;
	for (int i = 0; i < list_length(doubts); i++) {
		const auto *doubt = static_cast<const SchemaDoubt *>(list_nth(doubts, i));
		schemas = list_delete_oid(schemas, doubt->schema);
		ereport(LOG, (errmsg("the functions of role \"%s\" do not search schema \"%s\" in this session, because %s",
							 GetUserNameFromId(owner, false), get_namespace_name(doubt->schema), doubt->reason),
					  errhidestmt(true)));
	}
	StringInfo setting = makeStringInfo();
	for (int i = 0; i < list_length(schemas); i++)
		appendStringInfo(setting, "%s, ", quote_identifier(get_namespace_name(list_nth_oid(schemas, i))));
	appendStringInfoString(setting, "pg_temp");
	return setting->data;
}

} /* namespace */

const char *path_for_function(const char *wanted, Oid function)
{
	forget_stale_paths();
	const Oid owner = GetSysCacheOid1(PROCOID, Anum_pg_proc_proowner, ObjectIdGetDatum(function));
	for (int i = 0; i < list_length(known_paths.paths); i++)
		if (const auto *known = static_cast<const KnownPath *>(list_nth(known_paths.paths, i));
			known->user == GetUserId() && known->owner == owner && strcmp(known->wanted, wanted) == 0)
			return known->setting;
	const char *setting = without_look_alikes(wanted, owner);
	MemoryContext caller = MemoryContextSwitchTo(known_paths.memory);
	auto *known = static_cast<KnownPath *>(palloc(sizeof(KnownPath)));
	*known = {GetUserId(), owner, pstrdup(wanted), pstrdup(setting)};
	known_paths.paths = lappend(known_paths.paths, known);
	MemoryContextSwitchTo(caller);
	return known->setting;
}

} /* namespace vecext::pg */
