/*
 * local_reads.cpp: see local_reads.h.
 */
#include "foreign/local_reads.h"

#include "foreign/modify.h"

extern "C" {
#include "access/xact.h"
#include "catalog/namespace.h"
#include "catalog/pg_type.h"
#include "executor/functions.h"
#include "nodes/makefuncs.h"
#include "optimizer/clauses.h"
#include "optimizer/optimizer.h"
#include "parser/parse_relation.h"
#include "parser/parsetree.h"
#include "utils/builtins.h"
#include "utils/inval.h"
#include "utils/lsyscache.h"
#include "utils/plancache.h"
}

#include "foreign/first_reads.h"
#include "foreign/options.h"
#include "foreign/pending_writes.h"
#include "foreign/snapshot_reads.h"
#include "foreign/transaction.h"
#include "foreign/view_locks.h"
#include "foreign/view_plans.h"

namespace vecext::foreign {

/* The state has changed since the plan was made. The next plan reads through the wrapper. */
VECEXT_FUNCTION(vecext_fdw_read_locally)
{
	if (!PG_ARGISNULL(1)) {
		ResetPlanCache();
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("this peer can no longer read the collection from its own tables: %s",
							   text_to_cstring(PG_GETARG_TEXT_PP(1))),
						errhint("Repeat the statement.")));
	}
	if (!PG_ARGISNULL(0) && has_pending_writes(PG_GETARG_OID(0), GetActiveSnapshot()->curcid))
		ereport(ERROR,
				(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
				 errmsg("cannot read collection \"%s\" by a plan that was made before this transaction wrote to it",
						get_rel_name(PG_GETARG_OID(0))),
				 errhint("Read it from the schema %s, or write the function in PL/pgSQL.", kRemoteSchema)));
	if (!PG_ARGISNULL(0))
		note_snapshot_read(PG_GETARG_OID(0));
	PG_RETURN_BOOL(true);
}

VECEXT_FUNCTION(vecext_fdw_replan)
{
	if (!pg::object_ownercheck_relation(PG_GETARG_OID(0)))
		aclcheck_error(ACLCHECK_NOT_OWNER, OBJECT_FOREIGN_TABLE, get_rel_name(PG_GETARG_OID(0)));
	CacheInvalidateRelcacheByRelid(PG_GETARG_OID(0));
	PG_RETURN_VOID();
}

