/*
 * schema_trust.cpp: see schema_trust.h.
 */
#include <span>

#include "pg/schema_trust.h"

extern "C" {
#include "access/genam.h"
#include "access/table.h"
#include "catalog/objectaddress.h"
#include "catalog/pg_auth_members.h"
#include "catalog/pg_authid.h"
#include "catalog/pg_database.h"
#include "catalog/pg_namespace.h"
#include "catalog/pg_operator.h"
#include "catalog/pg_proc.h"
#include "catalog/pg_type.h"
#include "miscadmin.h"
#include "storage/procarray.h"
#include "utils/acl.h"
#include "utils/catcache.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"
#include "utils/syscache.h"
}

namespace vecext::pg {

namespace {

template <class Form> const Form &form_in(HeapTuple row)
{
	return *reinterpret_cast<const Form *>(GETSTRUCT(row));
}

HeapTuple copied_row(SysCacheIdentifier cache, Oid id)
{
	HeapTuple row = SearchSysCacheCopy1(cache, ObjectIdGetDatum(id));
	if (!HeapTupleIsValid(row))
		elog(ERROR, "cache lookup failed for object %u", id);
	return row;
}

List *direct_members(Oid role)
{
	if (role == ROLE_PG_DATABASE_OWNER)
		return list_make1_oid(form_in<FormData_pg_database>(copied_row(DATABASEOID, MyDatabaseId)).datdba);
	List *members = NIL;
	CatCList *grants = SearchSysCacheList1(AUTHMEMROLEMEM, ObjectIdGetDatum(role));
	for (int i = 0; i < grants->n_members; i++)
		members = lappend_oid(members, form_in<FormData_pg_auth_members>(&grants->members[i]->tuple).member);
	ReleaseSysCacheList(grants);
	return members;
}

/* An untrusted role that can use the privileges of `role`, or InvalidOid. A group acts only through its members. */
Oid stranger_behind(Oid role, const List *owners)
{
	List *roles = list_make1_oid(role);
	for (int i = 0; i < list_length(roles); i++) {
		const Oid next = list_nth_oid(roles, i);
		if (is_trusted_role(next, owners))
			continue;
		if (form_in<FormData_pg_authid>(copied_row(AUTHOID, next)).rolcanlogin || CountUserBackends(next) > 0)
			return next;
		roles = list_concat_unique_oid(roles, direct_members(next));
	}
	return InvalidOid;
}

/* The owner can always grant itself the privilege. */
List *roles_that_may_create(Oid schema)
{
	HeapTuple row = copied_row(NAMESPACEOID, schema);
	List *roles = list_make1_oid(form_in<FormData_pg_namespace>(row).nspowner);
	bool is_null = false;
	const Datum stored = SysCacheGetAttr(NAMESPACEOID, row, Anum_pg_namespace_nspacl, &is_null);
	if (is_null)
		return roles;
	const Acl *grants = DatumGetAclP(stored);
	for (const AclItem &grant : std::span(ACL_DAT(grants), ACL_NUM(grants)))
		if ((ACLITEM_GET_PRIVS(grant) & ACL_CREATE) != 0)
			roles = lappend_oid(roles, grant.ai_grantee);
	return roles;
}

class SchemaReview {
public:
	SchemaReview(const List *schemas, const List *owners) : schemas_(schemas), owners_(owners) {}

	/* Privileges come first. Once they are found safe, no other role can add an object behind the scans. */
	List *doubts()
	{
		for (int i = 0; i < list_length(schemas_); i++)
			review_privileges(list_nth_oid(schemas_, i));
		scan<FormData_pg_proc>(ProcedureRelationId, [this](const auto &function) {
			if (is_strange(function.pronamespace, function.proowner))
				doubt_object(function.pronamespace, function.proowner, {ProcedureRelationId, function.oid, 0});
		});
		scan<FormData_pg_operator>(OperatorRelationId, [this](const auto &op) {
			if (is_strange(op.oprnamespace, op.oprowner))
				doubt_object(op.oprnamespace, op.oprowner, {OperatorRelationId, op.oid, 0});
		});
		scan<FormData_pg_type>(TypeRelationId, [this](const auto &type) {
			if (is_strange(type.typnamespace, type.typowner) && can_pass_for_another(type))
				doubt_object(type.typnamespace, type.typowner, {TypeRelationId, type.oid, 0});
		});
		return doubts_;
	}

