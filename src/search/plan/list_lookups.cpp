/*
 * list_lookups.cpp: see list_lookups.h.
 */
#include <algorithm>
#include <span>

#include "search/plan/list_lookups.h"

extern "C" {
#include "access/relation.h"
#include "catalog/pg_amop.h"
#include "catalog/pg_type_d.h"
#include "nodes/makefuncs.h"
#include "optimizer/optimizer.h"
#include "parser/parsetree.h"
#include "rewrite/rewriteManip.h"
#include "utils/catcache.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"
}

#include "search/plan/query_level.h"
#include "search/plan/search_goal.h"
#include "search/run/key_list.h"
#include "search/run/list_filter.h"

namespace vecext::search {

namespace {

/* ---- which queries ---- */

/* A query, and those that have it in FROM. */
struct FromLevel {
	Query *query;
	const FromLevel *outer;
};

bool orders_an_index(Node *node)
{
	if (!IsA(node, OpExpr) || castNode(OpExpr, node)->opresulttype != FLOAT8OID)
		return false;
	CatCList *uses = SearchSysCacheList1(AMOPOPID, ObjectIdGetDatum(castNode(OpExpr, node)->opno));
	const bool orders = std::ranges::any_of(std::span(uses->members, uses->n_members), [](const CatCTup *use) {
		const auto *entry = reinterpret_cast<Form_pg_amop>(GETSTRUCT(&use->tuple));
		return entry->amoppurpose == AMOP_ORDER && is_searchable_method(entry->amopmethod);
	});
	ReleaseSysCacheList(uses);
	return orders;
}

bool has_searchable_index(const RangeTblEntry *source)
{
	check_stack_depth();
	ListCell *cell;
	foreach (cell, source->rtekind == RTE_SUBQUERY ? source->subquery->rtable : NIL)
		if (const auto *inner = lfirst_node(RangeTblEntry, cell); inner->inFromCl && has_searchable_index(inner))
			return true;
	if (source->rtekind != RTE_RELATION)
		return false;
	Relation table = relation_open(source->relid, NoLock);
	const List *indexes = RelationGetIndexList(table);
	relation_close(table, NoLock);
	foreach (cell, indexes)
		if (is_searchable(lfirst_oid(cell)))
			return true;
	return false;
}

struct SignsOfSearch {
	bool is_limited = false, has_distance = false, has_bound = false;

