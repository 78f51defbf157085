/*
 * name_clashes.cpp: see name_clashes.h.
 */
#include <algorithm>
#include <initializer_list>

#include "guards/name_clashes.h"

extern "C" {
#include "access/table.h"
#include "access/transam.h"
#include "catalog/dependency.h"
#include "catalog/namespace.h"
#include "catalog/objectaddress.h"
#include "catalog/pg_depend.h"
#include "catalog/pg_extension.h"
#include "catalog/pg_operator.h"
#include "catalog/pg_proc.h"
#include "catalog/pg_type.h"
#include "executor/spi.h"
#include "miscadmin.h"
#include "parser/parse_func.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"
#include "utils/varlena.h"
}

#include "guards/namesakes.h"
#include "pg/configured_paths.h"
#include "pg/settings.h"

namespace vecext::guards {

namespace {

bool allows_name_clashes = false;

/* What PostgreSQL looks at when it resolves the name of a function, operator or type. A type has no parameters. */
struct Resolvable {
	ObjectAddress address;
	NameData name;
	Oid schema;
	int required, declared;
	Oid variadic; /* the type of the last declared parameter's elements, if it can repeat */
	Oid parameters[FUNC_MAX_ARGS];

	[[nodiscard]] int most() const { return OidIsValid(variadic) ? FUNC_MAX_ARGS : declared; }
	[[nodiscard]] Oid parameter(int i) const
	{
		return OidIsValid(variadic) && i >= declared - 1 ? variadic : parameters[i];
	}
};

bool is_resolved_by_name(Oid catalog)
{
	return catalog == ProcedureRelationId || catalog == OperatorRelationId || catalog == TypeRelationId;
}

Resolvable read_resolvable(Oid catalog, Oid id)
{
	HeapTuple tuple = SearchSysCache1(get_object_catcache_oid(catalog), ObjectIdGetDatum(id));
	if (!HeapTupleIsValid(tuple))
		elog(ERROR, "cache lookup failed for object %u of catalog %u", id, catalog);
	Resolvable object = {};
	object.address = {.classId = catalog, .objectId = id, .objectSubId = 0};
	if (catalog == ProcedureRelationId) {
		const auto *row = reinterpret_cast<Form_pg_proc>(GETSTRUCT(tuple));
		object.name = row->proname;
		object.schema = row->pronamespace;
		object.declared = row->pronargs;
		object.required = row->pronargs - row->pronargdefaults;
		object.variadic = row->provariadic;
		std::copy_n(row->proargtypes.values, row->pronargs, object.parameters);
	} else if (catalog == OperatorRelationId) {
		const auto *row = reinterpret_cast<Form_pg_operator>(GETSTRUCT(tuple));
		object.name = row->oprname;
		object.schema = row->oprnamespace;
		if (OidIsValid(row->oprleft))
			object.parameters[object.declared++] = row->oprleft;
		object.parameters[object.declared++] = row->oprright;
		object.required = object.declared;
	} else {
		const auto *row = reinterpret_cast<Form_pg_type>(GETSTRUCT(tuple));
		object.name = row->typname;
		object.schema = row->typnamespace;
	}
	ReleaseSysCache(tuple);
	return object;
}

/* ConfiguredPaths: those of all logins, the session's own, and the one that it began with. A dump is restored with an
 * empty path, and a migration may run as another role than the application. */
List *searched_paths()
{
	List *paths = pg::configured_paths();
	for (const char *setting : {pstrdup(namespace_search_path), pstrdup(GetConfigOptionResetString("search_path"))}) {
		auto *path = static_cast<pg::ConfiguredPath *>(palloc0(sizeof(pg::ConfiguredPath)));
		path->setting = setting;
		paths = lappend(paths, path);
	}
	return paths;
}

/* -1 if the path lacks the schema. In a path for all roles, "$user" stands for the schema of any role. */
int place_in_path(const pg::ConfiguredPath &path, Oid schema)
{
	const char *wanted = get_namespace_name(schema);
	List *names = NIL;
	if (wanted == nullptr || !SplitIdentifierString(pstrdup(path.setting), ',', &names))
		return -1;
	const Oid role = get_role_oid(wanted, true);
	const bool is_of_user = OidIsValid(role) && (!OidIsValid(path.role) || path.role == role);
	for (int i = 0; i < list_length(names); i++)
		if (const auto *name = static_cast<const char *>(list_nth(names, i));
			strcmp(name, "$user") == 0 ? is_of_user : strcmp(name, wanted) == 0)
			return i;
	return -1;
}

Oid type_named(const char *name, Oid schema)
{
	return GetSysCacheOid2(TYPENAMENSP, Anum_pg_type_oid, CStringGetDatum(name), ObjectIdGetDatum(schema));
}

/* An application that was written for pgvector has no values of the extension's other types. */
bool is_type_of_application(Oid type)
{
	const Oid element = OidIsValid(get_element_type(type)) ? get_element_type(type) : type;
	return get_typtype(type) != TYPTYPE_PSEUDO &&
		   (element < FirstNormalObjectId || is_pgvector_name(NameStr(read_resolvable(TypeRelationId, element).name)));
}

FuncCandidateList new_candidate(const Resolvable &object, int count, FuncCandidateList next)
{
	auto *candidate = static_cast<FuncCandidateList>(palloc0(sizeof(_FuncCandidateList) + (count * sizeof(Oid))));
	candidate->next = next;
	candidate->oid = object.address.objectId;
	candidate->nargs = count;
	for (int i = 0; i < count; i++)
		candidate->args[i] = object.parameter(i);
	return candidate;
}

/* Whether both accept arguments of these types, and PostgreSQL's parser then chooses ours. */
bool takes_call(const Resolvable &ours, const Resolvable &theirs, int count, Oid *arguments)
{
	FuncCandidateList accepting = nullptr;
	if (func_match_argtypes(count, arguments, new_candidate(ours, count, new_candidate(theirs, count, nullptr)),
							&accepting) < 2)
		return false;
	const _FuncCandidateList *chosen = func_select_candidate(count, arguments, accepting);
	return chosen != nullptr && chosen->oid == ours.address.objectId;
}

/* A literal fits both functions and favours neither by its type. So calls with one typed argument at most show
 * each advantage that ours can have. */
bool takes_some_call(const Resolvable &ours, const Resolvable &theirs, int count)
{
	const Oid vector = type_named("vector", ours.schema);
	Oid arguments[FUNC_MAX_ARGS];
	std::fill_n(arguments, count, UNKNOWNOID);
	if (takes_call(ours, theirs, count, arguments))
		return true;
	for (int i = 0; i < count; i++) {
		for (const Oid type :
			 std::initializer_list<Oid>{ours.parameter(i), theirs.parameter(i), vector, INT2OID, INT4OID, INT8OID,
										NUMERICOID, FLOAT4OID, TEXTOID, VARCHAROID}) {
			arguments[i] = type;
			if (OidIsValid(type) && is_type_of_application(type) && takes_call(ours, theirs, count, arguments))
				return true;
		}
		arguments[i] = UNKNOWNOID;
	}
	return false;
}

bool has_same_parameters(const Resolvable &ours, const Resolvable &theirs, int count)
{
	for (int i = 0; i < count; i++)
		if (ours.parameter(i) != theirs.parameter(i))
			return false;
	return true;
}

bool takes_uses_on(const pg::ConfiguredPath &path, const Resolvable &ours, const Resolvable &theirs)
{
	const int our_place = place_in_path(path, ours.schema), their_place = place_in_path(path, theirs.schema);
	if (ours.schema != theirs.schema && (our_place < 0 || their_place < 0))
		return false;
	/* An operator's literal takes the type of the other operand, so it does not reach the extension's types. */
	if (ours.address.classId == OperatorRelationId &&
		!std::all_of(ours.parameters, ours.parameters + ours.declared, is_type_of_application))
		return false;
	for (int count = std::max(ours.required, theirs.required); count <= std::min(ours.most(), theirs.most()); count++)
		if (has_same_parameters(ours, theirs, count) ? our_place <= their_place : takes_some_call(ours, theirs, count))
			return true;
	return false;
}

bool takes_uses(const Resolvable &ours, const Resolvable &theirs, const List *paths)
{
	for (int i = 0; i < list_length(paths); i++)
		if (takes_uses_on(*static_cast<const pg::ConfiguredPath *>(list_nth(paths, i)), ours, theirs))
			return true;
	return false;
}

/* An array type follows its element. */
List *namesakes_of(const Resolvable &object)
{
	if (object.address.classId == ProcedureRelationId)
		return functions_named(NameStr(object.name));
	if (object.address.classId == OperatorRelationId)
		return operators_named(NameStr(object.name));
	return OidIsValid(get_element_type(object.address.objectId)) ? NIL : types_named(NameStr(object.name));
}

const char *describe_resolvable(const Resolvable &object)
{
	return psprintf("%s %s", getObjectTypeDescription(&object.address, false),
					getObjectIdentity(&object.address, false));
}

/* `object` can be the extension's or the application's. */
void report_clashes(int level, Oid extension, Oid catalog, Oid id, const List *paths)
{
	const Resolvable object = read_resolvable(catalog, id);
	if (is_pgvector_name(NameStr(object.name)))
		return;
	const List *namesakes = namesakes_of(object);
	if (list_length(namesakes) < 2)
		return;
	const bool is_ours = is_member(extension, catalog, id);
	for (int i = 0; i < list_length(namesakes); i++) {
		const Oid other_id = list_nth_oid(namesakes, i);
		if (other_id < FirstNormalObjectId || is_member(extension, catalog, other_id) == is_ours)
			continue;
		const Resolvable other = read_resolvable(catalog, other_id);
		const Resolvable &ours = is_ours ? object : other, &theirs = is_ours ? other : object;
		if (takes_uses(ours, theirs, paths))
			ereport(level,
					(errcode(ERRCODE_DUPLICATE_OBJECT),
					 errmsg("%s clashes with vecext's %s", describe_resolvable(theirs), describe_resolvable(ours)),
					 errdetail("SQL that means yours could get vecext's instead."),
					 errhint("Give yours another name, or a schema outside the search path. If your SQL always names "
							 "its schema and exact types, you can set vecext.allow_name_clashes to on.")));
	}
}

/* A superuser's CREATE OR REPLACE keeps the function in the extension, so a dump would lose the new body. */
void refuse_replacement(Oid extension, Oid function)
{
	const Resolvable object = read_resolvable(ProcedureRelationId, function);
	if (is_member(extension, ProcedureRelationId, function) && !is_pgvector_name(NameStr(object.name)))
		ereport(ERROR, (errcode(ERRCODE_DUPLICATE_OBJECT),
						errmsg("%s belongs to vecext, so it cannot be replaced", describe_resolvable(object)),
						errhint("Give yours another name.")));
}

/* A further parameter with a default makes even the exact calls of a function ambiguous. An ordinary role could stop
 * vecextd that way, so no setting allows it. */
void refuse_blocking(Oid extension, Oid function)
{
	const Resolvable theirs = read_resolvable(ProcedureRelationId, function);
	if (theirs.required == theirs.declared || superuser())
		return;
	const List *namesakes = functions_named(NameStr(theirs.name));
	for (int i = 0; i < list_length(namesakes); i++) {
		const Resolvable ours = read_resolvable(ProcedureRelationId, list_nth_oid(namesakes, i));
		if (ours.schema == theirs.schema && theirs.required <= ours.declared && ours.declared < theirs.declared &&
			has_same_parameters(ours, theirs, ours.declared) &&
			is_member(extension, ProcedureRelationId, ours.address.objectId))
			ereport(ERROR, (errcode(ERRCODE_DUPLICATE_OBJECT),
							errmsg("%s would make each call of vecext's %s ambiguous", describe_resolvable(theirs),
								   describe_resolvable(ours)),
							errhint("Give yours another name, or another schema.")));
	}
}

bool gives_name(const Node *command)
{
	return !IsA(command, AlterOwnerStmt) && !IsA(command, AlterFunctionStmt) && !IsA(command, AlterOperatorStmt) &&
		   !IsA(command, AlterDomainStmt) && !IsA(command, AlterEnumStmt) && !IsA(command, AlterTypeStmt);
}

} /* namespace */

void define_name_clashes()
{
	pg::define_setting(DefineCustomBoolVariable, "vecext.allow_name_clashes",
					   "Allows functions, operators and types whose uses could go to those of vecext.", nullptr,
					   &allows_name_clashes, false, PGC_USERSET, 0, nullptr, nullptr, nullptr);
}

void refuse_name_clashes(Oid extension, const Node *command)
{
	if (!gives_name(command))
		return;
	const List *paths = searched_paths();
	if (SPI_connect() != SPI_OK_CONNECT ||
		SPI_execute("SELECT classid, objid FROM pg_catalog.pg_event_trigger_ddl_commands()", true, 0) != SPI_OK_SELECT)
		elog(ERROR, "the objects of the command cannot be listed");
	for (uint64 row = 0; row < SPI_processed; row++) {
		bool is_null = false;
		const Oid catalog =
			DatumGetObjectId(SPI_getbinval(SPI_tuptable->vals[row], SPI_tuptable->tupdesc, 1, &is_null));
		const Oid id = DatumGetObjectId(SPI_getbinval(SPI_tuptable->vals[row], SPI_tuptable->tupdesc, 2, &is_null));
		if (catalog == ProcedureRelationId)
			refuse_blocking(extension, id);
		if (allows_name_clashes)
			continue;
		if (IsA(command, CreateFunctionStmt))
			refuse_replacement(extension, id);
		if (is_resolved_by_name(catalog))
			report_clashes(ERROR, extension, catalog, id, paths);
	}
	SPI_finish();
}

/* Warns of the clashes that no trigger has seen, such as those with objects that are older than the extension. */
VECEXT_FUNCTION(vecext_check_names)
{
	const Oid extension = getExtensionOfObject(ProcedureRelationId, fcinfo->flinfo->fn_oid);
	const List *paths = searched_paths();
	ScanKeyData keys[2];
	ScanKeyInit(&keys[0], Anum_pg_depend_refclassid, BTEqualStrategyNumber, F_OIDEQ,
				ObjectIdGetDatum(ExtensionRelationId));
	ScanKeyInit(&keys[1], Anum_pg_depend_refobjid, BTEqualStrategyNumber, F_OIDEQ, ObjectIdGetDatum(extension));
	Relation dependencies = table_open(DependRelationId, AccessShareLock);
	SysScanDesc scan = systable_beginscan(dependencies, DependReferenceIndexId, true, nullptr, 2, keys);
	while (HeapTuple tuple = systable_getnext(scan)) {
		const auto *row = reinterpret_cast<Form_pg_depend>(GETSTRUCT(tuple));
		if (row->deptype == DEPENDENCY_EXTENSION && is_resolved_by_name(row->classid))
			report_clashes(WARNING, extension, row->classid, row->objid, paths);
	}
	systable_endscan(scan);
	table_close(dependencies, AccessShareLock);
	PG_RETURN_VOID();
}

} /* namespace vecext::guards */
