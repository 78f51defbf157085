/*
 * join_keys.cpp: see join_keys.h.
 */
#include <algorithm>

#include "search/plan/join_keys.h"

extern "C" {
#include "catalog/pg_type_d.h"
#include "nodes/makefuncs.h"
#include "optimizer/clauses.h"
#include "optimizer/cost.h"
#include "optimizer/optimizer.h"
#include "optimizer/plancat.h"
#include "optimizer/restrictinfo.h"
#include "optimizer/subselect.h"
#include "parser/parse_oper.h"
#include "parser/parsetree.h"
#include "rewrite/rewriteManip.h"
#include "utils/lsyscache.h"
}

#include "pg/row_set.h"
#include "search/plan/missed_rows.h"
#include "search/plan/query_level.h"
#include "search/run/key_list.h"

namespace vecext::search {

namespace {

/* It marks a query of keys in stmt_location, which only a whole statement uses. */
constexpr int kQueryOfKeys = -3;

struct KeyJoin {
	Expr *own = nullptr, *key = nullptr;
	const RelOptInfo *other = nullptr; /* the table of `key` */
	Oid op = InvalidOid, collation = InvalidOid;
	double share = 1;    /* of the own rows, those that have a partner */
	List *further = NIL; /* SubLinks for the joins of the other table */
};

/* A bound on a distance has one, and an index may answer that approximately. */
bool is_float_operator(Node *node)
{
	return IsA(node, OpExpr) && castNode(OpExpr, node)->opresulttype == FLOAT8OID;
}

/* Null unless the member is a column. */
const RelOptInfo *table_of_member(const PlannerInfo *root, const EquivalenceMember *member)
{
	Expr *column = without_relabeling(member->em_expr);
	return IsA(column, Var) && !member->em_is_child ? root->simple_rel_array[castNode(Var, column)->varno] : nullptr;
}

/* A key may also be computed from one table's columns. Beside a policy, it must not be able to leak a row. */
const RelOptInfo *table_of_key(const PlannerInfo *root, const EquivalenceMember *member)
{
	auto *key = reinterpret_cast<Node *>(member->em_expr);
	int table = 0;
	const bool is_computed = bms_get_singleton_member(member->em_relids, &table) && !contain_subplans(key) &&
							 !has_node(key, [](Node *node) { return IsA(node, PlaceHolderVar); }) &&
							 !has_node(key, is_float_operator) && !contain_volatile_functions(key) &&
							 (root->qual_security_level == 0 || !contain_leaked_vars(key));
	return is_computed ? root->simple_rel_array[table] : table_of_member(root, member);
}

/* They include its policies. */
Node *all_conditions(const RelOptInfo *rel)
{
	return reinterpret_cast<Node *>(make_ands_explicit(extract_actual_clauses(rel->baserestrictinfo, false)));
}

/* A LATERAL subquery can leave another table's columns among the conditions. */
bool has_repeatable_scan(const PlannerInfo *root, const RelOptInfo *rel)
{
	const RangeTblEntry *table = planner_rt_fetch(rel->relid, root);
	return table->rtekind == RTE_RELATION && table->relkind == RELKIND_RELATION && !table->inh &&
		   table->tablesample == nullptr && bms_is_empty(rel->lateral_relids) && !is_missed_by_joins(root, rel) &&
		   !contain_subplans(all_conditions(rel)) && !contain_volatile_functions(all_conditions(rel));
}

Node *for_first_table(const void *expression, const RelOptInfo *rel)
{
	auto *copy = static_cast<Node *>(copyObjectImpl(expression));
	ChangeVarNodes(copy, static_cast<int>(rel->relid), 1, 0);
	return copy;
}

Query *query_of_keys(const PlannerInfo *root, const RelOptInfo *other, Expr *key, const List *further = NIL)
{
	auto *table = static_cast<RangeTblEntry *>(copyObjectImpl(planner_rt_fetch(other->relid, root)));
	table->securityQuals = NIL; /* they are among its conditions */
	RangeTblRef *reference = makeNode(RangeTblRef);
	reference->rtindex = 1;
	Query *query = makeNode(Query);
	query->commandType = CMD_SELECT;
	query->stmt_location = kQueryOfKeys;
	query->rtable = list_make1(table);
	pg::share_privileges(root->parse, query);
	Expr *conditions = make_ands_explicit(list_concat(extract_actual_clauses(other->baserestrictinfo, false), further));
	query->jointree = makeFromExpr(list_make1(reference), for_first_table(conditions, other));
	query->hasSubLinks = further != NIL;
	query->targetList =
		list_make1(makeTargetEntry(reinterpret_cast<Expr *>(for_first_table(key, other)), 1, pstrdup("key"), false));
	return query;
}

Node *as_sublink(const PlannerInfo *root, const KeyJoin &join)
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
	in->subselect = reinterpret_cast<Node *>(query_of_keys(root, join.other, join.key, join.further));
	in->location = -1;
	return reinterpret_cast<Node *>(in);
}

/* PostgreSQL plans EXISTS both as a list and as the lookup of one row's key. */
Node *as_exists(const PlannerInfo *root, const KeyJoin &join)
{
	Query *keys = query_of_keys(root, join.other, join.key, join.further);
	auto *own = static_cast<Node *>(copyObjectImpl(join.own));
	IncrementVarSublevelsUp(own, 1, 0);
	Expr *test = make_opclause(join.op, BOOLOID, false, reinterpret_cast<Expr *>(own),
							   linitial_node(TargetEntry, keys->targetList)->expr, InvalidOid, join.collation);
	keys->jointree->quals = make_and_qual(keys->jointree->quals, reinterpret_cast<Node *>(test));
	SubLink *exists = makeNode(SubLink);
	exists->subLinkType = EXISTS_SUBLINK;
	exists->subselect = reinterpret_cast<Node *>(keys);
	exists->location = -1;
	return reinterpret_cast<Node *>(exists);
}

/* A small table is listed faster than a lookup is planned. Under a policy, a lookup could show a hidden row's key to
 * the other table's conditions. */
Node *as_condition(const PlannerInfo *root, const KeyJoin &join)
{
	constexpr double kSmallTable = 500;
	return join.other->tuples > kSmallTable && root->qual_security_level == 0 ? as_exists(root, join)
																			  : as_sublink(root, join);
}

/* Follows the joins from table to table, and comes to each table once. */
struct JoinWalk {
	PlannerInfo *root;
	Relids searched; /* the table, and those whose current row its search has */
	Relids seen = searched;
	bool is_complete = true;

