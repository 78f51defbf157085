/*
 * sent_parts.cpp: see sent_parts.h.
 */
#include "foreign/sent_parts.h"

extern "C" {
#include "catalog/pg_type.h"
#include "nodes/makefuncs.h"
#include "optimizer/clauses.h"
#include "optimizer/cost.h"
#include "optimizer/optimizer.h"
#include "optimizer/restrictinfo.h"
#include "utils/lsyscache.h"
}

#include "foreign/aggregates.h"
#include "search/plan/id_conditions.h"

namespace vecext::foreign {

namespace {

/* A table tests policies first, and then the cheapest conditions. Equal ones keep their order. */
List *in_table_order(PlannerInfo *root, const List *conditions)
{
	const auto rank = [root](void *condition) {
		QualCost cost;
		cost_qual_eval_node(&cost, static_cast<Node *>(condition), root);
		return std::pair(castNode(RestrictInfo, condition)->security_level, cost.per_tuple);
	};
	List *sorted = NIL;
	ListCell *cell;
	foreach (cell, conditions) {
		CHECK_FOR_INTERRUPTS();
		int place = list_length(sorted);
		while (place > 0 && rank(lfirst(cell)) < rank(list_nth(sorted, place - 1)))
			place--;
		sorted = list_insert_nth(sorted, place, lfirst(cell));
	}
	return sorted;
}

/* Of an integer, a uuid or a point_id with an id. */
bool is_id_equality(Oid op, const void *id, const void *value)
{
	const Oid type = exprType(static_cast<const Node *>(value));
	const Oid element = type_is_array(type) ? get_element_type(type) : type;
	return strcmp(get_opname(op), "=") == 0 && is_builtin_or_own(get_opcode(op)) &&
		   (element == INT2OID || element == INT4OID || element == INT8OID || element == UUIDOID ||
			element == exprType(static_cast<const Node *>(id)));
}

} /* namespace */

SentParts::SentParts(PlannerInfo *root, const ReadChoice &choice, const List *given)
	: trees(root, choice.rel), root_(root), rel_(choice.rel)
{
	if (choice.kind != rows::Read::kScan && choice.kind != rows::Read::kNearest && choice.kind != rows::Read::kCount)
		has_choice = trees.require_new();
	has_choice = has_choice && (!choice.distance || trees.add(choice.distance, TreeUse::kOrder, true));
	order = end_part(choice.distance ? 1 : 0);

	List *rest = NIL;
	ListCell *cell;
	foreach (cell, given)
		if (RestrictInfo *condition = lfirst_node(RestrictInfo, cell);
			!condition->pseudoconstant && !send(condition, false))
			rest = lappend(rest, condition);
	foreach (cell, in_table_order(root, rest))
		if (local || !send(lfirst_node(RestrictInfo, cell), true))
			local = lappend(local, lfirst(cell));
	conditions = end_part(list_length(tests));

	if (choice.join_keys && !take_as_ids(choice.join_keys)) {
		has_choice = has_choice && trees.add(choice.join_keys, TreeUse::kCondition, local == NIL);
		join_keys = end_part(1);
	}
	if (choice.kind == rows::Read::kFirst || choice.kind == rows::Read::kGroups)
		has_choice = has_choice && add_orders(choice.orders) && add_groups(choice);
	additions = end_part(0);
}

TreePart SentParts::end_part(int count)
{
	const TreePart before = std::exchange(written_, {0, trees.out().text->len, list_length(trees.values())});
	return {count, written_.bytes - before.bytes, written_.values - before.values};
}

bool SentParts::take_as_ids(Expr *clause)
{
	const auto *one = reinterpret_cast<const OpExpr *>(clause);
	const auto *many = reinterpret_cast<const ScalarArrayOpExpr *>(clause);
	if (id_test || (!IsA(one, OpExpr) && !(IsA(many, ScalarArrayOpExpr) && many->useOr)))
		return false;
	const List *sides = IsA(one, OpExpr) ? one->args : many->args;
	const bool is_left = is_id(rel_, linitial(sides));
	auto *id = static_cast<Expr *>(is_left ? linitial(sides) : llast(sides));
	auto *value = static_cast<Expr *>(is_left ? llast(sides) : linitial(sides));
	if (!is_id(rel_, id) || !trees.is_value(value) ||
		!is_id_equality(IsA(one, OpExpr) ? one->opno : many->opno, id, value) ||
		contain_volatile_functions(reinterpret_cast<Node *>(value)) ||
		contain_subplans(reinterpret_cast<Node *>(value)))
		return false;
	id_test = clause;
	ids = value;
	return true;
}

bool SentParts::send(RestrictInfo *condition, bool may_fail)
{
	Expr *clause = search::as_id_list(root_, condition->clause);
	if (!restriction_is_securely_promotable(condition, rel_))
		return false;
	if (take_as_ids(clause))
		return true;
	if (!trees.add(clause, TreeUse::kCondition, may_fail))
		return false;
	tests = lappend(tests, clause);
	return true;
}

bool SentParts::add_orders(const List *orders)
{
	const Message &out = trees.out();
	out.number(list_length(orders));
	for (int i = 0; i < list_length(orders); i++) {
		auto *expression = static_cast<Expr *>(list_nth(orders, i));
		const PathKey *key = list_nth_node(PathKey, root_->query_pathkeys, i);
		if (!trees.add_sorted(expression, key->pk_eclass->ec_collation))
			return false;
		out.number(!pg::sorts_ascending(key));
		out.number(key->pk_nulls_first);
		out.number(exprType(reinterpret_cast<Node *>(expression)) == JSONBOID);
	}
	return true;
}

bool SentParts::add_groups(const ReadChoice &choice)
{
	const Message &out = trees.out();
	out.number(list_length(choice.keys));
	ListCell *cell;
	foreach (cell, choice.keys)
		if (!trees.add(static_cast<Expr *>(lfirst(cell)), TreeUse::kOrder, true))
			return false;
	List *parts = NIL;
	foreach (cell, choice.aggregates)
		for (PartialAggregate &part : parts_of_aggregate(lfirst_node(Aggref, cell), remote_of(rel_).special.id))
			parts = lappend(parts, &part);
	out.number(list_length(parts));
	foreach (cell, parts) {
		const auto &part = *static_cast<const PartialAggregate *>(lfirst(cell));
		out.field(rows::kAggregates[part.kind]);
		out.number(part.counts_all_rows() ? 0 : part.filter ? 2 : 1);
		if (part.counts_all_rows())
			continue;
		Expr *argument = part.argument ? part.argument : reinterpret_cast<Expr *>(makeBoolConst(true, false));
		if (!(part.is_extreme() ? trees.add_sorted(argument, part.collation)
								: trees.add(argument, TreeUse::kOrder, true)) ||
			(part.filter && !trees.add(part.filter, TreeUse::kCondition, true)))
			return false;
	}
	return true;
}

} /* namespace vecext::foreign */
