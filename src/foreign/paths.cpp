/*
 * paths.cpp: see paths.h.
 */
#include <new>
#include <utility>

#include "foreign/paths.h"

extern "C" {
#include "access/table.h"
#include "catalog/pg_type.h"
#include "nodes/makefuncs.h"
#include "optimizer/cost.h"
#include "optimizer/optimizer.h"
#include "optimizer/pathnode.h"
#include "optimizer/planmain.h"
#include "optimizer/restrictinfo.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/selfuncs.h"
#include "utils/timestamp.h"
#include "utils/typcache.h"
}

#include "foreign/client.h"
#include "foreign/tree.h"
#include "search/plan/id_conditions.h"
#include "search/plan/late_rows.h"
#include "search/plan/missed_rows.h"
#include "search/plan/query_level.h"
#include "search/plan/rows_wanted.h"

namespace vecext::foreign {

namespace {

/* In units of cpu_tuple_cost. A search that goes on repeats its earlier batches on every shard. It must still
 * beat a scan for LIMIT $1, which the planner takes for a tenth of the rows. */
constexpr double kRequestCost = 2500, kSearchCost = 5000, kTestedRowCost = 2, kFetchedRowCost = 25,
				 kSearchedRowCost = 200;

constexpr double kAssumedPoints = 1e6;
constexpr int kFirstPage = 256;

/* RelOptInfo::fdw_private */
struct RemoteRel {
	Oid table;
	TupleDesc columns;
	SpecialColumns special;
	bool has_local_conditions;
};

RemoteRel &remote_of(const RelOptInfo *rel)
{
	return *static_cast<RemoteRel *>(rel->fdw_private);
}

/* ---- sizes ---- */

/* A count is kept for a second for each thousand points, since a small collection may soon be many times as large. */
double counted_points(Oid table, Oid user)
{
	constexpr double kLongestMilliseconds = 60'000;
	static struct {
		Oid table;
		double points;
		TimestampTz until;
	} counts[31];
	auto &known = counts[table % std::size(counts)];
	if (known.table == table && GetCurrentTimestamp() < known.until)
		return known.points;
	const RemoteTable remote = remote_table(table, user);
	const Reply reply = try_request(remote.endpoint, {"GET", rows_path(remote)});
	const JsonbValue *count = reply.sqlstate == 0 ? member_of(result_of(reply.body), "points") : nullptr;
	double points = kAssumedPoints;
	if (count && count->type == jbvNumeric)
		points = DatumGetFloat8(DirectFunctionCall1(numeric_float8, NumericGetDatum(count->val.numeric)));
	const auto kept = static_cast<int64>(std::clamp(points, 0.0, kLongestMilliseconds));
	known = {table, points, TimestampTzPlusMilliseconds(GetCurrentTimestamp(), kept)};
	return points;
}

bool is_joined(const PlannerInfo *root)
{
	return root && (bms_membership(root->all_baserels) == BMS_MULTIPLE || is_joined(root->parent_root));
}

/* Only the choice among joins is worth a request. Nothing renews a prepared plan when the collection grows, so no plan
 * is made for a tiny one. */
void estimate_size(PlannerInfo *root, RelOptInfo *rel, Oid table)
{
	constexpr double kLeastPoints = 10'000;
	Relation relation = table_open(table, NoLock);
	TupleDesc columns = CreateTupleDescCopy(RelationGetDescr(relation));
	table_close(relation, NoLock);
	rel->fdw_private = new (palloc(sizeof(RemoteRel))) RemoteRel{table, columns, SpecialColumns(columns), false};
	rel->tuples = is_joined(root) ? std::max(counted_points(table, rel->userid), kLeastPoints) : kAssumedPoints;
	set_baserel_size_estimates(root, rel);
}

/* ---- conditions ---- */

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

/* The order goes first, so that conditions cannot use up its room in the request. Conditions that cannot fail follow,
 * and then the others. So a cast sees no row that it would not see in a table. */
struct SplitConditions {
	SplitConditions(PlannerInfo *root, RelOptInfo *rel, const List *conditions, Expr *order = nullptr)
		: trees(root, rel, remote_of(rel).columns)
	{
		has_order = order && trees.add(order, TreeUse::kOrder, true);
		order_bytes = trees.bytes().size();
		const auto send = [&](RestrictInfo *condition, bool may_fail) {
			Expr *clause = search::as_id_list(root, condition->clause);
			if (!restriction_is_securely_promotable(condition, rel) ||
				!trees.add(clause, TreeUse::kCondition, may_fail))
				return false;
			sent = lappend(sent, clause);
			return true;
		};
		List *rest = NIL;
		ListCell *cell;
		foreach (cell, conditions)
			if (RestrictInfo *condition = lfirst_node(RestrictInfo, cell);
				!condition->pseudoconstant && !send(condition, false))
				rest = lappend(rest, condition);
		foreach (cell, in_table_order(root, rest))
			if (local || !send(lfirst_node(RestrictInfo, cell), true))
				local = lappend(local, lfirst(cell));
	}

