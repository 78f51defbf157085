/*
 * plans.cpp: see plans.h.
 */
#include "foreign/paths.h"

#include "foreign/plans.h"

extern "C" {
#include "catalog/pg_type.h"
#include "nodes/makefuncs.h"
#include "optimizer/optimizer.h"
#include "optimizer/planmain.h"
#include "optimizer/prep.h"
}

#include "foreign/remote_read.h"
#include "search/plan/late_rows.h"
#include "search/plan/rows_wanted.h"

namespace vecext::foreign {

namespace {

/* Numbers up to 0 stand for the whole row and for system columns. */
List *needed_columns(const RelOptInfo *rel, List *local_conditions)
{
	Bitmapset *used = nullptr;
	for (List *user : {rel->reltarget->exprs, local_conditions})
		pull_varattnos(reinterpret_cast<Node *>(user), rel->relid, &used);
	List *numbers = NIL;
	for (int member = -1; (member = bms_next_member(used, member)) >= 0;)
		numbers = lappend_int(numbers, member + FirstLowInvalidHeapAttributeNumber);
	return numbers;
}

List *columns_and(const RelOptInfo *rel, const List *more)
{
	TupleDesc table = remote_of(rel).columns;
	List *entries = NIL;
	const auto add = [&entries](void *value) {
		entries = lappend(entries, makeTargetEntry(static_cast<Expr *>(value),
												   static_cast<AttrNumber>(list_length(entries) + 1), nullptr, false));
	};
	for (int i = 0; i < table->natts; i++)
		if (const FormData_pg_attribute *column = TupleDescAttr(table, i); column->attisdropped)
			add(makeBoolConst(false, true));
		else
			add(makeVar(static_cast<int>(rel->relid), column->attnum, column->atttypid, column->atttypmod,
						column->attcollation, 0));
	ListCell *cell;
	foreach (cell, more)
		add(copyObjectImpl(lfirst(cell)));
	return entries;
}

/* Adds the constant parts of the LIMIT to the plan's rows. Returns those that only the executor knows. */
List *plan_limit(PlannerInfo *root, ScanPlan *plan)
{
	List *open = NIL;
	ListCell *cell;
	foreach (cell, search::counts_of_limit(root)) {
		const auto *count = reinterpret_cast<Const *>(eval_const_expressions(root, static_cast<Node *>(lfirst(cell))));
		if (IsA(count, Const) && !count->constisnull)
			plan->rows += static_cast<int>(std::clamp<int64>(DatumGetInt64(count->constvalue), 0, rows::kMaxLimit));
		else
			open = lappend(open, copyObjectImpl(count));
	}
	return open;
}

ScanPlan plan_of_path(PlannerInfo *root, const Path &path, const ReadChoice &choice, const SentParts &parts)
{
	const RelOptInfo *rel = choice.rel;
	const PlanRowMark *mark = get_plan_rowmark(root->rowMarks, rel->relid);
	ScanPlan plan{};
	plan.kind = choice.kind;
	plan.locks_rows = mark != nullptr && mark->strength != LCS_NONE;
	plan.ids_from_join = choice.join_keys != nullptr && parts.id_test == choice.join_keys;
	plan.table = remote_of(rel).table;
	plan.user = rel->userid;
	plan.needs = parts.trees.needs();
	plan.order = parts.order;
	plan.conditions = parts.conditions;
	plan.join_keys = parts.join_keys;
	plan.additions = parts.additions;
	plan.keys = list_length(choice.keys);
	if (choice.kind == rows::Read::kNearest) {
		const auto *key = linitial_node(PathKey, root->query_pathkeys);
		plan.direction = {!pg::sorts_ascending(key), key->pk_nulls_first};
		plan.sorted_above = search::places_late_rows(root);
		plan.rows = static_cast<int>(search::rows_ahead(root));
	} else if (choice.kind != rows::Read::kFirst) {
		const double wanted =
			rows::is_scan(choice.kind) && (path.pathkeys || !root->query_pathkeys) ? search::rows_wanted(root) : 0;
		plan.rows = static_cast<int>(wanted > 0 ? std::min<double>(wanted, ReadRequest::kUsualLimit)
												: ReadRequest::kUsualLimit);
	}
	return plan;
}

Const *bytes_constant(std::string_view bytes)
{
	return makeConst(BYTEAOID, -1, InvalidOid, -1, bytea_of(bytes), false, false);
}

List *list_if(void *item)
{
	return item ? list_make1(item) : NIL;
}

} /* namespace */

ForeignScan *make_plan(PlannerInfo *root, RelOptInfo *planned, Oid, ForeignPath *path, List *result, List *clauses,
					   Plan *outer)
{
	const ReadChoice &choice = choice_of(path);
	RelOptInfo *rel = choice.rel;
	const ParamPathInfo *joined = path->path.param_info;
	const SentParts parts(
		root, choice, joined ? list_concat_copy(joined->ppi_clauses, rel->baserestrictinfo) : rel->baserestrictinfo);
	ScanPlan plan = plan_of_path(root, path->path, choice, parts);
	List *orders = choice.distance ? list_make1(choice.distance) : choice.orders, *descents = NIL;
	for (int i = 0; i < list_length(orders); i++)
		descents = lappend_int(descents, pg::sorts_ascending(list_nth_node(PathKey, root->query_pathkeys, i)) ? 0 : 1);

	const List *const in_parts[kScanExpressionParts] = {parts.trees.values(),
														list_if(parts.ids),
														orders ? plan_limit(root, &plan) : NIL,
														list_if(parts.id_test),
														parts.tests,
														list_if(plan.ids_from_join ? nullptr : choice.join_keys),
														orders};
	List *expressions = NIL, *lengths = NIL;
	for (const List *part : in_parts) {
		expressions = list_concat(expressions, part);
		lengths = lappend_int(lengths, list_length(part));
	}

	List *local = choice.having; /* in the planner's order, which puts policies first */
	ListCell *cell;
	foreach (cell, clauses)
		if (list_member_ptr(parts.local, lfirst(cell)))
			local = lappend(local, lfirst_node(RestrictInfo, cell)->clause);
	List *columns = IS_UPPER_REL(planned) ? NIL : needed_columns(rel, local);
	const bool is_plain = columns == NIL || linitial_int(columns) > 0;
	List *more = IS_UPPER_REL(planned) ? list_concat_copy(choice.keys, choice.aggregates)
									   : list_if(is_plain && !joined ? choice.distance : nullptr);
	List *kept = list_make5(bytes_constant({reinterpret_cast<char *>(&plan), sizeof(plan)}),
							bytes_constant(parts.trees.out().bytes()), lengths, parts.trees.forms(), columns);
	List *rechecked = is_plain ? NIL : list_concat(list_if(plan.ids_from_join ? nullptr : parts.id_test), parts.tests);
	return make_foreignscan(result, local, IS_UPPER_REL(planned) ? 0 : rel->relid, expressions, lappend(kept, descents),
							more ? columns_and(rel, more) : NIL, rechecked, outer);
}

} /* namespace vecext::foreign */