	/* Keeps the most selective join with each other table. False if this one can give no keys. */
	bool add_join(const EquivalenceClass *equals, const EquivalenceMember *own, const EquivalenceMember *key,
				  ArenaVector<KeyJoin> &joins) const
	{
		const RelOptInfo *rel = table_of_member(root, own), *other = table_of_key(root, key);
		const Oid op = get_opfamily_member(linitial_oid(equals->ec_opfamilies), own->em_datatype, key->em_datatype,
										   BTEqualStrategyNumber);
		if (rel == nullptr || other == nullptr || equals->ec_broken || !can_list_keys(root, other) || !OidIsValid(op) ||
			(root->qual_security_level > 0 && !get_func_leakproof(get_opcode(op))))
			return false;
		const double share = other->rows * restriction_selectivity(root, op, list_make2(own->em_expr, key->em_expr),
																   equals->ec_collation, static_cast<int>(rel->relid));
		const KeyJoin join = {own->em_expr, key->em_expr,         other,
							  op,           equals->ec_collation, equals->ec_has_const ? 1 : share};
		if (KeyJoin *known = std::ranges::find(joins, other, &KeyJoin::other); known == joins.end())
			joins.push_back(join);
		else if (join.share < known->share)
			*known = join;
		return true;
	}

	/* Leaves out a table without conditions that has a partner for most rows. */
	ArenaVector<KeyJoin> joins_that_filter(const RelOptInfo *rel, bool by_constants = false)
	{
		constexpr double kMostRows = 0.4;
		auto joins = pg::new_vector<KeyJoin>(), filtering = joins;
		ListCell *cell, *first, *second;
		foreach (cell, rel->joininfo)
			if (const RestrictInfo *condition = lfirst_node(RestrictInfo, cell); condition->is_pushed_down)
				is_complete &= bms_is_subset(condition->required_relids, searched);
		foreach (cell, rel->has_eclass_joins ? root->eq_classes : NIL) {
			const auto *equals = lfirst_node(EquivalenceClass, cell);
			foreach (first, equals->ec_has_const == by_constants ? equals->ec_members : NIL) {
				const auto *own = lfirst_node(EquivalenceMember, first);
				foreach (second, bms_overlap(own->em_relids, rel->relids) ? equals->ec_members : NIL)
					if (const auto *key = lfirst_node(EquivalenceMember, second);
						!key->em_is_child && !bms_is_subset(key->em_relids, seen))
						is_complete &= add_join(equals, own, key, joins);
			}
		}
		for (const KeyJoin &join : joins)
			seen = bms_union(seen, join.other->relids);
		for (KeyJoin &join : joins) {
			for (const KeyJoin &next : joins_that_filter(join.other)) {
				join.further = lappend(join.further, as_sublink(root, next));
				join.share *= std::min(next.share, 1.0);
			}
			if (join.other->baserestrictinfo != NIL || join.further != NIL || join.share < kMostRows)
				filtering.push_back(join);
		}
		return filtering;
	}
};

} /* namespace */

