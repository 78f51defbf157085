/*
 * as_owner.cpp: see as_owner.h.
 */
#include "pg/as_owner.h"

extern "C" {
#include "catalog/pg_proc.h"
#include "miscadmin.h"
#include "postmaster/bgworker.h"
#include "utils/acl.h"
#include "utils/guc.h"
#include "utils/memutils.h"
#include "utils/syscache.h"
}

#include "pg/owner_path.h"
#include "pg/session_traces.h"

namespace vecext::pg {

struct OwnerScope {
	MemoryContext memory; /* which holds this scope */
	Oid user;
	int security_context, settings_level;
	Oid index_with_code;
	OwnerPath path;
	ErrorContextCallback advice;
};

namespace {

/* The owner of a function can change its body, so that role's code runs in any case. */
List *owners_of_code(Relation table, const IndexCode &code)
{
	List *owners = list_make1_oid(table->rd_rel->relowner);
	for (int i = 0; i < list_length(code.functions); i++) {
		const Datum function = ObjectIdGetDatum(list_nth_oid(code.functions, i));
		owners = list_append_unique_oid(owners, GetSysCacheOid1(PROCOID, Anum_pg_proc_proowner, function));
	}
	return owners;
}

void advise_on_missing_name(void *argument)
{
	const int code = geterrcode();
	if (code != ERRCODE_UNDEFINED_FUNCTION && code != ERRCODE_UNDEFINED_OBJECT && code != ERRCODE_UNDEFINED_TABLE)
		return;
	const OwnerPath &path = static_cast<const OwnerScope *>(argument)->path;
	if (path.left_out != nullptr)
		errdetail_internal("%s", path.left_out);
	errhint("The functions of the index run with the search_path \"%s\". Qualify the name, or use ALTER FUNCTION ... "
			"SET search_path.",
			path.setting);
}

OwnerScope *new_owner_scope()
{
	MemoryContext memory = AllocSetContextCreate(CurTransactionContext, "as owner", ALLOCSET_SMALL_SIZES);
	auto *scope = static_cast<OwnerScope *>(MemoryContextAllocZero(memory, sizeof(OwnerScope)));
	scope->memory = memory;
	scope->path = {kCatalogPath, nullptr};
	return scope;
}

void switch_to_owner(OwnerScope *scope, Relation table, int security_context)
{
	GetUserIdAndSecContext(&scope->user, &scope->security_context);
	SetUserIdAndSecContext(table->rd_rel->relowner,
						   scope->security_context | SECURITY_RESTRICTED_OPERATION | security_context);
	scope->settings_level = NewGUCNestLevel();
	set_config_option("search_path", scope->path.setting, PGC_USERSET, PGC_S_SESSION, GUC_ACTION_SAVE, true, 0, false);
}

} /* namespace */

OwnerScope *become_owner(Relation table)
{
	OwnerScope *scope = new_owner_scope();
	switch_to_owner(scope, table, has_bypassrls_privilege(GetUserId()) ? SECURITY_NOFORCE_RLS : 0);
	return scope;
}

OwnerScope *become_owner(Relation table, Relation index)
{
	OwnerScope *scope = new_owner_scope();
	MemoryContext caller = MemoryContextSwitchTo(scope->memory);
	const IndexCode code = user_code_of(index);
	const List *owners = owners_of_code(table, code);
	if (!code.is_empty())
		scope->path = path_for_owner(index, code, owners);
	switch_to_owner(scope, table, 0);
	if (!code.is_empty()) {
		shut_out_traces(index, owners);
		scope->index_with_code = RelationGetRelid(index);
		scope->advice = {error_context_stack, advise_on_missing_name, scope};
		error_context_stack = &scope->advice;
	}
	MemoryContextSwitchTo(caller);
	return scope;
}

void stop_being_owner(OwnerScope *scope)
{
	if (OidIsValid(scope->index_with_code)) {
		error_context_stack = scope->advice.previous;
		/* The caller's statements must match the index by their own path. */
		RelationCacheInvalidateEntry(scope->index_with_code);
	}
	AtEOXact_GUC(false, scope->settings_level);
	SetUserIdAndSecContext(scope->user, scope->security_context);
	MemoryContextDelete(scope->memory);
}

/* PGC_S_SESSION keeps the configured path as the value to reset to, where owner_path.cpp reads it. */
void connect_worker(Oid database)
{
	BackgroundWorkerInitializeConnectionByOid(database, InvalidOid, 0);
	SetConfigOption("role", "none", PGC_SUSET, PGC_S_SESSION);
	SetConfigOption("search_path", "", PGC_SUSET, PGC_S_SESSION);
}

} /* namespace vecext::pg */
