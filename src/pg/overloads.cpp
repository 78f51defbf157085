/*
 * overloads.cpp: see overloads.h.
 */
#include "pg/overloads.h"

extern "C" {
#include "access/htup_details.h"
#include "access/transam.h"
#include "access/xact.h"
#include "catalog/namespace.h"
#include "catalog/objectaddress.h"
#include "catalog/pg_operator.h"
#include "catalog/pg_proc.h"
#include "catalog/pg_type.h"
#include "commands/tablecmds.h"
#include "miscadmin.h"
#include "nodes/nodeFuncs.h"
#include "parser/parse_utilcmd.h"
#include "tcop/utility.h"
#include "utils/acl.h"
#include "utils/catcache.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"
}

#include "pg/settings.h"

namespace vecext::pg {

namespace {

bool refuses_overloads = false;
int running_triggers = 0;

bool is_checking()
{
	return refuses_overloads && running_triggers == 0;
}

bool is_trigger_function(Oid function)
{
	const Oid result = get_func_rettype(function);
	return result == TRIGGEROID || result == EVENT_TRIGGEROID;
}

struct OwnedName {
	NameData name;
	Oid schema, owner;
};

OwnedName owned_name(Oid catalog, HeapTuple tuple)
{
	if (catalog == ProcedureRelationId) {
		const auto *row = reinterpret_cast<Form_pg_proc>(GETSTRUCT(tuple));
		return {row->proname, row->pronamespace, row->proowner};
	}
	if (catalog == OperatorRelationId) {
		const auto *row = reinterpret_cast<Form_pg_operator>(GETSTRUCT(tuple));
		return {row->oprname, row->oprnamespace, row->oprowner};
	}
	const auto *row = reinterpret_cast<Form_pg_type>(GETSTRUCT(tuple));
	return {row->typname, row->typnamespace, row->typowner};
}

/* InvalidOid if the extension is not in this schema. Only a superuser can create a base type. */
Oid owner_of_extension_in(Oid schema)
{
	HeapTuple tuple = SearchSysCache2(TYPENAMENSP, CStringGetDatum("point_id"), ObjectIdGetDatum(schema));
	if (!HeapTupleIsValid(tuple))
		return InvalidOid;
	const auto *type = reinterpret_cast<Form_pg_type>(GETSTRUCT(tuple));
	const Oid owner = type->typtype == TYPTYPE_BASE ? type->typowner : InvalidOid;
	ReleaseSysCache(tuple);
	return owner;
}

/* The role that installed the extension may no longer be a superuser. */
bool is_trusted(const OwnedName &object)
{
	return has_privs_of_role(object.owner, GetUserId()) || object.owner == owner_of_extension_in(object.schema);
}

bool has_trusted_namesake(Oid catalog, const NameData &name)
{
	CatCList *list = SearchSysCacheList1(catalog == OperatorRelationId ? OPERNAMENSP : PROCNAMEARGSNSP,
										 CStringGetDatum(NameStr(name)));
	bool found = false;
	for (int i = 0; i < list->n_members && !found; i++)
		found = is_trusted(owned_name(catalog, &list->members[i]->tuple));
	ReleaseSysCacheList(list);
	return found;
}

void refuse_if_overload(Oid catalog, Oid id)
{
	if (id < FirstNormalObjectId)
		return;
	HeapTuple tuple = SearchSysCache1(get_object_catcache_oid(catalog), ObjectIdGetDatum(id));
	if (!HeapTupleIsValid(tuple))
		elog(ERROR, "cache lookup failed for object %u of catalog %u", id, catalog);
	const OwnedName object = owned_name(catalog, tuple);
	ReleaseSysCache(tuple);
	if (is_trusted(object) || !OidIsValid(owner_of_extension_in(object.schema)) ||
		!has_trusted_namesake(catalog == TypeRelationId ? ProcedureRelationId : catalog, object.name))
		return;
	const ObjectAddress address = {catalog, id, 0};
	ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
					errmsg("%s %s of role \"%s\" is an untrusted overload", getObjectTypeDescription(&address, false),
						   getObjectIdentity(&address, false), GetUserNameFromId(object.owner, false)),
					errhint("Move it to another schema, or drop it.")));
}

