/*
 * reorder_path.cpp: see reorder_path.h.
 */
#include "search/plan/reorder_path.h"

extern "C" {
#include "catalog/pg_type_d.h"
#include "optimizer/optimizer.h"
#include "optimizer/paths.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
}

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
void add_group_columns(const Query *query, const List *columns, ReorderPlan *plan)
{
	List *clauses = query->distinctClause != NIL ? query->distinctClause : query->groupClause;
	if (clauses == NIL)
		return;
	plan->group_columns = list_make1_int(plan->key);
	plan->hash_functions = list_make1_oid(F_HASHFLOAT8);
	ListCell *cell;
	foreach (cell, columns) {
		const auto *column = lfirst_node(TargetEntry, cell);
		const SortGroupClause *clause = get_sortgroupref_clause_noerr(column->ressortgroupref, clauses);
		Oid function = InvalidOid;
		if (column->resno == plan->key || clause == nullptr || !clause->hashable ||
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
	ReorderPlan plan = {
		.key = column_of_key(key, columns),
		.sort_operator = get_opfamily_member(key->pk_opfamily, FLOAT8OID, FLOAT8OID, strategy),
		.nulls_first = key->pk_nulls_first,
		.keeps_all = root->parse->rowMarks != NIL,
		.group_columns = NIL,
		.hash_functions = NIL,
	};
	add_group_columns(root->parse, columns, &plan);
	CustomScan *scan = makeNode(CustomScan);
	scan->scan.plan.targetlist = columns;
	scan->scan.plan.lefttree = static_cast<Plan *>(linitial(inputs));
	scan->custom_scan_tlist = static_cast<List *>(copyObjectImpl(columns));
	scan->custom_exprs = static_cast<List *>(copyObjectImpl(path->custom_private));
	scan->custom_private = encode_reorder(plan);
	scan->methods = &reorder_methods;
	return &scan->scan.plan;
}

const CustomPathMethods reorder_path_methods = {"Vector Reorder", plan_reorder, nullptr};

/* It costs what its input does: the paths above have their costs already. */
Path *make_reorder_path(PlannerInfo *root, RelOptInfo *final_rel, Path *input)
{
	CustomPath *custom = makeNode(CustomPath);
	custom->path = *input;
	custom->path.type = T_CustomPath;
	custom->path.pathtype = T_CustomScan;
	custom->path.parent = final_rel; /* a table would bring its conditions along */
	custom->path.parallel_aware = false;
	custom->custom_paths = list_make1(input);
	custom->custom_private = counts_of_limit(root);
	custom->methods = &reorder_path_methods;
	return &custom->path;
}

} /* namespace */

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
		*place = make_reorder_path(root, final_rel, *place);
	return path;
}

bool has_reorder(Path *path)
{
	while (Path **input = input_of(path))
		path = *input;
	return IsA(path, CustomPath) && castNode(CustomPath, path)->methods == &reorder_path_methods;
}

} /* namespace vecext::search */