namespace {

struct ViewChoices {
	PlannerInfo *inliner; /* it collects what inlined functions depend on */
	int local = 0;
	bool has_obstacle = false;
};

Query *query_of_sublink(void *expression, SubLinkType type)
{
	const auto *link = static_cast<const SubLink *>(expression);
	return link && IsA(link, SubLink) && link->subLinkType == type ? castNode(Query, link->subselect) : nullptr;
}

/* The local query's column of the same name and type, or 0. */
AttrNumber local_column(const Query *local, const TargetEntry *wanted)
{
	ListCell *cell;
	foreach (cell, local->targetList) {
		const auto *entry = lfirst_node(TargetEntry, cell);
		if (!entry->resjunk && !wanted->resjunk && strcmp(entry->resname, wanted->resname) == 0 &&
			exprType(reinterpret_cast<Node *>(entry->expr)) == exprType(reinterpret_cast<Node *>(wanted->expr)))
			return entry->resno;
	}
	return 0;
}

bool has_same_columns(const Query *view, const Query *local)
{
	ListCell *cell;
	foreach (cell, view->targetList) {
		const auto *column = reinterpret_cast<const Var *>(lfirst_node(TargetEntry, cell)->expr);
		if (!IsA(column, Var) || column->varlevelsup != 0 || column->varno != only_source(view) ||
			!local_column(local, lfirst_node(TargetEntry, cell)))
			return false;
	}
	return true;
}

/* Null unless the query has the form of such a view. Anyone can write that form, so nothing is assumed. */
Query *local_query(const Query *view)
{
	const int source = only_source(view);
	if (view->commandType != CMD_SELECT || source == 0 ||
		rt_fetch(source, view->rtable)->relkind != RELKIND_FOREIGN_TABLE || view->havingQual || view->groupClause ||
		!is_orclause(view->jointree->quals))
		return nullptr;
	Query *local = query_of_sublink(llast(castNode(BoolExpr, view->jointree->quals)->args), EXISTS_SUBLINK);
	return local && has_same_columns(view, local) && !contain_vars_of_level(reinterpret_cast<Node *>(local), 1)
			   ? local
			   : nullptr;
}

bool needs_executor(Node *node, void *)
{
	if (!node || IsA(node, Const))
		return false;
	return (!IsA(node, FuncExpr) && !IsA(node, ArrayExpr) && !IsA(node, List)) ||
		   pg::walk_expression(node, needs_executor, nullptr);
}

/* The second argument of read_locally(), or null. */
Expr *obstacle_of(const Query *local)
{
	const Query *check = query_of_sublink(local->jointree->quals, EXPR_SUBLINK);
	auto *call = check ? reinterpret_cast<Node *>(linitial_node(TargetEntry, check->targetList)->expr) : nullptr;
	if (!is_funcclause(call) || needs_executor(call, nullptr))
		return nullptr;
	FmgrInfo function;
	fmgr_info(castNode(FuncExpr, call)->funcid, &function);
	return function.fn_addr == vecext_fdw_read_locally
			   ? expression_planner(static_cast<Expr *>(lsecond(castNode(FuncExpr, call)->args)))
			   : nullptr;
}

void read_instead(Query *view, Query *local)
{
	const int source = only_source(view);
	RangeTblEntry *entry = makeNode(RangeTblEntry);
	entry->rtekind = RTE_SUBQUERY;
	entry->subquery = local;
	entry->inFromCl = true;
	entry->eref = makeAlias("local_points", NIL);
	ListCell *cell;
	foreach (cell, view->targetList) {
		const auto *column = lfirst_node(TargetEntry, cell);
		castNode(Var, column->expr)->varattno = castNode(Var, column->expr)->varattnosyn = local_column(local, column);
	}
	foreach (cell, local->targetList)
		if (const auto *column = lfirst_node(TargetEntry, cell); !column->resjunk)
			entry->eref->colnames = lappend(entry->eref->colnames, makeString(column->resname));
	lfirst(list_nth_cell(view->rtable, source - 1)) = entry;
	view->jointree->quals = nullptr;
	if (const RowMarkClause *mark = get_parse_rowmark(view, source))
		lock_rows_of_source(local, mark);
}

void choose_source(Query *view, ViewChoices *choices)
{
	Query *local = *read_consistency ? nullptr : local_query(view);
	Expr *obstacle = local ? obstacle_of(local) : nullptr;
	/* The wrapper guards just the rows that it returns, and its transaction may still write them. */
	if (!obstacle || (view->rowMarks != NIL && reads_several_shards(local)))
		return;
	const Oid table = rt_fetch(only_source(view), view->rtable)->relid;
	if (has_pending_writes(table, InvalidCommandId) || (IsolationIsSerializable() && remembers_reads())) {
		follow_transaction();
		return note_plan(table, PlanSource::kWrapperForWrites);
	}
	if (ActiveSnapshotSet() && !castNode(Const, evaluate_expr(obstacle, TEXTOID, -1, InvalidOid))->constisnull) {
		choices->has_obstacle = true;
		return;
	}
	note_plan(table, PlanSource::kLocalTables);
	read_instead(view, local);
	choices->local++;
}

bool choose_sources(Node *node, void *context);

/* The planner would inline an SQL function after this hook, and read its views through the wrapper. */
void choose_in_function(RangeTblEntry *entry, ViewChoices *choices)
{
	auto *copy = static_cast<RangeTblEntry *>(copyObjectImpl(entry));
	copy->functions =
		castNode(List, eval_const_expressions(choices->inliner, reinterpret_cast<Node *>(copy->functions)));
	Query *body = inline_set_returning_function(choices->inliner, copy);
	const int before = choices->local;
	choose_sources(reinterpret_cast<Node *>(body), choices);
	if (choices->local == before)
		return;
	entry->rtekind = RTE_SUBQUERY;
	entry->subquery = body;
	entry->functions = NIL;
}

bool calls_sql_function(const RangeTblEntry *entry)
{
	const Node *call =
		entry->rtekind == RTE_FUNCTION ? linitial_node(RangeTblFunction, entry->functions)->funcexpr : nullptr;
	if (!is_funcclause(call))
		return false;
	FmgrInfo function;
	fmgr_info(reinterpret_cast<const FuncExpr *>(call)->funcid, &function);
	return function.fn_addr == fmgr_sql && function.fn_retset;
}

bool choose_sources(Node *node, void *context)
{
	auto *choices = static_cast<ViewChoices *>(context);
	if (!node || !IsA(node, Query))
		return node && pg::walk_expression(node, choose_sources, context);
	Query *query = castNode(Query, node);
	check_view_insert(query);
	pg::walk_query(query, choose_sources, context, 0);
	choose_source(query, choices);
	ListCell *cell;
	foreach (cell, query->rtable) {
		choices->inliner->parse = query;
		if (calls_sql_function(lfirst_node(RangeTblEntry, cell)))
			choose_in_function(lfirst_node(RangeTblEntry, cell), choices);
	}
	return false;
}

} /* namespace */

/* vecextd renews plans when a replica's state changes. An obstacle may also end without that, with the transaction. */
PlannedStmt *plan_with_local_reads(planner_hook_type plan, Query *query, const char *text, int options,
								   ParamListInfo parameters)
{
	if (!OidIsValid(get_namespace_oid(kRemoteSchema, true)))
		return plan(query, text, options, parameters);
	ViewChoices choices{makeNode(PlannerInfo)};
	PlannerGlobal *inlined = choices.inliner->glob = makeNode(PlannerGlobal);
	inlined->boundParams = parameters;
	choose_sources(reinterpret_cast<Node *>(query), &choices);
	PlannedStmt *statement = plan(query, text, options, parameters);
	statement->invalItems = list_concat(statement->invalItems, inlined->invalItems);
	statement->dependsOnRole |= inlined->dependsOnRole;
	statement->transientPlan |= choices.has_obstacle;
	return statement;
}

} /* namespace vecext::foreign */
