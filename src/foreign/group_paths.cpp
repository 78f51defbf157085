/*
 * group_paths.cpp: see group_paths.h.
 */
#include "foreign/paths.h"

#include "foreign/group_paths.h"

extern "C" {
#include "optimizer/optimizer.h"
#include "optimizer/pathnode.h"
#include "utils/lsyscache.h"
#include "utils/selfuncs.h"
#include "utils/typcache.h"
}

#include "foreign/aggregates.h"

namespace vecext::foreign {

namespace {

/* False unless each is grouped by its type's usual equality, and can be sorted. */
bool add_group_keys(const PlannerInfo *root, const List *clauses, ReadChoice *choice)
{
	ListCell *cell;
	foreach (cell, clauses) {
		Node *key = get_sortgroupclause_expr(lfirst_node(SortGroupClause, cell), root->processed_tlist);
		const TypeCacheEntry *type = lookup_type_cache(exprType(key), TYPECACHE_EQ_OPR | TYPECACHE_LT_OPR);
		const Oid collation = exprCollation(key);
		if (lfirst_node(SortGroupClause, cell)->eqop != type->eq_opr || !OidIsValid(type->lt_opr) ||
			type_is_array(type->type_id) || (OidIsValid(collation) && !get_collation_isdeterministic(collation)))
			return false;
		choice->keys = list_append_unique(choice->keys, key);
	}
	return true;
}

/* Adds the aggregates. True if the expression needs anything else of a row than its keys and those. */
bool needs_more_than_groups(Node *node, void *context)
{
	auto *choice = static_cast<ReadChoice *>(context);
	if (!node || list_member(choice->keys, node))
		return false;
	if (IsA(node, Aggref)) {
		choice->aggregates = list_append_unique(choice->aggregates, node);
		return parts_of_aggregate(castNode(Aggref, node), remote_of(choice->rel).special.id).empty();
	}
	return IsA(node, Var) || IsA(node, PlaceHolderVar) || IsA(node, GroupingFunc) ||
		   pg::walk_expression(node, needs_more_than_groups, context);
}

bool only_counts_rows(const ReadChoice &choice)
{
	ListCell *cell;
	foreach (cell, choice.aggregates)
		if (!parts_of_aggregate(lfirst_node(Aggref, cell), remote_of(choice.rel).special.id).front().counts_all_rows())
			return false;
	return choice.keys == NIL;
}

} /* namespace */

/* Its cost is below that of any scan, since the shards read the same rows and send fewer. */
void add_group_paths(PlannerInfo *root, UpperRelationKind stage, RelOptInfo *input, RelOptInfo *output, void *extra)
{
	const Query *query = root->parse;
	const bool is_distinct = stage == UPPERREL_DISTINCT && !query->hasDistinctOn && !query->hasTargetSRFs;
	if ((stage != UPPERREL_GROUP_AGG && !is_distinct) || input->reloptkind != RELOPT_BASEREL || !input->fdw_private ||
		IS_DUMMY_REL(input) || remote_of(input).has_local_conditions || root->hasPseudoConstantQuals ||
		query->groupingSets)
		return;
	ReadChoice choice{input, rows::Read::kGroups};
	PathTarget *result = is_distinct ? input->cheapest_total_path->pathtarget : output->reltarget;
	choice.having = is_distinct ? NIL : reinterpret_cast<List *>(static_cast<GroupPathExtraData *>(extra)->havingQual);
	if (!add_group_keys(root, is_distinct ? query->distinctClause : query->groupClause, &choice) ||
		needs_more_than_groups(reinterpret_cast<Node *>(list_make2(result->exprs, choice.having)), &choice) ||
		(choice.keys == NIL && choice.aggregates == NIL))
		return;
	if (only_counts_rows(choice))
		choice.kind = rows::Read::kCount;
	if (const SentParts parts(root, choice, input->baserestrictinfo); !parts.has_choice || parts.local)
		return;
	ForeignPath *path = new_path(output, choice, nullptr, kRequestCost / 2, 0);
	path->path.pathtarget = result;
	path->path.rows = choice.keys ? estimate_num_groups(root, choice.keys, input->rows, nullptr, nullptr) : 1;
	add_path(output, &path->path);
}

} /* namespace vecext::foreign */