	TreeWriter trees;
	bool has_order;
	size_t order_bytes;
	List *sent = NIL;  /* expressions */
	List *local = NIL; /* RestrictInfos */
};

bool is_id(const RelOptInfo *rel, const void *expression)
{
	const auto *column = static_cast<const Var *>(expression);
	return IsA(column, Var) && column->varno == static_cast<int>(rel->relid) && column->varattno > 0 &&
		   column->varattno == remote_of(rel).special.id;
}

/* id = x, or id = ANY (x) */
bool names_ids(const RelOptInfo *rel, const List *clauses)
{
	ListCell *cell;
	foreach (cell, clauses) {
		const auto *one = static_cast<const OpExpr *>(lfirst(cell));
		const auto *many = static_cast<const ScalarArrayOpExpr *>(lfirst(cell));
		if (!IsA(one, OpExpr) && !(IsA(many, ScalarArrayOpExpr) && many->useOr))
			continue;
		const List *sides = IsA(one, OpExpr) ? one->args : many->args;
		if (is_id(rel, linitial(sides)) != is_id(rel, llast(sides)) &&
			strcmp(get_opname(IsA(one, OpExpr) ? one->opno : many->opno), "=") == 0)
			return true;
	}
	return false;
}

/* ---- paths ---- */

ForeignPath *new_path(RelOptInfo *rel, ParamPathInfo *outer, double startup, double each_row)
{
	ForeignPath *foreign = makeNode(ForeignPath);
	Path &path = foreign->path;
	path.pathtype = T_ForeignScan;
	path.parent = rel;
	path.pathtarget = rel->reltarget;
	path.param_info = outer;
	path.rows = clamp_row_est(outer ? outer->ppi_rows : rel->rows);
	path.startup_cost = startup * cpu_tuple_cost;
	path.total_cost = (startup + path.rows * each_row) * cpu_tuple_cost;
	return foreign;
}

/* The relation's expression for the query's first key, if that is sorted by its type's usual order. */
Expr *first_key(PlannerInfo *root, const RelOptInfo *rel)
{
	const PathKey *key = root->query_pathkeys ? linitial_node(PathKey, root->query_pathkeys) : nullptr;
	Expr *found = nullptr;
	const auto is_usual = [&](Expr *member) {
		found = member;
		return lookup_type_cache(exprType(reinterpret_cast<Node *>(member)), TYPECACHE_BTREE_OPFAMILY)->btree_opf ==
			   key->pk_opfamily;
	};
	return key && !key->pk_eclass->ec_has_volatile && pg::find_class_member(key->pk_eclass, rel, is_usual) ? found
																										   : nullptr;
}

void add_scan_path(PlannerInfo *root, RelOptInfo *rel, const SplitConditions &conditions)
{
	Path &path = new_path(rel, get_baserel_parampathinfo(root, rel, rel->lateral_relids), kRequestCost, 0)->path;
	const double fetched =
		rel->tuples * clauselist_selectivity(root, conditions.sent, static_cast<int>(rel->relid), JOIN_INNER, nullptr);
	const double tested = names_ids(rel, conditions.sent) ? 0 : rel->tuples;
	path.total_cost += (tested * kTestedRowCost + fetched * kFetchedRowCost) * cpu_tuple_cost;
	const Expr *key = first_key(root, rel);
	if (key && is_id(rel, key) && !remote_of(rel).special.key &&
		pg::sorts_ascending(linitial_node(PathKey, root->query_pathkeys)))
		path.pathkeys = list_make1(linitial(root->query_pathkeys));
	add_path(rel, &path);
}

void add_lookup_paths(PlannerInfo *root, RelOptInfo *rel)
{
	const auto is_id_member = [](PlannerInfo *, RelOptInfo *own, EquivalenceClass *, EquivalenceMember *member,
								 void *) { return is_id(own, member->em_expr); };
	ListCell *cell;
	foreach (cell, search::movable_join_conditions(root, rel, is_id_member)) {
		RestrictInfo *condition = lfirst_node(RestrictInfo, cell);
		Relids outer = bms_difference(bms_union(condition->clause_relids, rel->lateral_relids), rel->relids);
		if (!bms_is_empty(outer) && names_ids(rel, SplitConditions(root, rel, list_make1(condition)).sent))
			add_path(rel,
					 &new_path(rel, get_baserel_parampathinfo(root, rel, outer), kRequestCost, kFetchedRowCost)->path);
	}
}

/* The shards compute an order also for rows that a local condition rejects. Its error could even show a row that
 * a policy hides. */
bool suits_any_row(PlannerInfo *root, RelOptInfo *rel, Expr *order)
{
	if (search::hides_rows(root))
		return IsA(order, OpExpr) && IsA(linitial(castNode(OpExpr, order)->args), Var) &&
			   !bms_overlap(rel->relids, pull_varnos(root, static_cast<Node *>(llast(castNode(OpExpr, order)->args))));
	return TreeWriter(root, rel, remote_of(rel).columns).add(order, TreeUse::kOrder, false);
}

/* By the rules of Vector Search, since the shards may use a graph. */
void add_search_path(PlannerInfo *root, RelOptInfo *rel)
{
	Expr *key = first_key(root, rel);
	if (!key || exprType(reinterpret_cast<Node *>(key)) != FLOAT8OID)
		return;
	search::order_by_window_of_rank(root);
	if (search::is_missed_by_joins(root, rel) || search::aggregates_all_rows(root) || !search::reads_first_rows(root) ||
		search::would_lose_late_rows(root))
		return;
	const SplitConditions conditions(root, rel, rel->baserestrictinfo, key);
	if (!conditions.has_order || (conditions.local && !suits_any_row(root, rel, key)))
		return;
	ForeignPath *path =
		new_path(rel, get_baserel_parampathinfo(root, rel, rel->lateral_relids), kSearchCost, kSearchedRowCost);
	path->path.pathkeys = list_make1(linitial(root->query_pathkeys));
	path->fdw_private = list_make2(search::remote_search_mark(conditions.local != NIL || rel->lateral_relids), key);
	add_path(rel, &path->path);
}

void add_table_paths(PlannerInfo *root, RelOptInfo *rel, Oid)
{
	const SplitConditions conditions(root, rel, rel->baserestrictinfo);
	remote_of(rel).has_local_conditions = conditions.local != NIL;
	add_scan_path(root, rel, conditions);
	add_lookup_paths(root, rel);
	add_search_path(root, rel);
}

/* count(*), count(1) or count(id) */
bool counts_rows(const RelOptInfo *rel, const Aggref *call)
{
	if (call->aggfilter || call->aggdistinct || call->aggfnoid != F_COUNT_ANY)
		return call->aggfnoid == F_COUNT_ && !call->aggfilter;
	Expr *counted = linitial_node(TargetEntry, call->args)->expr;
	return is_id(rel, counted) || (IsA(counted, Const) && !castNode(Const, counted)->constisnull);
}

/* Null unless one such count is all that the result takes from the rows. */
Aggref *only_count(const RelOptInfo *rel, const PathTarget *result)
{
	Aggref *count = nullptr;
	ListCell *cell;
	foreach (cell, pull_var_clause(reinterpret_cast<Node *>(result->exprs),
								   PVC_INCLUDE_AGGREGATES | PVC_RECURSE_WINDOWFUNCS | PVC_INCLUDE_PLACEHOLDERS)) {
		count = count ? count : static_cast<Aggref *>(lfirst(cell));
		if (!IsA(count, Aggref) || !equal(count, lfirst(cell)) || !counts_rows(rel, count))
			return nullptr;
	}
	return count;
}

void add_count_path(PlannerInfo *root, UpperRelationKind stage, RelOptInfo *input, RelOptInfo *output, void *)
{
	const Query *query = root->parse;
	if (stage != UPPERREL_GROUP_AGG || input->reloptkind != RELOPT_BASEREL || !input->fdw_private ||
		IS_DUMMY_REL(input) || remote_of(input).has_local_conditions || root->hasPseudoConstantQuals ||
		root->hasHavingQual || query->groupClause || query->groupingSets)
		return;
	if (Aggref *count = only_count(input, output->reltarget)) {
		ForeignPath *path = new_path(output, nullptr, kRequestCost / 2, 0);
		path->fdw_private = list_make2(input, count);
		add_path(output, &path->path);
	}
}

/* ---- plans ---- */

/* Sets `is_plain` if no whole row or system column is used. */
List *needed_columns(const RelOptInfo *rel, List *local_conditions, bool *is_plain)
{
	Bitmapset *used = nullptr;
	for (List *user : {rel->reltarget->exprs, local_conditions})
		pull_varattnos(reinterpret_cast<Node *>(user), rel->relid, &used);
	const auto is_used = [used](int column) {
		return bms_is_member(column - FirstLowInvalidHeapAttributeNumber, used);
	};
	*is_plain = bms_is_empty(used) || bms_next_member(used, -1) + FirstLowInvalidHeapAttributeNumber > 0;
	TupleDesc table = remote_of(rel).columns;
	List *numbers = NIL;
	for (int column = 1; column <= table->natts; column++)
		if (!TupleDescAttr(table, column - 1)->attisdropped && (is_used(column) || is_used(0)))
			numbers = lappend_int(numbers, column);
	return numbers;
}

List *columns_and(const RelOptInfo *rel, Expr *last)
{
	TupleDesc table = remote_of(rel).columns;
	List *entries = NIL;
	const auto add = [&entries](void *value) {
		entries =
			lappend(entries, makeTargetEntry(static_cast<Expr *>(value), list_length(entries) + 1, nullptr, false));
	};
	for (int i = 0; i < table->natts; i++)
		if (const FormData_pg_attribute *column = TupleDescAttr(table, i); column->attisdropped)
			add(makeBoolConst(false, true));
		else
			add(makeVar(static_cast<int>(rel->relid), column->attnum, column->atttypid, column->atttypmod,
						column->attcollation, 0));
	add(copyObjectImpl(last));
	return entries;
}

/* Returns the parts of the LIMIT that only the executor knows. */
List *plan_search(PlannerInfo *root, ScanPlan *plan)
{
	const auto *key = linitial_node(PathKey, root->query_pathkeys);
	plan->direction = {!pg::sorts_ascending(key), key->pk_nulls_first};
	plan->sorted_above = search::places_late_rows(root);
	plan->rows = static_cast<int>(search::rows_ahead(root));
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

Const *bytes_constant(std::string_view bytes)
{
	return makeConst(BYTEAOID, -1, InvalidOid, -1, bytea_of(bytes), false, false);
}

Const *request_tail(const RelOptInfo *rel, const SplitConditions &conditions, const ScanPlan &plan)
{
	const Message out;
	std::string_view trees = conditions.trees.bytes();
	out.number(remote_of(rel).special.key != 0);
	out.number(conditions.has_order);
	out.append(trees.data(), conditions.order_bytes);
	trees.remove_prefix(conditions.order_bytes);
	out.number(plan.conditions);
	out.append(trees);
	out.number(plan.direction.descending);
	out.number(plan.direction.nulls_first);
	return bytes_constant(out.bytes());
}

/* The conditions are split as when the path was made. */
ForeignScan *make_plan(PlannerInfo *root, RelOptInfo *planned, Oid, ForeignPath *path, List *result, List *clauses,
					   Plan *outer)
{
	const bool counts = IS_UPPER_REL(planned);
	auto *rel = counts ? static_cast<RelOptInfo *>(linitial(path->fdw_private)) : planned;
	Expr *extra = path->fdw_private ? static_cast<Expr *>(lsecond(path->fdw_private)) : nullptr;
	Expr *order = counts ? nullptr : extra;
	const SplitConditions conditions(root, rel,
									 path->path.param_info
										 ? list_concat_copy(path->path.param_info->ppi_clauses, rel->baserestrictinfo)
										 : rel->baserestrictinfo,
									 order);

	ScanPlan plan{};
	plan.kind = counts ? rows::Read::kCount : order ? rows::Read::kNearest : rows::Read::kScan;
	plan.table = remote_of(rel).table;
	plan.user = rel->userid;
	const double wanted = path->path.pathkeys || !root->query_pathkeys ? search::rows_wanted(root) : 0;
	plan.rows = wanted > 0 && wanted < kFirstPage ? static_cast<int>(wanted) : kFirstPage;
	const List *limits = order ? plan_search(root, &plan) : NIL;
	plan.values = list_length(conditions.trees.values());
	plan.limits = list_length(limits);
	plan.conditions = list_length(conditions.sent);
	List *expressions = list_concat(list_concat_copy(conditions.trees.values(), limits), conditions.sent);

	List *local = NIL; /* in the planner's order, which puts policies first */
	ListCell *cell;
	foreach (cell, clauses)
		if (list_member_ptr(conditions.local, lfirst(cell)))
			local = lappend(local, lfirst_node(RestrictInfo, cell)->clause);
	bool is_plain = true;
	List *columns = counts ? NIL : needed_columns(rel, local, &is_plain);
	List *kept = list_make3(bytes_constant({reinterpret_cast<char *>(&plan), sizeof(plan)}),
							request_tail(rel, conditions, plan), columns);
	List *tuple = extra && is_plain && !path->path.param_info ? columns_and(rel, extra) : NIL;
	return make_foreignscan(result, local, counts ? 0 : rel->relid, order ? lappend(expressions, order) : expressions,
							kept, tuple, is_plain ? NIL : conditions.sent, outer);
}

RowMarkType refuse_row_locks(RangeTblEntry *entry, LockClauseStrength strength)
{
	if (strength != LCS_NONE)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("cannot lock the rows of collection \"%s\"", get_rel_name(entry->relid)),
						errhint("UPDATE and DELETE notice concurrent changes by themselves. FOR UPDATE OF locks only "
								"the named tables.")));
	return ROW_MARK_COPY;
}

} /* namespace */

void add_planner_methods(FdwRoutine *routine)
{
	routine->GetForeignRelSize = estimate_size;
	routine->GetForeignPaths = add_table_paths;
	routine->GetForeignUpperPaths = add_count_path;
	routine->GetForeignPlan = make_plan;
	routine->GetForeignRowMarkType = refuse_row_locks;
}

void mark_unique_id(const RangeTblEntry *entry, AttrNumber column, VariableStatData *statistics)
{
	/* The estimates of some indexes call this with `statistics` uninitialized. A foreign table has no index. */
	const RelOptInfo *rel = entry->relkind == RELKIND_FOREIGN_TABLE ? statistics->rel : nullptr;
	if (rel && IS_SIMPLE_REL(rel) && rel->fdwroutine && rel->fdwroutine->GetForeignRelSize == estimate_size &&
		rel->fdw_private && column == remote_of(rel).special.id)
		statistics->isunique = true;
}

} /* namespace vecext::foreign */
