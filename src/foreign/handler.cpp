/*
 * handler.cpp: the wrapper's table of methods, and IMPORT FOREIGN SCHEMA.
 */
#include "foreign/modify.h"

extern "C" {
#include "commands/defrem.h"
#include "executor/spi.h"
#include "parser/parse_type.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
}

#include "foreign/aliases.h"
#include "foreign/client.h"
#include "foreign/paths.h"

namespace vecext::foreign {

namespace {

/* That member of each object in an array. */
List *texts_in(const JsonbValue *array, const char *member)
{
	List *texts = NIL;
	bool is_valid = array && array->type == jbvBinary && JsonContainerIsArray(array->val.binary.data);
	for (uint32 i = 0; is_valid && i < JsonContainerSize(array->val.binary.data); i++) {
		const JsonbValue *text = member_of(getIthJsonbValueFromContainer(array->val.binary.data, i), member);
		is_valid = text && text->type == jbvString;
		if (is_valid)
			texts = lappend(texts, pnstrdup(text->val.string.val, text->val.string.len));
	}
	if (!is_valid)
		ereport(ERROR, (errcode(ERRCODE_SYSTEM_ERROR), errmsg("the foreign server does not answer as vecextd does")));
	return texts;
}

/* The extension may be named vecext or vector. */
const char *schema_of_types()
{
	SPI_connect();
	SPI_execute("SELECT pronamespace FROM pg_catalog.pg_proc "
				"WHERE proname OPERATOR(pg_catalog.=) 'point_id_in' AND probin IS NOT NULL",
				true, 1);
	if (SPI_processed == 0)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_OBJECT), errmsg("this database lacks the types of a collection"),
						errhint("Run CREATE EXTENSION vecext first.")));
	bool is_null;
	const Oid schema = DatumGetObjectId(SPI_getbinval(SPI_tuptable->vals[0], SPI_tuptable->tupdesc, 1, &is_null));
	SPI_finish();
	return quote_identifier(get_namespace_name(schema));
}

/* The server's text is parsed as a type, so that it cannot bring other SQL. */
const char *local_type(const char *remote, const char *schema)
{
	const bool is_own = rows::is_among({remote, strcspn(remote, "([")}, rows::kOwnTypes);
	Oid type;
	int32 modifier;
	parseTypeString(is_own ? psprintf("%s.%s", schema, remote) : remote, &type, &modifier, {});
	return format_type_with_typemod(type, modifier);
}

/* `id_type` is null for point_id. */
char *table_statement(const RemoteTable &table, std::string_view description, const char *schema, const char *id_type)
{
	const JsonbValue *columns = member_of(result_of(description), "columns");
	StringInfo list = makeStringInfo();
	ListCell *name, *type;
	forboth(name, texts_in(columns, "name"), type, texts_in(columns, "type")) appendStringInfo(
		list, "%s%s %s", list->len > 0 ? ", " : "", quote_identifier(static_cast<char *>(lfirst(name))),
		id_type && strcmp(static_cast<char *>(lfirst(name)), "id") == 0
			? id_type
			: local_type(static_cast<char *>(lfirst(type)), schema));
	return psprintf("CREATE FOREIGN TABLE %s (%s) SERVER %s OPTIONS (collection %s)",
					quote_identifier(table.collection), list->data, quote_identifier(table.endpoint.name),
					quote_literal_cstr(table.collection));
}

const char *id_type_in(const List *options)
{
	const char *type = nullptr;
	ListCell *cell;
	foreach (cell, options) {
		DefElem *option = lfirst_node(DefElem, cell);
		if (strcmp(option->defname, "id_type") != 0)
			ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_OPTION_NAME), errmsg("invalid option \"%s\"", option->defname),
							errhint("The only option is id_type.")));
		type = defGetString(option);
		if (pg_strcasecmp(type, "point_id") == 0)
			type = nullptr;
		else if (pg_strcasecmp(type, "bigint") != 0 && pg_strcasecmp(type, "uuid") != 0)
			ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
							errmsg("id_type must be bigint, uuid or point_id, not \"%s\"", type)));
	}
	return type;
}

/* LIMIT TO may name an alias, and fails for a name that does not exist. Without it, attached tables are left out. */
List *import_schema(ImportForeignSchemaStmt *statement, Oid server)
{
	if (strcmp(statement->remote_schema, "qdrant") != 0)
		ereport(ERROR, (errcode(ERRCODE_FDW_SCHEMA_NOT_FOUND),
						errmsg("the collections are in the schema \"qdrant\", not \"%s\"", statement->remote_schema)));
	const char *id_type = id_type_in(statement->options);
	const Endpoint endpoint = endpoint_of(server, InvalidOid);
	const char *schema = schema_of_types();
	List *names = NIL, *statements = NIL;
	ListCell *cell;
	foreach (cell, statement->table_list)
		names = lappend(names, lfirst_node(RangeVar, cell)->relname);
	if (statement->list_type != FDW_IMPORT_SCHEMA_LIMIT_TO)
		names = texts_in(member_of(result_of(send_request(endpoint, {"GET", "/collections"})), "collections"), "name");
	foreach (cell, names) {
		const RemoteTable table = {endpoint, static_cast<const char *>(lfirst(cell))};
		if (!IsImportableForeignTable(table.collection, statement))
			continue;
		const Reply reply = try_request(endpoint, {"GET", psprintf("%s&points=false", rows_path(table))});
		if (reply.sqlstate == 0)
			statements = lappend(statements, table_statement(table, reply.body, schema, id_type));
		else if (reply.sqlstate == ERRCODE_INVALID_PARAMETER_VALUE &&
				 statement->list_type != FDW_IMPORT_SCHEMA_LIMIT_TO)
			ereport(NOTICE, (errmsg("collection \"%s\" is not imported: %.*s", table.collection,
									static_cast<int>(reply.body.size()), reply.body.data())));
		else
			raise_failure(reply);
	}
	return statements;
}

} /* namespace */

VECEXT_FUNCTION(vecext_fdw_handler)
{
	FdwRoutine *routine = makeNode(FdwRoutine);
	add_planner_methods(routine);
	add_scan_methods(routine);
	add_modify_methods(routine);
	routine->ImportForeignSchema = import_schema;
	PG_RETURN_POINTER(routine);
}

} /* namespace vecext::foreign */
