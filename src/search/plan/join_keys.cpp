/*
 * join_keys.cpp: see join_keys.h.
 */
#include "search/plan/join_keys.h"

extern "C" {
#include "catalog/pg_type_d.h"
#include "nodes/makefuncs.h"
#include "optimizer/clauses.h"
#include "optimizer/optimizer.h"
#include "optimizer/plancat.h"
#include "optimizer/restrictinfo.h"
#include "optimizer/subselect.h"
#include "parser/parse_oper.h"
#include "parser/parsetree.h"
#include "rewrite/rewriteManip.h"
#include "utils/lsyscache.h"
}

#include "search/plan/rows_wanted.h"
#include "search/run/key_list.h"

namespace vecext::search {

namespace {

struct KeyJoin {
	Expr *own = nullptr, *key = nullptr;
	const RelOptInfo *other = nullptr; /* the table of `key` */
	Oid op = InvalidOid, collation = InvalidOid;
	double share = 1; /* of the searched rows, those that have a partner */
};

/* Null unless the member is a column. */
const RelOptInfo *table_of_member(const PlannerInfo *root, const EquivalenceMember *member)
{
	Expr *column = without_relabeling(member->em_expr);
	return IsA(column, Var) && !member->em_is_child ? root->simple_rel_array[castNode(Var, column)->varno] : nullptr;
}

bool is_on_nullable_side(const PlannerInfo *root, const RelOptInfo *rel)
{
	ListCell *cell;
	foreach (cell, root->join_info_list) {
		const auto *join = lfirst_node(SpecialJoinInfo, cell);
		if (join->jointype == JOIN_FULL ||
			(join->jointype != JOIN_SEMI && bms_overlap(join->syn_righthand, rel->relids)))
			return true;
	}
	return false;
}

/* They include its policies. */
Node *all_conditions(const RelOptInfo *rel)
{
	return reinterpret_cast<Node *>(make_ands_explicit(extract_actual_clauses(rel->baserestrictinfo, false)));
}

bool has_repeatable_scan(const PlannerInfo *root, const RelOptInfo *rel)
{
	const RangeTblEntry *table = planner_rt_fetch(rel->relid, root);
	return table->rtekind == RTE_RELATION && table->relkind == RELKIND_RELATION && !table->inh &&
		   table->tablesample == nullptr && !is_on_nullable_side(root, rel) && !contain_subplans(all_conditions(rel)) &&
		   !contain_volatile_functions(all_conditions(rel));
}

/* Leakproof conditions may be tested in any order, and none of them is an approximate search. */
bool can_be_read_again(const PlannerInfo *root, const RelOptInfo *rel)
{
	return has_repeatable_scan(root, rel) && !contain_leaked_vars(all_conditions(rel));
}

/* A bound on a distance has one, and an index may answer that approximately. */
bool has_float_operator(Node *node, void *)
{
	return node != nullptr && ((IsA(node, OpExpr) && castNode(OpExpr, node)->opresulttype == FLOAT8OID) ||
							   pg::walk_expression(node, has_float_operator, nullptr));
}

/* Replaces *best by a join of `own` that keeps fewer rows. */
void find_key_join(PlannerInfo *root, const EquivalenceClass *equals, const EquivalenceMember *own, KeyJoin *best)
{
	const RelOptInfo *rel = table_of_member(root, own);
	ListCell *cell;
	foreach (cell, equals->ec_members) {
		const auto *key = lfirst_node(EquivalenceMember, cell);
		const RelOptInfo *other = table_of_member(root, key);
		if (other == nullptr || other == rel || !can_be_read_again(root, other))
			continue;
		const Oid op = get_opfamily_member(linitial_oid(equals->ec_opfamilies), own->em_datatype, key->em_datatype,
										   BTEqualStrategyNumber);
		if (!OidIsValid(op) || !get_func_leakproof(get_opcode(op)))
			continue;
		const double share = other->rows * restriction_selectivity(root, op, list_make2(own->em_expr, key->em_expr),
																   equals->ec_collation, static_cast<int>(rel->relid));
		if (share < best->share)
			*best = {own->em_expr, key->em_expr, other, op, equals->ec_collation, share};
	}
}

KeyJoin most_selective_join(PlannerInfo *root, const RelOptInfo *rel)
{
	KeyJoin best;
	ListCell *cell, *member;
	foreach (cell, root->eq_classes) {
		const auto *equals = lfirst_node(EquivalenceClass, cell);
		if (equals->ec_has_const || equals->ec_broken)
			continue;
		foreach (member, equals->ec_members)
			if (table_of_member(root, lfirst_node(EquivalenceMember, member)) == rel)
				find_key_join(root, equals, lfirst_node(EquivalenceMember, member), &best);
	}
	return best;
}

Node *for_first_table(const void *expression, const RelOptInfo *rel)
{
	auto *copy = static_cast<Node *>(copyObjectImpl(expression));
	ChangeVarNodes(copy, static_cast<int>(rel->relid), 1, 0);
	return copy;
}

Query *query_of_keys(const PlannerInfo *root, const RelOptInfo *other, Expr *key)
{
	auto *table = static_cast<RangeTblEntry *>(copyObjectImpl(planner_rt_fetch(other->relid, root)));
	table->securityQuals = NIL; /* all_conditions() has them */
	RangeTblRef *reference = makeNode(RangeTblRef);
	reference->rtindex = 1;
	Query *query = makeNode(Query);
	query->commandType = CMD_SELECT;
	query->rtable = list_make1(table);
	pg::share_privileges(root->parse, query);
	query->jointree = makeFromExpr(list_make1(reference), for_first_table(all_conditions(other), other));
	query->targetList =
		list_make1(makeTargetEntry(reinterpret_cast<Expr *>(for_first_table(key, other)), 1, nullptr, false));
	return query;
}

SubPlan *plan_of_keys(PlannerInfo *root, const KeyJoin &join)
{
	Param *key = makeNode(Param);
	key->paramkind = PARAM_SUBLINK;
	key->paramid = 1;
	key->paramtype = exprType(reinterpret_cast<Node *>(join.key));
	key->paramtypmod = key->location = -1;
	SubLink *in = makeNode(SubLink);
	in->subLinkType = ANY_SUBLINK;
	in->testexpr = reinterpret_cast<Node *>(
		make_opclause(join.op, BOOLOID, false, join.own, &key->xpr, InvalidOid, join.collation));
	in->subselect = reinterpret_cast<Node *>(query_of_keys(root, join.other, join.key));
	in->location = -1;
	return castNode(SubPlan, SS_process_sublinks(root, reinterpret_cast<Node *>(in), true));
}

/* How many keys can be fetched in the time that the skipped rows would take (bench/run application-text384). */
double affordable_keys(const PlannerInfo *root, const RelOptInfo *rel, double share)
{
	constexpr double kKeysPerRow = 80, kKeysForPlanning = 1000, kUsualLimit = 10;
	const double wanted = rows_wanted(root) > 0 ? rows_wanted(root) : kUsualLimit;
	const double read = share * rel->rows > wanted ? wanted / share : rel->rows;
	return read * (1 - share) * kKeysPerRow - kKeysForPlanning;
}

} /* namespace */

RestrictInfo *join_key_condition(PlannerInfo *root, const RelOptInfo *rel)
{
	constexpr double kTuplesPerKey = 5; /* what the planner charges for a key from an index */
	/* Each partition would plan and fetch the keys again. A row lock may find a newer key than the list has. */
	if (rel->reloptkind != RELOPT_BASEREL || !rel->has_eclass_joins || root->rowMarks != NIL)
		return nullptr;
	const KeyJoin join = most_selective_join(root, rel);
	const double affordable = affordable_keys(root, rel, join.share);
	if (join.other == nullptr || join.other->rows > affordable)
		return nullptr;
	SubPlan *keys = plan_of_keys(root, join);
	if (planner_subplan_get_plan(root, keys)->total_cost > affordable * kTuplesPerKey * cpu_tuple_cost)
		return nullptr;
	RestrictInfo *condition = make_simple_restrictinfo(root, &keys->xpr);
	condition->norm_selec = join.share;
	condition->security_level = root->qual_security_level; /* as the join that it stands for */
	condition->leakproof = true;
	return condition;
}

/* Without policies and barriers, no order of the conditions is prescribed. */
bool can_list_keys(const PlannerInfo *root, const RelOptInfo *other)
{
	return can_be_read_again(root, other) || (has_repeatable_scan(root, other) && root->qual_security_level == 0 &&
											  !has_float_operator(all_conditions(other), nullptr));
}

Expr *array_of_keys(PlannerInfo *root, const RelOptInfo *other, Expr *key, int64 most)
{
	Query *query = query_of_keys(root, other, key);
	SortGroupClause *distinct = makeNode(SortGroupClause);
	distinct->tleSortGroupRef = linitial_node(TargetEntry, query->targetList)->ressortgroupref = 1;
	get_sort_group_operators(exprType(reinterpret_cast<Node *>(key)), false, true, false, &distinct->sortop,
							 &distinct->eqop, nullptr, &distinct->hashable);
	query->distinctClause = list_make1(distinct);
	query->limitCount = reinterpret_cast<Node *>(
		makeConst(INT8OID, -1, InvalidOid, sizeof(int64), Int64GetDatum(most), false, FLOAT8PASSBYVAL));
	query->limitOption = LIMIT_OPTION_COUNT;
	SubLink *array = makeNode(SubLink);
	array->subLinkType = ARRAY_SUBLINK;
	array->subselect = reinterpret_cast<Node *>(query);
	array->location = -1;
	return reinterpret_cast<Expr *>(SS_process_sublinks(root, reinterpret_cast<Node *>(array), false));
}

} /* namespace vecext::search */