	/* With the subqueries in its FROM. */
	void add(Query *query)
	{
		check_stack_depth();
		is_limited |= query->sortClause != NIL && has_limit(query);
		has_distance |= has_node(query->targetList, orders_an_index);
		has_bound |= has_node(query->jointree, orders_an_index);
		ListCell *cell;
		foreach (cell, query->rtable)
			if (const auto *source = lfirst_node(RangeTblEntry, cell); source->rtekind == RTE_SUBQUERY)
				add(source->subquery);
	}
};

/* Other queries keep IN, because a lookup rules out parallel workers. With a view or WITH, the table, the distance and
 * LIMIT may each stand at another level. */
bool may_be_searched(const Var *column, const FromLevel &own)
{
	SignsOfSearch signs;
	for (const FromLevel *level = &own; level != nullptr; level = level->outer)
		signs.add(level->query);
	return (signs.has_bound || (signs.is_limited && signs.has_distance)) &&
		   has_searchable_index(rt_fetch(column->varno, own.query->rtable));
}

/* ---- IN as EXISTS ---- */

/* It marks the subquery in stmt_location, which only a whole statement uses. */
constexpr int kWasIn = -2;

bool is_own_column(void *expression)
{
	Expr *bare = without_relabeling(expression);
	return IsA(bare, Var) && castNode(Var, bare)->varlevelsup == 0 && castNode(Var, bare)->varattno > 0;
}

/* Whether a further condition in its WHERE only removes the rows of the result that fail it. EXISTS would drop
 * DISTINCT, and the list might then be too long for a hash table. */
bool is_plain_selection(Query *query)
{
	auto *node = reinterpret_cast<Node *>(query);
	return query->commandType == CMD_SELECT && query->setOperations == nullptr && query->cteList == NIL &&
		   !query->hasAggs && query->groupClause == NIL && query->groupingSets == NIL && query->havingQual == nullptr &&
		   !query->hasWindowFuncs && !query->hasTargetSRFs && query->distinctClause == NIL &&
		   query->limitCount == nullptr && query->limitOffset == nullptr && query->rowMarks == NIL &&
		   !contain_vars_of_level(node, 1) && !contain_volatile_functions(node);
}

/* The operator may meet rows that the subquery's other conditions would reject, so it must be leakproof. */
bool compares_two_columns(const OpExpr *test, const Query *keys)
{
	return list_length(test->args) == 2 && is_own_column(linitial(test->args)) &&
		   IsA(without_relabeling(lsecond(test->args)), Param) &&
		   is_own_column(linitial_node(TargetEntry, keys->targetList)->expr) &&
		   op_hashjoinable(test->opno, exprType(static_cast<Node *>(linitial(test->args)))) && op_strict(test->opno) &&
		   get_func_leakproof(get_opcode(test->opno));
}

Node *with_key(Node *node, void *key)
{
	return IsA(node, Param) ? static_cast<Node *>(copyObjectImpl(key)) : pg::change_expression(node, with_key, key);
}

bool repays_lookups(const SubLink *in, const FromLevel &level)
{
	if (in->subLinkType != ANY_SUBLINK || !IsA(in->testexpr, OpExpr))
		return false;
	const OpExpr *test = castNode(OpExpr, in->testexpr);
	Query *keys = castNode(Query, in->subselect);
	return compares_two_columns(test, keys) &&
		   may_be_searched(castNode(Var, without_relabeling(linitial(test->args))), level) && is_plain_selection(keys);
}

void turn_into_exists(SubLink *in)
{
	Query *keys = castNode(Query, in->subselect);
	Node *test = static_cast<Node *>(copyObjectImpl(in->testexpr));
	IncrementVarSublevelsUp(test, 1, 0);
	test = with_key(test, linitial_node(TargetEntry, keys->targetList)->expr);
	keys->jointree->quals = make_and_qual(keys->jointree->quals, test);
	keys->stmt_location = kWasIn;
	in->subLinkType = EXISTS_SUBLINK;
	in->testexpr = nullptr;
	in->operName = NIL;
}

/* `stays_filter` is false where PostgreSQL makes a join of IN. */
void allow_lookups_in(Node *condition, bool stays_filter, const FromLevel &level)
{
	check_stack_depth();
	ListCell *cell;
	foreach (cell, branches_of(condition))
		allow_lookups_in(static_cast<Node *>(lfirst(cell)), stays_filter || is_orclause(condition), level);
	if (stays_filter && IsA(condition, SubLink) && repays_lookups(castNode(SubLink, condition), level))
		turn_into_exists(castNode(SubLink, condition));
}

bool find_searches(Node *node, void *context);

void allow_lookups_at(const FromLevel &level)
{
	check_stack_depth();
	Query *query = level.query;
	ListCell *cell, *policy;
	foreach (cell, query->rtable) {
		const RangeTblEntry *source = lfirst_node(RangeTblEntry, cell);
		if (source->rtekind == RTE_SUBQUERY)
			allow_lookups_at({source->subquery, &level});
		foreach (policy, source->securityQuals)
			allow_lookups_in(static_cast<Node *>(lfirst(policy)), true, level);
	}
	if (query->hasSubLinks && query->jointree != nullptr && query->jointree->quals != nullptr)
		allow_lookups_in(query->jointree->quals, false, level);
	foreach (cell, query->cteList) {
		const auto *with = lfirst_node(CommonTableExpr, cell);
		const bool is_inlined = with->cterefcount == 1 && with->ctematerialized != CTEMaterializeAlways;
		allow_lookups_at({castNode(Query, with->ctequery), is_inlined ? &level : nullptr});
	}
	if (query->hasSubLinks)
		pg::walk_query(query, find_searches, nullptr, QTW_IGNORE_RANGE_TABLE | QTW_IGNORE_CTE_SUBQUERIES);
}

bool find_searches(Node *node, void *context)
{
	if (node == nullptr || !IsA(node, Query))
		return node != nullptr && pg::walk_expression(node, find_searches, context);
	allow_lookups_at({castNode(Query, node), nullptr});
	return false;
}

/* ---- its two plans ---- */

bool is_lookup_for_in(const PlannerInfo *root, const SubPlan *lookup)
{
	return list_nth_node(PlannerInfo, root->glob->subroots, lookup->plan_id - 1)->parse->stmt_location == kWasIn;
}

/* Of two plans with equal costs, PostgreSQL takes the later one, which has the list. */
bool prefer_lists(Node *node, void *root)
{
	if (node == nullptr || !IsA(node, AlternativeSubPlan))
		return node != nullptr && pg::walk_expression(node, prefer_lists, root);
	const List *plans = castNode(AlternativeSubPlan, node)->subplans;
	if (SubPlan *lookup = linitial_node(SubPlan, plans); is_lookup_for_in(static_cast<PlannerInfo *>(root), lookup)) {
		lookup->startup_cost = llast_node(SubPlan, plans)->startup_cost;
		lookup->per_call_cost = llast_node(SubPlan, plans)->per_call_cost;
	}
	return false;
}

} /* namespace */

void allow_list_lookups(Query *query)
{
	allow_lookups_at({query, nullptr});
}

void reserve_lookups(PlannerInfo *root, const RelOptInfo *rel)
{
	if (!root->hasAlternativeSubPlans || rel->reloptkind != RELOPT_BASEREL)
		return;
	prefer_lists(reinterpret_cast<Node *>(planner_rt_fetch(rel->relid, root)->securityQuals), root);
	prefer_lists(reinterpret_cast<Node *>(root->parse->jointree), root);
}

} /* namespace vecext::search */