bool check_called_function(Oid function, void * /*context*/)
{
	refuse_if_overload(ProcedureRelationId, function);
	return false;
}

bool check_names(Node *node, void *context)
{
	if (node == nullptr)
		return false;
	ListCell *cell = nullptr;
	switch (nodeTag(node)) {
	case T_Query:
		return walk_query(castNode(Query, node), check_names, context, 0);
	case T_OpExpr:
	case T_DistinctExpr:
	case T_NullIfExpr:
		refuse_if_overload(OperatorRelationId, reinterpret_cast<OpExpr *>(node)->opno);
		break;
	case T_ScalarArrayOpExpr:
		refuse_if_overload(OperatorRelationId, castNode(ScalarArrayOpExpr, node)->opno);
		break;
	case T_RowCompareExpr:
		foreach (cell, castNode(RowCompareExpr, node)->opnos)
			refuse_if_overload(OperatorRelationId, lfirst_oid(cell));
		break;
	case T_Const:
	case T_Param:
	case T_CoerceViaIO:
	case T_CoerceToDomain:
		if (const Oid type = exprType(node); type >= FirstNormalObjectId && !OidIsValid(get_typ_typrelid(type)))
			refuse_if_overload(TypeRelationId, type);
		break;
	default:
		check_functions_in_node(node, check_called_function, context);
	}
	return walk_expression(node, check_names, context);
}

} /* namespace */

void define_overload_check()
{
	define_setting(DefineCustomBoolVariable, "vecext.refuse_untrusted_overloads",
				   "Refuses statements that call another role's overload of a trusted function or operator.", nullptr,
				   &refuses_overloads, false, PGC_USERSET, 0, nullptr, nullptr, nullptr);
}

bool must_note_calls(Oid function)
{
	return refuses_overloads && is_trigger_function(function);
}

/* It must not read the catalog after an error. Within a trigger, all noted calls count, so starts and ends pair up. */
void note_call(FmgrHookEventType event, Oid function)
{
	if (event == FHET_START)
		running_triggers += running_triggers > 0 || must_note_calls(function) ? 1 : 0;
	else if (running_triggers > 0)
		running_triggers--;
}

void refuse_overloads(Query *query)
{
	if (is_checking())
		check_names(
			reinterpret_cast<Node *>(query->utilityStmt != nullptr ? UtilityContainsQuery(query->utilityStmt) : query),
			nullptr);
}

PlannedStmt *refuse_overloads_in_index(PlannedStmt *statement, const char *text)
{
	if (!is_checking() || !IsA(statement->utilityStmt, IndexStmt) || XactReadOnly)
		return statement;
	auto *resolved = static_cast<PlannedStmt *>(copyObjectImpl(statement));
	IndexStmt *index = castNode(IndexStmt, resolved->utilityStmt);
	/* CREATE TABLE ... LIKE brings indexes that are resolved already. */
	if (index->transformed)
		return statement;
	const Oid table =
		RangeVarGetRelidExtended(index->relation, index->concurrent ? ShareUpdateExclusiveLock : ShareLock, 0,
								 RangeVarCallbackOwnsRelation, nullptr);
	index = transformIndexStmt(table, index, text);
	bool has_expression = index->whereClause != nullptr;
	check_names(index->whereClause, nullptr);
	ListCell *cell = nullptr;
	foreach (cell, index->indexParams) {
		Node *expression = lfirst_node(IndexElem, cell)->expr;
		has_expression |= expression != nullptr;
		check_names(expression, nullptr);
	}
	resolved->utilityStmt = reinterpret_cast<Node *>(index);
	return has_expression ? resolved : statement;
}

} /* namespace vecext::pg */
