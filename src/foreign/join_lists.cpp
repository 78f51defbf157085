/*
 * join_lists.cpp: see join_lists.h.
 */
#include "foreign/scan.h"

#include "foreign/join_lists.h"

extern "C" {
#include "nodes/makefuncs.h"
#include "optimizer/optimizer.h"
#include "optimizer/restrictinfo.h"
#include "utils/lsyscache.h"
#include "utils/selfuncs.h"
#include "utils/typcache.h"
}

#include "search/plan/id_conditions.h"
#include "search/plan/join_keys.h"

namespace vecext::foreign {

namespace {

struct ListedKey {
	Expr *own = nullptr, *key = nullptr;
	const RelOptInfo *other = nullptr;
	Oid op = InvalidOid, collation = InvalidOid;
	double share = 1;
};

/* A column, perhaps as a wider type or an id. So it fails for no row, and is NULL where an outer join adds NULLs. */
bool is_column_as_key(const void *expression)
{
	const auto *call = static_cast<const FuncExpr *>(expression);
	if (IsA(call, RelabelType))
		return is_column_as_key(static_cast<const RelabelType *>(expression)->arg);
	if (!IsA(call, FuncExpr))
		return IsA(call, Var);
	return list_length(call->args) == 1 && func_strict(call->funcid) &&
		   (get_func_leakproof(call->funcid) || search::makes_id_key(call->funcid)) &&
		   is_column_as_key(linitial(call->args));
}

/* Nothing tells how many points share a payload's value, so each list that fits a request counts as selective. */
double share_with_keys(const RelOptInfo *rel, const Expr *own, double keys)
{
	constexpr double kMostPayloadKeys = 20'000, kPointsOfPayloadKey = 10, kMostShare = 0.4;
	if (is_id(rel, own))
		return keys < kMostJoinKeys && keys < rel->rows ? keys / rel->tuples : 1;
	return keys < std::min(kMostPayloadKeys, rel->rows) ? std::min(keys * kPointsOfPayloadKey / rel->tuples, kMostShare)
														: 1;
}

ListedKey listed_key(PlannerInfo *root, RelOptInfo *rel, RestrictInfo *join)
{
	const auto *equality = castNode(OpExpr, join->clause);
	const bool is_left = bms_equal(join->left_relids, rel->relids);
	ListedKey found = {static_cast<Expr *>(is_left ? linitial(equality->args) : lsecond(equality->args)),
					   static_cast<Expr *>(is_left ? lsecond(equality->args) : linitial(equality->args)), nullptr,
					   is_left ? equality->opno : get_commutator(equality->opno), equality->inputcollid};
	const Oid type = exprType(reinterpret_cast<Node *>(found.key));
	int other = 0;
	if (!bms_get_singleton_member(is_left ? join->right_relids : join->left_relids, &other) || !OidIsValid(found.op) ||
		!is_column_as_key(found.key) || !OidIsValid(get_array_type(type)) || !listed_type(get_array_type(type)) ||
		!restriction_is_securely_promotable(join, rel))
		return {};
	found.other = root->simple_rel_array[other];
	if (found.other && search::can_list_keys(root, found.other))
		found.share = share_with_keys(
			rel, found.own, estimate_num_groups(root, list_make1(found.key), found.other->rows, nullptr, nullptr));
	return found;
}

} /* namespace */

List *key_joins(PlannerInfo *root, RelOptInfo *rel)
{
	const auto is_id_member = [](PlannerInfo *, RelOptInfo *own, EquivalenceClass *, EquivalenceMember *member,
								 void *) { return is_id(own, member->em_expr); };
	const auto is_other_member = [](PlannerInfo *, RelOptInfo *own, EquivalenceClass *, EquivalenceMember *member,
									void *) { return !is_id(own, member->em_expr); };
	List *joins = NIL;
	ListCell *cell;
	foreach (cell, list_concat_unique_ptr(search::movable_join_conditions(root, rel, is_id_member),
										  search::movable_join_conditions(root, rel, is_other_member)))
		if (!bms_is_subset(lfirst_node(RestrictInfo, cell)->clause_relids, rel->relids))
			joins = lappend(joins, lfirst(cell));
	return joins;
}

/* Each partition would plan and fetch the keys again. A row lock may find a newer key than the list has. */
std::optional<JoinList> join_list(PlannerInfo *root, RelOptInfo *rel, const List *joins)
{
	constexpr double kMostUsefulShare = 0.5;
	const int written = root->parse->resultRelation;
	if (rel->reloptkind != RELOPT_BASEREL || root->parse->rowMarks ||
		(written != 0 && !std::cmp_equal(written, rel->relid)))
		return std::nullopt;
	ListedKey best;
	ListCell *cell;
	foreach (cell, joins) {
		RestrictInfo *join = lfirst_node(RestrictInfo, cell);
		if (join->mergeopfamilies == NIL || !join->can_join ||
			(!bms_equal(join->left_relids, rel->relids) && !bms_equal(join->right_relids, rel->relids)))
			continue;
		if (const ListedKey found = listed_key(root, rel, join); found.share < best.share)
			best = found;
	}
	if (best.share > kMostUsefulShare)
		return std::nullopt;
	Expr *keys = search::array_of_keys(root, best.other, best.key, kMostJoinKeys);
	ScalarArrayOpExpr *any = makeNode(ScalarArrayOpExpr);
	any->opno = best.op;
	any->opfuncid = get_opcode(best.op);
	any->useOr = true;
	any->inputcollid = best.collation;
	any->args = list_make2(best.own, keys);
	any->location = -1;
	return JoinList{&any->xpr, best.share, llast_node(SubPlan, root->init_plans)};
}

} /* namespace vecext::foreign */
