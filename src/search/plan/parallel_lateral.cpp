/*
 * parallel_lateral.cpp: see parallel_lateral.h.
 */
#include "search/plan/parallel_lateral.h"

extern "C" {
#include "catalog/pg_class.h"
#include "optimizer/clauses.h"
#include "optimizer/cost.h"
#include "optimizer/optimizer.h"
#include "optimizer/pathnode.h"
#include "optimizer/paths.h"
#include "utils/lsyscache.h"
}

#include "search/plan/vector_plan.h"

namespace vecext::search {

namespace {

/* Whether a path is a search of one table or its partitions. Other paths could hide a Gather. */
bool is_search_path(const Path *path)
{
	switch (nodeTag(path)) {
	case T_SubqueryScanPath:
		return is_search_path(reinterpret_cast<const SubqueryScanPath *>(path)->subpath);
	case T_LimitPath:
		return is_search_path(reinterpret_cast<const LimitPath *>(path)->subpath);
	case T_ProjectionPath:
		return is_search_path(reinterpret_cast<const ProjectionPath *>(path)->subpath);
	case T_MergeAppendPath:
		break;
	default:
		return is_vector_path(path);
	}
	bool searches = false;
	ListCell *cell;
	foreach (cell, reinterpret_cast<const MergeAppendPath *>(path)->subpaths) {
		const auto *part = static_cast<const Path *>(lfirst(cell));
		if (is_search_path(part))
			searches = true;
		else if (part->pathtype != T_SeqScan && part->pathtype != T_IndexScan && part->pathtype != T_BitmapHeapScan)
			return false;
	}
	return searches;
}

bool can_workers_read(const RangeTblEntry *rte)
{
	return rte->rtekind == RTE_RELATION && rte->relkind != RELKIND_FOREIGN_TABLE && rte->tablesample == nullptr &&
		   get_rel_persistence(rte->relid) != RELPERSISTENCE_TEMP;
}

/* The subquery's own paths do not tell, because they take the outer row's columns for the leader's parameters. */
bool can_run_in_worker(PlannerInfo *root, const RelOptInfo *rel, const RangeTblEntry *rte)
{
	const PlannerInfo *inner = rel->subroot;
	for (int i = 1; i < inner->simple_rel_array_size; i++)
		if (inner->simple_rel_array[i] != nullptr && !can_workers_read(inner->simple_rte_array[i]))
			return false;
	Node *const query = reinterpret_cast<Node *>(rte->subquery);
	/* A worker gets no values from the levels above the join. */
	for (int level = 2; level < static_cast<int>(inner->query_level); level++)
		if (contain_vars_of_level(query, level))
			return false;
	return inner->init_plans == NIL && is_parallel_safe(root, query) &&
		   is_parallel_safe(root, reinterpret_cast<Node *>(rel->baserestrictinfo)) &&
		   is_parallel_safe(root, reinterpret_cast<Node *>(rel->reltarget->exprs));
}

/* add_partial_path() would free the paths that this one beats, but the table's Gather may use them already. */
void insert_partial_path(RelOptInfo *rel, Path *path)
{
	int place = 0;
	while (place < list_length(rel->partial_pathlist) &&
		   static_cast<const Path *>(list_nth(rel->partial_pathlist, place))->total_cost <= path->total_cost)
		place++;
	rel->partial_pathlist = list_insert_nth(rel->partial_pathlist, place, path);
}

/* PostgreSQL chooses the workers by a table's pages, which say little about the searches for its rows. */
void divide_outer_table(PlannerInfo *root, RelOptInfo *outer)
{
	constexpr double kPagesPerSearch = 2;
	const RangeTblEntry *rte = root->simple_rte_array[outer->relid];
	if (!outer->consider_parallel || outer->lateral_relids != nullptr || IS_DUMMY_REL(outer) ||
		!can_workers_read(rte) || rte->inh)
		return;
	const int workers =
		compute_parallel_worker(outer, outer->rows * kPagesPerSearch, -1, max_parallel_workers_per_gather);
	if (workers > 0)
		insert_partial_path(outer, create_seqscan_path(root, outer, nullptr, workers));
}

} /* namespace */

void share_lateral_searches(PlannerInfo *root, RelOptInfo *rel, const RangeTblEntry *rte)
{
	/* Without a LIMIT, the planner may have moved further conditions into the subquery. */
	if (rte->rtekind != RTE_SUBQUERY || rel->reloptkind != RELOPT_BASEREL || rel->direct_lateral_relids == nullptr ||
		rel->subroot == nullptr || rte->subquery->limitCount == nullptr || !root->glob->parallelModeOK ||
		!can_run_in_worker(root, rel, rte))
		return;
	bool searches = false;
	ListCell *cell;
	foreach (cell, rel->pathlist)
		if (auto *path = static_cast<Path *>(lfirst(cell)); is_search_path(path))
			searches = path->parallel_safe = true;
	if (!searches)
		return;
	rel->consider_parallel = true;
	for (int i = -1; (i = bms_next_member(rel->direct_lateral_relids, i)) >= 0;)
		if (RelOptInfo *outer = root->simple_rel_array[i])
			divide_outer_table(root, outer);
}

} /* namespace vecext::search */