	/* name(value) can be a cast, so functions and types can pass for each other. The row types of tables cannot. */
	List *look_alikes()
	{
		const auto is_called = [this](const NameData &name) {
			return has_trusted(PROCNAMEARGSNSP, name, Anum_pg_proc_proowner) ||
				   has_trusted(TYPENAMENSP, name, Anum_pg_type_typowner);
		};
		scan<FormData_pg_proc>(ProcedureRelationId, [&](const auto &function) {
			if (is_strange(function.pronamespace, function.proowner) && is_called(function.proname))
				doubt_object(function.pronamespace, function.proowner, {ProcedureRelationId, function.oid, 0});
		});
		scan<FormData_pg_operator>(OperatorRelationId, [&](const auto &op) {
			if (is_strange(op.oprnamespace, op.oprowner) &&
				has_trusted(OPERNAMENSP, op.oprname, Anum_pg_operator_oprowner))
				doubt_object(op.oprnamespace, op.oprowner, {OperatorRelationId, op.oid, 0});
		});
		scan<FormData_pg_type>(TypeRelationId, [&](const auto &type) {
			if (is_strange(type.typnamespace, type.typowner) && !OidIsValid(type.typrelid) &&
				!OidIsValid(type.typelem) && is_called(type.typname))
				doubt_object(type.typnamespace, type.typowner, {TypeRelationId, type.oid, 0});
		});
		return doubts_;
	}

private:
	bool has_trusted(SysCacheIdentifier cache, const NameData &name, AttrNumber owner_column) const
	{
		CatCList *namesakes = SearchSysCacheList1(cache, NameGetDatum(&name));
		bool is_found = false, is_null = false;
		for (int i = 0; i < namesakes->n_members && !is_found; i++)
			is_found = is_trusted_role(
				DatumGetObjectId(SysCacheGetAttr(cache, &namesakes->members[i]->tuple, owner_column, &is_null)),
				owners_);
		ReleaseSysCacheList(namesakes);
		return is_found;
	}

	template <class Form, class Visit> static void scan(Oid catalog, Visit visit)
	{
		Relation table = table_open(catalog, AccessShareLock);
		SysScanDesc rows = systable_beginscan(table, InvalidOid, false, nullptr, 0, nullptr);
		while (HeapTuple row = systable_getnext(rows))
			visit(form_in<Form>(row));
		systable_endscan(rows);
		table_close(table, AccessShareLock);
	}

	void review_privileges(Oid schema)
	{
		const List *roles = roles_that_may_create(schema);
		if (list_member_oid(roles, ACL_ID_PUBLIC))
			return doubt(schema, "every role can create objects in it");
		for (int i = 0; i < list_length(roles); i++)
			if (const Oid stranger = stranger_behind(list_nth_oid(roles, i), owners_); OidIsValid(stranger))
				return doubt(schema,
							 psprintf("role \"%s\" can create objects in it", GetUserNameFromId(stranger, false)));
	}

	bool is_strange(Oid schema, Oid owner) const
	{
		return list_member_oid(schemas_, schema) && !list_member_oid(doubted_, schema) &&
			   !is_trusted_role(owner, owners_);
	}

	/* The owner of a type can rename it at any time. Renaming a table takes the privilege to create objects. */
	bool can_pass_for_another(const FormData_pg_type &type) const
	{
		if (OidIsValid(type.typelem))
			return false; /* an array type, which follows its element */
		if (!OidIsValid(type.typrelid) || get_rel_relkind(type.typrelid) == RELKIND_COMPOSITE_TYPE)
			return true;
		for (int i = 0; i < list_length(schemas_); i++)
			if (const Oid other = list_nth_oid(schemas_, i);
				other != type.typnamespace &&
				SearchSysCacheExists2(TYPENAMENSP, NameGetDatum(&type.typname), ObjectIdGetDatum(other)))
				return true;
		return false;
	}

	void doubt_object(Oid schema, Oid owner, const ObjectAddress &object)
	{
		const char *description = getObjectDescription(&object, true);
		doubt(schema, psprintf("role \"%s\" owns %s", GetUserNameFromId(owner, false),
							   description != nullptr ? description : "an object in it"));
	}

	void doubt(Oid schema, const char *reason)
	{
		auto *entry = static_cast<SchemaDoubt *>(palloc(sizeof(SchemaDoubt)));
		*entry = {schema, reason};
		doubts_ = lappend(doubts_, entry);
		doubted_ = lappend_oid(doubted_, schema);
	}

	const List *schemas_, *owners_;
	List *doubts_ = NIL, *doubted_ = NIL;
};

} /* namespace */

bool is_trusted_role(Oid role, const List *owners)
{
	for (int i = 0; i < list_length(owners); i++)
		if (can_act_as(role, list_nth_oid(owners, i)))
			return true;
	return false;
}

List *doubts_about(const List *schemas, const List *owners)
{
	return SchemaReview(schemas, owners).doubts();
}

List *look_alikes_in(const List *schemas, const List *owners)
{
	return SchemaReview(schemas, owners).look_alikes();
}

} /* namespace vecext::pg */
