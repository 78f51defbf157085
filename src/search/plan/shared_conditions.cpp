/*
 * shared_conditions.cpp: see shared_conditions.h.
 */
#include "search/plan/shared_conditions.h"

extern "C" {
#include "optimizer/clauses.h"
#include "optimizer/optimizer.h"
}

#include "inverted/pages/options.h"
#include "search/plan/search_goal.h"

namespace vecext::search {

namespace {

/* A recheck may come before the policy, so it must not fail on a hidden row. && fails on other dimensions. The
 * expression of a partial index may fail on the other rows. */
bool shares_matches(const IndexOptInfo *info)
{
	if (!is_exact_inverted(info) || info->hypothetical || !inverted::is_text(inverted::opclass_traits(info).kind) ||
		(info->indpred != NIL && contain_leaked_vars(reinterpret_cast<Node *>(info->indexprs))))
		return false;
	Relation index = index_open(info->indexoid, NoLock); /* the planner holds a lock */
	const bool shares = inverted::option_sharing(index) != inverted::Sharing::kOff;
	index_close(index, NoLock);
	return shares;
}

/* The mark is on the condition, so it would open an unshared index of the same column too. */
bool is_only_for_shared_indexes(PlannerInfo *root, RelOptInfo *rel, Expr *clause)
{
	ListCell *cell;
	foreach (cell, rel->indexlist)
		if (IndexOptInfo *index = lfirst_node(IndexOptInfo, cell);
			is_exact_inverted(index) && match_overlap(root, index, clause) != nullptr && !shares_matches(index))
			return false;
	return true;
}

/* Each item is a RestrictInfo, or below OR an AND of them. True if any was marked. */
bool trust_overlaps(PlannerInfo *root, IndexOptInfo *index, const List *conditions)
{
	check_stack_depth();
	bool has_marked = false;
	ListCell *cell;
	foreach (cell, conditions) {
		if (IsA(lfirst(cell), BoolExpr)) {
			has_marked |= trust_overlaps(root, index, lfirst_node(BoolExpr, cell)->args);
			continue;
		}
		RestrictInfo *condition = lfirst_node(RestrictInfo, cell);
		if (condition->orclause != nullptr)
			has_marked |= trust_overlaps(root, index, castNode(BoolExpr, condition->orclause)->args);
		else if (match_overlap(root, index, condition->clause) != nullptr &&
				 is_only_for_shared_indexes(root, index->rel, condition->clause))
			has_marked = condition->leakproof = true;
	}
	return has_marked;
}

} /* namespace */

void add_shared_paths(PlannerInfo *root, RelOptInfo *rel)
{
	if (root->qual_security_level == 0)
		return;
	bool has_marked = false;
	ListCell *cell;
	/* ALTER INDEX invalidates only the index, and a plan usually depends only on its tables. */
	foreach (cell, usable_indexes(rel, is_exact_inverted))
		root->glob->relationOids = lappend_oid(root->glob->relationOids, lfirst_node(IndexOptInfo, cell)->indexoid);
	foreach (cell, usable_indexes(rel, shares_matches))
		has_marked |= trust_overlaps(root, lfirst_node(IndexOptInfo, cell),
									 list_concat_copy(rel->baserestrictinfo, rel->joininfo));
	if (has_marked)
		create_index_paths(root, rel);
}

} /* namespace vecext::search */
