/*
 * embed_column.cpp: the routines for embedded columns that PL/pgSQL cannot have. They run the SQL that vecextd's schema
 * writes for them.
 *
 * embed_column() builds an index concurrently. Both it and query_table() take the rights of a table's owner.
 */
#include "pg/compat.h"

extern "C" {
#include "access/table.h"
#include "access/xact.h"
#include "catalog/pg_type.h"
#include "executor/spi.h"
#include "tcop/tcopprot.h"
#include "tcop/utility.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/snapmgr.h"
}

#include <array>
#include <string_view>

#include "pg/as_owner.h"
#include "pg/error.h"

namespace vecext::foreign {

namespace {

/* A concurrent build commits. That would end the SPI connection of a procedure or DO block that has called us. */
bool may_commit_freely(FunctionCallInfo fcinfo)
{
	return fcinfo->context && IsA(fcinfo->context, CallContext) && !castNode(CallContext, fcinfo->context)->atomic &&
		   !SPI_inside_nonatomic_context();
}

/* Of char *, in the caller's memory, which outlasts a commit. */
List *steps_to_embed(FunctionCallInfo fcinfo, bool concurrently)
{
	constexpr int kGiven = 5;
	std::array<Oid, kGiven + 1> types = {REGCLASSOID, NAMEOID, TEXTOID, NAMEARRAYOID, BOOLOID, BOOLOID};
	std::array<Datum, kGiven + 1> values{};
	for (int i = 0; i < kGiven; i++) {
		if (PG_ARGISNULL(i))
			ereport(ERROR, (errcode(ERRCODE_NULL_VALUE_NOT_ALLOWED),
							errmsg("argument %d of embed_column() cannot be null", i + 1)));
		values[i] = PG_GETARG_DATUM(i);
	}
	values[kGiven] = BoolGetDatum(concurrently);
	MemoryContext caller = CurrentMemoryContext;
	SPI_connect();
	SPI_execute_with_args("SELECT * FROM qdrant_admin.steps_to_embed($1, $2, $3, $4, $5, $6)", types.size(),
						  types.data(), values.data(), nullptr, false, 0);
	MemoryContextSwitchTo(caller);
	List *steps = NIL;
	for (uint64 i = 0; i < SPI_processed; i++)
		steps = lappend(steps, SPI_getvalue(SPI_tuptable->vals[i], SPI_tuptable->tupdesc, 1));
	SPI_finish();
	return steps;
}

void execute_step(const char *statement)
{
	if (SPI_execute(statement, false, 0) < 0)
		elog(ERROR, "could not run %s", statement);
}

/* Another role's triggers must not run with the caller's rights. */
void update_as_owner(Oid id, const char *statement)
{
	Relation table = table_open(id, RowExclusiveLock);
	const Oid owner = table->rd_rel->relowner;
	const bool is_of_other = owner != GetUserId() && has_privs_of_role(GetUserId(), owner);
	pg::OwnerScope *scope = is_of_other ? pg::become_owner(table) : nullptr;
	execute_step(statement);
	if (scope)
		pg::stop_being_owner(scope);
	table_close(table, NoLock);
}

void run_embedding_step(Oid table, const char *statement, bool commits)
{
	SPI_connect_ext(commits ? SPI_OPT_NONATOMIC : 0);
	if (std::string_view(statement).starts_with("UPDATE"))
		update_as_owner(table, statement);
	else
		execute_step(statement);
	if (commits)
		SPI_commit();
	SPI_finish();
}

/* As if the client had sent it. The step before it has committed, so the CALL holds no snapshot. The build takes over
 * the one that is pushed here. */
void build_concurrently(const char *statement)
{
	MemoryContext caller = CurrentMemoryContext;
	PlannedStmt *plan = makeNode(PlannedStmt);
	plan->commandType = CMD_UTILITY;
	plan->utilityStmt = linitial_node(RawStmt, pg_parse_query(statement))->stmt;
	PushActiveSnapshot(GetTransactionSnapshot());
	ProcessUtility(plan, statement, false, PROCESS_UTILITY_TOPLEVEL, nullptr, nullptr, None_Receiver, nullptr);
	if (ActiveSnapshotSet())
		PopActiveSnapshot();
	CommitTransactionCommand();
	StartTransactionCommand();
	MemoryContextSwitchTo(caller);
}

} /* namespace */

VECEXT_FUNCTION(vecext_fdw_embed_column)
{
	const bool commits = may_commit_freely(fcinfo);
	const List *steps = steps_to_embed(fcinfo, commits);
	for (int i = 0; i < list_length(steps); i++) {
		const auto *step = static_cast<const char *>(list_nth(steps, i));
		if (std::string_view(step).starts_with("CREATE INDEX CONCURRENTLY"))
			build_concurrently(step);
		else
			run_embedding_step(PG_GETARG_OID(0), step, commits);
	}
	PG_RETURN_VOID();
}

/* query_table(relation, query, argument jsonb) returns the query's one jsonb. A caller who has the owner's privileges
 * gives up all others for it, so that a superuser's look at the status runs no code as a superuser. */
VECEXT_FUNCTION(vecext_fdw_query_table)
{
	Relation table = table_open(PG_GETARG_OID(0), AccessShareLock);
	const char *query = TextDatumGetCString(PG_GETARG_DATUM(1));
	pg::OwnerScope *scope = has_privs_of_role(GetUserId(), table->rd_rel->relowner) ? pg::become_owner(table) : nullptr;
	Oid type = JSONBOID;
	Datum argument = PG_GETARG_DATUM(2);
	SPI_connect();
	bool is_null = true;
	if (SPI_execute_with_args(query, 1, &type, &argument, nullptr, true, 1) != SPI_OK_SELECT || SPI_processed != 1 ||
		SPI_gettypeid(SPI_tuptable->tupdesc, 1) != JSONBOID)
		ereport(ERROR, (errcode(ERRCODE_DATATYPE_MISMATCH), errmsg("the query must return one value of type jsonb")));
	const Datum value = SPI_getbinval(SPI_tuptable->vals[0], SPI_tuptable->tupdesc, 1, &is_null);
	const Datum result = is_null ? 0 : SPI_datumTransfer(value, false, -1);
	SPI_finish();
	if (scope)
		pg::stop_being_owner(scope);
	table_close(table, AccessShareLock);
	fcinfo->isnull = is_null;
	return result;
}

} /* namespace vecext::foreign */
