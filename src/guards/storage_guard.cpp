/*
 * storage_guard.cpp: see storage_guard.h.
 */
#include "guards/storage_guard.h"

extern "C" {
#include "access/table.h"
#include "catalog/namespace.h"
#include "catalog/objectaddress.h"
#include "catalog/pg_class.h"
#include "catalog/pg_extension.h"
#include "catalog/pg_namespace.h"
#include "commands/extension.h"
#include "utils/acl.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
}

namespace vecext::guards {

namespace {

/* The owners of the tables of shards, which are named like c12_s0. It needs no privilege on vecextd's catalog. */
List *owners_of_shards(Oid storage)
{
	List *owners = NIL;
	ScanKeyData key;
	ScanKeyInit(&key, Anum_pg_class_relnamespace, BTEqualStrategyNumber, F_OIDEQ, ObjectIdGetDatum(storage));
	Relation relations = table_open(RelationRelationId, AccessShareLock);
	SysScanDesc scan = systable_beginscan(relations, InvalidOid, false, nullptr, 1, &key);
	while (HeapTuple tuple = systable_getnext(scan)) {
		const auto *row = reinterpret_cast<Form_pg_class>(GETSTRUCT(tuple));
		const char *name = NameStr(row->relname);
		if (row->relkind == RELKIND_RELATION && name[0] == 'c' && name[1] >= '0' && name[1] <= '9')
			owners = list_append_unique_oid(owners, row->relowner);
	}
	systable_endscan(scan);
	table_close(relations, AccessShareLock);
	return owners;
}

Oid owner_of_object(Oid catalog, Oid id)
{
	Relation relation = table_open(catalog, AccessShareLock);
	HeapTuple tuple = get_catalog_object_by_oid(relation, get_object_attnum_oid(catalog), id);
	bool is_null = true;
	const Datum owner =
		tuple == nullptr ? 0 : heap_getattr(tuple, get_object_attnum_owner(catalog), relation->rd_att, &is_null);
	table_close(relation, AccessShareLock);
	return is_null ? InvalidOid : DatumGetObjectId(owner);
}

bool drops_name(const DropStmt *drop, const char *name)
{
	return list_member(drop->objects, makeString(pstrdup(name)));
}

/* Without CASCADE, PostgreSQL refuses by itself. A command that names the storage means to drop it. */
bool drops_extension(const DropStmt *drop, Oid extension, Oid schema)
{
	if (drop->behavior != DROP_CASCADE)
		return false;
	if (drop->removeType == OBJECT_EXTENSION)
		return drops_name(drop, get_extension_name(extension));
	return drop->removeType == OBJECT_SCHEMA && drops_name(drop, get_namespace_name(schema)) &&
		   !drops_name(drop, kStorageSchema);
}

bool drops_objects_of(const DropOwnedStmt *drop, const List *owners)
{
	for (int i = 0; i < list_length(drop->roles); i++)
		if (list_member_oid(owners, get_rolespec_oid(list_nth_node(RoleSpec, drop->roles, i), false)))
			return true;
	return false;
}

} /* namespace */

void refuse_loss_of_collections(Oid extension, Oid schema, const Node *command)
{
	const bool is_by_owner = IsA(command, DropOwnedStmt);
	if (!is_by_owner &&
		!(IsA(command, DropStmt) && drops_extension(reinterpret_cast<const DropStmt *>(command), extension, schema)))
		return;
	const Oid storage = get_namespace_oid(kStorageSchema, true);
	List *owners = OidIsValid(storage) ? owners_of_shards(storage) : NIL;
	if (owners == NIL)
		return;
	owners = lappend_oid(owners, owner_of_object(NamespaceRelationId, storage));
	owners = lappend_oid(owners, owner_of_object(NamespaceRelationId, schema));
	owners = lappend_oid(owners, owner_of_object(ExtensionRelationId, extension));
	if (!is_by_owner || drops_objects_of(reinterpret_cast<const DropOwnedStmt *>(command), owners))
		ereport(ERROR,
				(errcode(ERRCODE_DEPENDENT_OBJECTS_STILL_EXIST),
				 errmsg("this command would destroy the collections of vecextd"),
				 errdetail("Their tables in schema %s use extension \"%s\" in schema %s.", kStorageSchema,
						   get_extension_name(extension), get_namespace_name(schema)),
				 errhint("Drop only your own objects, or delete the collections first. To give them all up, stop "
						 "vecextd and run DROP SCHEMA %s CASCADE.",
						 kStorageSchema)));
}

} /* namespace vecext::guards */
