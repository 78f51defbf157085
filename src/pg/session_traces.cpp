/*
 * session_traces.cpp: see session_traces.h.
 */
#include <span>

#include "pg/session_traces.h"

extern "C" {
#include "access/genam.h"
#include "access/table.h"
#include "catalog/namespace.h"
#include "catalog/pg_type.h"
#include "miscadmin.h"
#include "plpgsql.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/catcache.h"
#include "utils/inval.h"
#include "utils/memutils.h"
#include "utils/syscache.h"
}

#include "pg/schema_trust.h"

namespace vecext::pg {

namespace {

/* The roles whose code this session has run: its users, and the owners of the indexes that it has inspected. */
List *roles_of_session = NIL;

void note_roles_of_session(const List *owners)
{
	MemoryContext caller = MemoryContextSwitchTo(TopMemoryContext);
	roles_of_session = list_concat_unique_oid(list_append_unique_oid(roles_of_session, GetSessionUserId()), owners);
	MemoryContextSwitchTo(caller);
}

bool has_namesake(const FormData_pg_type &type)
{
	CatCList *types = SearchSysCacheList1(TYPENAMENSP, NameGetDatum(&type.typname));
	bool is_found = false;
	for (int i = 0; i < types->n_members; i++)
		is_found |=
			!isAnyTempNamespace(reinterpret_cast<Form_pg_type>(GETSTRUCT(&types->members[i]->tuple))->typnamespace);
	ReleaseSysCacheList(types);
	return is_found;
}

/* A temporary type or table is found if the schema of the real one is not in the path. */
void refuse_temporary_namesakes(Relation index, const List *owners)
{
	Oid schema = InvalidOid, toast_schema = InvalidOid;
	GetTempNamespaceState(&schema, &toast_schema);
	if (!OidIsValid(schema))
		return;
	Relation catalog = table_open(TypeRelationId, AccessShareLock);
	SysScanDesc rows = systable_beginscan(catalog, InvalidOid, false, nullptr, 0, nullptr);
	while (HeapTuple row = systable_getnext(rows)) {
		const auto &type = *reinterpret_cast<Form_pg_type>(GETSTRUCT(row));
		if (type.typnamespace == schema && !OidIsValid(type.typelem) && !is_trusted_role(type.typowner, owners) &&
			TypeIsVisible(type.oid) && has_namesake(type))
			ereport(ERROR, errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
					errmsg("the functions of index \"%s\" could take the temporary \"%s\" for another of that name",
						   RelationGetRelationName(index), NameStr(type.typname)),
					errhint("Drop that temporary type or table, or use a new session."));
	}
	systable_endscan(rows);
	table_close(catalog, AccessShareLock);
}

/* PL/pgSQL has no way to compile a function again, but it shows each function to a plugin before it runs. */
struct VariableWatch {
	PLpgSQL_plugin plugin; /* first */
	PLpgSQL_plugin *former;
	const List *owners;
	MemoryContextCallback at_end;
};

PLpgSQL_plugin *&plugin_in_use()
{
	return *reinterpret_cast<PLpgSQL_plugin **>(find_rendezvous_variable("PLpgSQL_plugin"));
}

Oid type_of_variable(const PLpgSQL_datum *variable)
{
	if (variable->dtype == PLPGSQL_DTYPE_VAR)
		return reinterpret_cast<const PLpgSQL_var *>(variable)->datatype->typoid;
	if (variable->dtype == PLPGSQL_DTYPE_REC)
		return reinterpret_cast<const PLpgSQL_rec *>(variable)->rectypeid;
	return InvalidOid;
}

bool is_planted_type(Oid type, const List *owners)
{
	const Oid creator = GetSysCacheOid1(TYPEOID, Anum_pg_type_typowner, ObjectIdGetDatum(type));
	if (!OidIsValid(creator) || is_trusted_role(creator, owners))
		return false;
	for (int i = 0; i < list_length(roles_of_session); i++)
		if (const Oid role = list_nth_oid(roles_of_session, i);
			can_act_as(role, creator) && !is_trusted_role(role, owners))
			return true;
	return false;
}

void refuse_planted_types(PLpgSQL_execstate * /* state */, PLpgSQL_function *function)
{
	const List *owners = reinterpret_cast<const VariableWatch *>(plugin_in_use())->owners;
	for (const PLpgSQL_datum *variable : std::span(function->datums, function->ndatums))
		if (const Oid type = type_of_variable(variable); OidIsValid(type) && is_planted_type(type, owners))
			ereport(ERROR, errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
					errmsg("this session has compiled function %s with another role's type %s", function->fn_signature,
						   format_type_be_qualified(type)),
					errhint("Use a new session."));
}

void watch_variables(const List *owners)
{
	auto *watch = static_cast<VariableWatch *>(palloc0(sizeof(VariableWatch)));
	watch->plugin.func_setup = refuse_planted_types;
	watch->former = plugin_in_use();
	watch->owners = owners;
	watch->at_end.func = [](void *ended) { plugin_in_use() = static_cast<VariableWatch *>(ended)->former; };
	watch->at_end.arg = watch;
	MemoryContextRegisterResetCallback(CurrentMemoryContext, &watch->at_end);
	plugin_in_use() = &watch->plugin;
}

} /* namespace */

void shut_out_traces(Relation index, const List *owners)
{
	refuse_temporary_namesakes(index, owners);
	/* This drops the constraints of domains. An open index keeps its expressions through it. */
	InvalidateSystemCaches();
	index->rd_indexprs = NIL;
	index->rd_indpred = NIL;
	note_roles_of_session(owners);
	watch_variables(owners);
}

} /* namespace vecext::pg */
