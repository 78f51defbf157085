/*
 * owner_path.cpp: see owner_path.h.
 */
#include "pg/owner_path.h"

extern "C" {
#include "catalog/namespace.h"
#include "catalog/pg_namespace_d.h"
#include "catalog/pg_opfamily.h"
#include "miscadmin.h"
#include "utils/builtins.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"
#include "utils/varlena.h"
}

#include "pg/configured_paths.h"
#include "pg/schema_trust.h"

namespace vecext::pg {

namespace {

/* What ALTER ROLE and ALTER DATABASE give a new session of the role, in PostgreSQL's order of precedence. */
const char *login_path_of(Oid role)
{
	const char *best = "\"$user\", public";
	int best_rank = -1;
	const List *paths = configured_paths();
	for (int i = 0; i < list_length(paths); i++) {
		const auto *path = static_cast<const ConfiguredPath *>(list_nth(paths, i));
		if ((!OidIsValid(path->role) || path->role == role) && path->rank > best_rank) {
			best = path->setting;
			best_rank = path->rank;
		}
	}
	return best;
}

/* A temporary schema belongs to the superuser in the catalog, but its session can create objects in it. */
List *with_schema(List *schemas, Oid schema)
{
	return OidIsValid(schema) && !isAnyTempNamespace(schema) ? list_append_unique_oid(schemas, schema) : schemas;
}

List *with_path(List *schemas, const char *path, Oid user)
{
	List *names = NIL;
	if (!SplitIdentifierString(pstrdup(path), ',', &names))
		return schemas;
	for (int i = 0; i < list_length(names); i++) {
		const char *name = static_cast<const char *>(list_nth(names, i));
		schemas = with_schema(
			schemas, get_namespace_oid(strcmp(name, "$user") == 0 ? GetUserNameFromId(user, false) : name, true));
	}
	return schemas;
}

Oid schema_of_operators(Relation index)
{
	return GetSysCacheOid1(OPFAMILYOID, Anum_pg_opfamily_opfnamespace, ObjectIdGetDatum(index->rd_opfamily[0]));
}

/* An untrusted caller's schemas come last, so that it cannot choose between two functions of the owner. */
List *likely_schemas(Relation index, const IndexCode &code, const List *owners)
{
	const Oid owner = linitial_oid(owners);
	List *schemas = list_make1_oid(PG_CATALOG_NAMESPACE);
	if (is_trusted_role(GetOuterUserId(), owners))
		schemas = with_path(schemas, namespace_search_path, owner);
	schemas = with_path(schemas, login_path_of(owner), owner);
	for (int i = 0; i < list_length(code.functions); i++)
		schemas = with_schema(schemas, get_func_namespace(list_nth_oid(code.functions, i)));
	schemas = with_schema(with_schema(schemas, RelationGetNamespace(index)), schema_of_operators(index));
	schemas = with_path(schemas, namespace_search_path, owner);
	return with_path(schemas, GetConfigOptionResetString("search_path"), owner);
}

/* Empty unless the owner calls. In a SECURITY DEFINER function, the path may be that of the function's caller. */
List *schemas_of_own_session(Oid owner)
{
	if (GetUserId() != owner || GetOuterUserId() != owner)
		return NIL;
	List *schemas = with_path(NIL, namespace_search_path, owner);
	return list_member_oid(schemas, PG_CATALOG_NAMESPACE) ? schemas : lcons_oid(PG_CATALOG_NAMESPACE, schemas);
}

} /* namespace */

OwnerPath path_for_owner(Relation index, const IndexCode &code, const List *owners)
{
	if (kBuildsRestrictPath)
		return {kCatalogPath, nullptr};
	const List *own = schemas_of_own_session(linitial_oid(owners));
	List *schemas = likely_schemas(index, code, owners);
	const List *doubts = doubts_about(schemas, owners);
	StringInfo left_out = makeStringInfo(), setting = makeStringInfo();
	for (int i = 0; i < list_length(doubts); i++) {
		const auto *doubt = static_cast<const SchemaDoubt *>(list_nth(doubts, i));
		if (doubt->schema == PG_CATALOG_NAMESPACE || list_member_oid(own, doubt->schema))
			continue;
		schemas = list_delete_oid(schemas, doubt->schema);
		appendStringInfo(left_out, "%sSchema \"%s\" is not searched, because %s.", left_out->len > 0 ? " " : "",
						 get_namespace_name(doubt->schema), doubt->reason);
	}
	schemas = list_union_oid(own, schemas);
	for (int i = 0; i < list_length(schemas); i++)
		if (const char *name = get_namespace_name(list_nth_oid(schemas, i)); name && strcmp(name, "$user") != 0)
			appendStringInfo(setting, "%s, ", quote_identifier(name));
	/* Without its name, the temporary schema would come first. */
	appendStringInfoString(setting, "pg_temp");
	return {setting->data, left_out->len > 0 ? left_out->data : nullptr};
}

} /* namespace vecext::pg */