JoinKeys join_keys(PlannerInfo *root, const RelOptInfo *rel, Relids outer)
{
	if (bms_membership(root->all_baserels) == BMS_SINGLETON)
		return {NIL, true};
	const RelOptInfo *named = root->simple_rel_array[bms_singleton_member(named_relation(rel))];
	if (is_missed_by_joins(root, named))
		return {};
	JoinWalk walk = {root, bms_union(named->relids, outer)};
	ArenaVector<KeyJoin> joins = walk.joins_that_filter(named);
	/* A join can skip whole partitions, which a list cannot. A row lock may find a newer key than the list has. */
	const bool takes_keys = rel == named && root->rowMarks == NIL;
	if (!joins.empty() && !takes_keys)
		return {};
	JoinKeys keys = {NIL, walk.is_complete && enable_nestloop};
	/* A join whose key equals a constant keeps all rows or none, as a check of one tenant's membership does. */
	if (takes_keys)
		for (const KeyJoin &join : walk.joins_that_filter(named, true))
			joins.push_back(join);
	for (const KeyJoin &join : joins) {
		auto *subplan = reinterpret_cast<Expr *>(SS_process_sublinks(root, as_condition(root, join), true));
		RestrictInfo *condition = make_simple_restrictinfo(root, subplan);
		condition->norm_selec = std::min(join.share, 1.0);
		condition->security_level = root->qual_security_level; /* as the join that it stands for */
		condition->leakproof = true;
		keys.conditions = lappend(keys.conditions, condition);
	}
	return keys;
}

/* Each search reads these pages, so they are likely to be cached. With the default random_page_cost, PostgreSQL would
 * rather scan a whole table than look up the partners of a few rows. */
void discount_lookups_of_keys(const PlannerInfo *root, RelOptInfo *rel)
{
	if (root->parse->stmt_location != kQueryOfKeys || rel->pages > static_cast<BlockNumber>(NBuffers) ||
		random_page_cost <= seq_page_cost)
		return;
	const double factor = seq_page_cost / random_page_cost;
	ListCell *cell = nullptr;
	foreach (cell, rel->pathlist)
		if (auto *path = static_cast<Path *>(lfirst(cell)); path->param_info != nullptr) {
			path->startup_cost *= factor;
			path->total_cost *= factor;
		}
}

/* Leakproof conditions may be tested in any order, and none of them is an approximate search. Without policies, no
 * order is prescribed. */
bool can_list_keys(const PlannerInfo *root, const RelOptInfo *other)
{
	return has_repeatable_scan(root, other) && (!contain_leaked_vars(all_conditions(other)) ||
												(planner_rt_fetch(other->relid, root)->securityQuals == NIL &&
												 !has_node(all_conditions(other), is_float_operator)));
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
