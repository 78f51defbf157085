/*
 * overloads.cpp: see overloads.h.
 */
#include "pg/overloads.h"

extern "C" {
#include "access/htup_details.h"
#include "access/transam.h"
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

/* The role that installed the extension may no longer be a superuser. Only a superuser can create a base type. */
bool has_extensions_owner(const OwnedName &object)
{
	HeapTuple tuple = SearchSysCache2(TYPENAMENSP, CStringGetDatum("point_id"), ObjectIdGetDatum(object.schema));
	if (!HeapTupleIsValid(tuple))
		return false;
	const auto *type = reinterpret_cast<Form_pg_type>(GETSTRUCT(tuple));
	const bool is_owner = type->typtype == TYPTYPE_BASE && type->typowner == object.owner;
	ReleaseSysCache(tuple);
	return is_owner;
}

bool is_trusted(const OwnedName &object)
{
	return has_privs_of_role(object.owner, GetUserId()) || has_extensions_owner(object);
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
	if (is_trusted(object) ||
		!has_trusted_namesake(catalog == TypeRelationId ? ProcedureRelationId : catalog, object.name))
		return;
	const ObjectAddress address = {catalog, id, 0};
	ereport(ERROR,
			(errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
			 errmsg("%s %s of role \"%s\" is an untrusted overload", getObjectTypeDescription(&address, false),
					getObjectIdentity(&address, false), GetUserNameFromId(object.owner, false)),
			 errhint("Move it to another schema, or make \"%s\" its owner.", GetUserNameFromId(GetUserId(), false))));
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

void refuse_overloads(Query *query)
{
	if (refuses_overloads)
		check_names(
			reinterpret_cast<Node *>(query->utilityStmt != nullptr ? UtilityContainsQuery(query->utilityStmt) : query),
			nullptr);
}

PlannedStmt *refuse_overloads_in_index(PlannedStmt *statement, const char *text)
{
	if (!refuses_overloads || !IsA(statement->utilityStmt, IndexStmt) || XactReadOnly)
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
