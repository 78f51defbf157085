/*
 * reorder_path.cpp: see reorder_path.h.
 */
#include "search/plan/reorder_path.h"

extern "C" {
#include "catalog/pg_type_d.h"
#include "optimizer/clauses.h"
#include "optimizer/optimizer.h"
#include "optimizer/pathnode.h"
#include "optimizer/paths.h"
#include "optimizer/tlist.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
}

#include "search/plan/cutoff.h"
#include "search/plan/rows_wanted.h"
#include "search/run/reorder.h"

namespace vecext::search {

namespace {

/* Null for scans and joins. */
Path **input_of(Path *path)
{
	switch (nodeTag(path)) {
	case T_LimitPath:
		return &castNode(LimitPath, path)->subpath;
	case T_LockRowsPath:
		return &castNode(LockRowsPath, path)->subpath;
	case T_ProjectionPath:
		return &castNode(ProjectionPath, path)->subpath;
	case T_ProjectSetPath:
		return &castNode(ProjectSetPath, path)->subpath;
	case T_SortPath:
	case T_IncrementalSortPath:
		return &reinterpret_cast<SortPath *>(path)->subpath;
	case T_GatherMergePath:
		return &castNode(GatherMergePath, path)->subpath;
	case T_WindowAggPath:
		return &castNode(WindowAggPath, path)->subpath;
	case T_UpperUniquePath:
		return &castNode(UpperUniquePath, path)->subpath;
	case T_GroupPath:
		return &castNode(GroupPath, path)->subpath;
	case T_AggPath:
		return &castNode(AggPath, path)->subpath;
	default:
		return nullptr;
	}
}

AttrNumber column_of_key(const PathKey *key, const List *columns)
{
	ListCell *cell;
	foreach (cell, columns)
		if (find_ec_member_matching_expr(key->pk_eclass, lfirst_node(TargetEntry, cell)->expr, nullptr) != nullptr)
			return lfirst_node(TargetEntry, cell)->resno;
	elog(ERROR, "the input of Vector Reorder lacks the distance");
}

/* A column that is left out makes groups seem fewer, so more rows are read. */
void add_group_columns(List *clauses, const List *columns, ReorderPlan *plan)
{
	ListCell *cell;
	foreach (cell, columns) {
		const auto *column = lfirst_node(TargetEntry, cell);
		const SortGroupClause *clause = get_sortgroupref_clause_noerr(column->ressortgroupref, clauses);
		Oid function = InvalidOid;
		if (list_member_int(plan->group_columns, column->resno) || clause == nullptr || !clause->hashable ||
			!get_op_hash_functions(clause->eqop, &function, nullptr))
			continue;
		plan->group_columns = lappend_int(plan->group_columns, column->resno);
		plan->hash_functions = lappend_oid(plan->hash_functions, function);
	}
}

Plan *plan_reorder(PlannerInfo *root, RelOptInfo *, CustomPath *path, List *columns, List *, List *inputs)
{
	const auto *key = linitial_node(PathKey, root->query_pathkeys);
	const int16 strategy = pg::sorts_ascending(key) ? BTLessStrategyNumber : BTGreaterStrategyNumber;
	ReorderPlan plan = {};
	plan.key = column_of_key(key, columns);
	plan.sort_operator = get_opfamily_member(key->pk_opfamily, FLOAT8OID, FLOAT8OID, strategy);
	plan.nulls_first = key->pk_nulls_first;
	plan.keeps_all = root->parse->rowMarks != NIL;
	const Query *query = root->parse;
	if (List *groups = query->distinctClause != NIL ? query->distinctClause : query->groupClause) {
		plan.group_columns = list_make1_int(plan.key);
		plan.hash_functions = list_make1_oid(F_HASHFLOAT8);
		add_group_columns(groups, columns, &plan);
	}
	return plan_over(inputs, path, columns, encode_reorder(plan), &reorder_methods);
}

Plan *plan_cutoff(PlannerInfo *root, RelOptInfo *, CustomPath *path, List *columns, List *, List *inputs)
{
	const Cutoff &cutoff = *cutoff_of(root);
	ReorderPlan plan = {};
	plan.distance = tlist_member(cutoff.distance, columns)->resno;
	if (cutoff.key != nullptr)
		plan.key = tlist_member(cutoff.key, columns)->resno;
	plan.sort_operator = cutoff.sort_operator;
	add_group_columns(cutoff.groups, columns, &plan);
	plan.keeps_all = cutoff.groups != NIL && plan.group_columns == NIL;
	return plan_over(inputs, path, columns, encode_reorder(plan), &cutoff_methods);
}

const CustomPathMethods reorder_path_methods = {"Vector Reorder", plan_reorder, nullptr};
const CustomPathMethods cutoff_path_methods = {"Vector Cutoff", plan_cutoff, nullptr};

} /* namespace */

CustomPath *path_over(PlannerInfo *root, RelOptInfo *upper_rel, Path *input, const CustomPathMethods *methods)
{
	CustomPath *custom = makeNode(CustomPath);
	custom->path = *input;
	custom->path.type = T_CustomPath;
	custom->path.pathtype = T_CustomScan;
	custom->path.parent = upper_rel; /* a table would bring its conditions along */
	custom->path.parallel_aware = false;
	custom->custom_paths = list_make1(input);
	custom->custom_private = counts_of_limit(root);
	custom->methods = methods;
	return custom;
}

Plan *plan_over(const List *inputs, const CustomPath *path, List *columns, List *encoded,
				const CustomScanMethods *methods)
{
	CustomScan *scan = makeNode(CustomScan);
	scan->scan.plan.targetlist = columns;
	scan->scan.plan.lefttree = static_cast<Plan *>(linitial(inputs));
	scan->scan.plan.righttree = list_length(inputs) > 1 ? static_cast<Plan *>(lsecond(inputs)) : nullptr;
	scan->custom_scan_tlist = static_cast<List *>(copyObjectImpl(columns));
	scan->custom_exprs = static_cast<List *>(copyObjectImpl(path->custom_private));
	scan->custom_private = encoded;
	scan->methods = methods;
	return &scan->scan.plan;
}

Path *with_reorder(PlannerInfo *root, RelOptInfo *final_rel, Path *path)
{
	Path **place = &path;
	bool sorts_all = false;
	for (Path *above = path; Path **input = input_of(above); above = *input)
		if (!IsA(above, ProjectionPath) && !IsA(above, ProjectSetPath)) {
			place = input;
			sorts_all = IsA(above, SortPath);
		}
	/* A search gives one key. Paths share their inputs, so the node may be there already. */
	const List *order = (*place)->pathkeys;
	if (!sorts_all && list_length(order) == 1 && linitial(order) == linitial(root->query_pathkeys) &&
		!has_reorder(path))
		*place = &path_over(root, final_rel, *place, &reorder_path_methods)->path;
	return path;
}

bool has_reorder(Path *path)
{
	while (Path **input = input_of(path))
		path = *input;
	return IsA(path, CustomPath) && castNode(CustomPath, path)->methods == &reorder_path_methods;
}

Path *make_cutoff_path(PlannerInfo *root, RelOptInfo *upper_rel, Path *input, double share)
{
	const Cutoff &cutoff = *cutoff_of(root);
	PathTarget *columns = copy_pathtarget(input->pathtarget);
	add_new_column_to_pathtarget(columns, cutoff.distance);
	if (cutoff.key != nullptr)
		add_new_column_to_pathtarget(columns, cutoff.key);
	input = &create_projection_path(root, input->parent, input, columns)->path;
	Path *path = &path_over(root, upper_rel, input, &cutoff_path_methods)->path;
	path->pathkeys = NIL; /* rows may be late */
	path->parallel_safe &= is_parallel_safe(root, reinterpret_cast<Node *>(cutoff.counts));
	path->rows = clamp_row_est(input->rows * share);
	path->total_cost = input->startup_cost + (input->total_cost - input->startup_cost) * share;
	return path;
}

} /* namespace vecext::search */
