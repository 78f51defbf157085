/*
 * cutoff.cpp: see cutoff.h.
 */
#include <algorithm>
#include <new>

#include "search/plan/cutoff.h"

extern "C" {
#include "catalog/pg_type_d.h"
#include "nodes/makefuncs.h"
#include "optimizer/appendinfo.h"
#include "optimizer/clauses.h"
#include "optimizer/optimizer.h"
#include "optimizer/pathnode.h"
#include "optimizer/restrictinfo.h"
#include "optimizer/tlist.h"
#include "parser/parse_coerce.h"
#include "parser/parsetree.h"
#include "utils/plancache.h"
#include "utils/selfuncs.h"
#include "utils/typcache.h"
}

#include "pg/settings.h"
#include "search/plan/no_sort.h"
#include "search/plan/one_row_joins.h"
#include "search/plan/query_level.h"
#include "search/plan/reorder_path.h"
#include "search/plan/rows_wanted.h"
#include "search/plan/search_goal.h"

namespace vecext::search {

namespace {

bool approximate_groups = false;

/* A prepared statement must not stay approximate. */
void replan_groups(bool value, void *)
{
	if (value != approximate_groups)
		ResetPlanCache();
}

/* ---- orders ---- */

/* Whether the values that come first in `direction` (1 or -1) are those of the nearest rows, by one distance for all. */
bool prefers_nearest(Node *value, int direction, Cutoff *cutoff)
{
	const Trend trend = trend_of(reinterpret_cast<Expr *>(value));
	if (cutoff->distance == nullptr)
		cutoff->distance = trend.source;
	cutoff->nan_first |= direction < 0;
	return trend.direction == direction && equal(trend.source, cutoff->distance);
}

bool sorts_nearest_first(Node *value, const SortGroupClause *order, Cutoff *cutoff)
{
	const TypeCacheEntry *type = lookup_type_cache(exprType(value), TYPECACHE_LT_OPR | TYPECACHE_GT_OPR);
	cutoff->nulls_first |= order->nulls_first;
	return prefers_nearest(value, (order->sortop == type->lt_opr) - (order->sortop == type->gt_opr), cutoff);
}

/* A value of a group, for a group of one row. Requires aggregates_nearest(). */
Node *without_aggregates(Node *node, void *context)
{
	if (node != nullptr && IsA(node, Aggref))
		return reinterpret_cast<Node *>(linitial_node(TargetEntry, castNode(Aggref, node)->args)->expr);
	return pg::change_expression(node, without_aggregates, context);
}

/* Whether each aggregate has the value of its group's nearest row. */
bool aggregates_nearest(const PlannerInfo *root, Cutoff *cutoff)
{
	auto *values = reinterpret_cast<Node *>(list_make2(root->processed_tlist, root->parse->havingQual));
	ListCell *cell;
	foreach (cell, pull_var_clause(values, PVC_INCLUDE_AGGREGATES | PVC_INCLUDE_PLACEHOLDERS)) {
		if (!IsA(lfirst(cell), Aggref))
			continue;
		const Aggref *call = lfirst_node(Aggref, cell);
		const Oid id = call->aggfnoid;
		const int direction = (id == F_MIN_FLOAT8 || id == F_MIN_FLOAT4 || id == F_MIN_NUMERIC) -
							  (id == F_MAX_FLOAT8 || id == F_MAX_FLOAT4 || id == F_MAX_NUMERIC);
		if (direction == 0 || call->aggfilter != nullptr || call->aggorder != NIL || call->aggdistinct != NIL ||
			!prefers_nearest(without_aggregates(static_cast<Node *>(lfirst(cell)), nullptr), direction, cutoff))
			return false;
	}
	return true;
}

/* Whether DISTINCT ON keeps the nearest row of each group. Farther rows can tie by a score, and only the ties of the
 * result's key are read. */
bool picks_nearest(const PlannerInfo *root, Cutoff *cutoff)
{
	const Query *query = root->parse;
	if (list_length(query->sortClause) <= list_length(query->distinctClause))
		return false;
	auto *order = list_nth_node(SortGroupClause, query->sortClause, list_length(query->distinctClause));
	Node *score = get_sortgroupclause_expr(order, root->processed_tlist);
	return sorts_nearest_first(score, order, cutoff) && (equal(score, cutoff->distance) || equal(score, cutoff->key));
}

/* Whether a group that fails these conditions has only such groups behind it. */
bool keep_nearest(Node *conditions, Cutoff *cutoff)
{
	ListCell *cell;
	foreach (cell, castNode(List, without_aggregates(conditions, nullptr))) {
		const auto *test = static_cast<const OpExpr *>(lfirst(cell));
		const int direction = IsA(test, OpExpr) ? direction_of_comparison(test->opfuncid) : 0;
		if (direction == 0 || !is_pseudo_constant_clause(static_cast<Node *>(lsecond(test->args))) ||
			!prefers_nearest(static_cast<Node *>(linitial(test->args)), direction, cutoff))
			return false;
	}
	return true;
}

/* ---- shapes ---- */

/* The relation that a subquery is, if the level around it only filters, sorts and limits its rows. */
const RelOptInfo *as_only_relation(const PlannerInfo *root)
{
	const QueryPlace place = place_of(root);
	if (place.kind != QueryPlace::Kind::kRelation || root->parse->limitOffset != nullptr)
		return nullptr;
	const PlannerInfo *outer = root->parent_root;
	const RangeTblEntry *entry = outer->simple_rte_array[place.relation];
	const bool is_plain = hands_rows_on(outer) && !outer->parse->hasWindowFuncs && outer->rowMarks == NIL &&
						  outer->placeholder_list == NIL && bms_membership(outer->all_baserels) == BMS_SINGLETON;
	return is_plain && !entry->inh && !entry->security_barrier ? outer->simple_rel_array[place.relation] : nullptr;
}

/* An expression of that level, in terms of the subquery with these columns. */
Node *within_subquery(Node *node, void *columns)
{
	if (node == nullptr || !IsA(node, Var))
		return pg::change_expression(node, within_subquery, columns);
	const TargetEntry *column = get_tle_by_resno(static_cast<List *>(columns), castNode(Var, node)->varattno);
	return column != nullptr ? reinterpret_cast<Node *>(column->expr) : node;
}

/* ORDER BY and LIMIT, each of this level or of the one around it. */
bool match_limit(const PlannerInfo *root, Cutoff *cutoff)
{
	List *const columns = root->processed_tlist;
	const RelOptInfo *around = has_limit(root->parse) ? nullptr : as_only_relation(root);
	const PlannerInfo *limiting = around != nullptr ? root->parent_root : root;
	const PlannerInfo *sorting = limiting->parse->sortClause != NIL ? limiting : root;
	const List *orders = sorting->parse->sortClause;
	if (around != nullptr && around->attr_needed[-around->min_attr] != nullptr)
		return false; /* its whole row is no column of the subquery */
	cutoff->counts = limit_and_offset(limiting->parse);
	if (cutoff->counts == NIL || orders == NIL || (sorting != root && cutoff->groups == NIL))
		return false;
	auto *order = linitial_node(SortGroupClause, orders);
	Node *key = get_sortgroupclause_expr(order, sorting->processed_tlist);
	key = without_aggregates(sorting != root ? within_subquery(key, columns) : key, nullptr);
	if (cutoff->groups != NIL || list_length(orders) > 1 || limiting->parse->limitOption == LIMIT_OPTION_WITH_TIES)
		cutoff->key = reinterpret_cast<Expr *>(key);
	cutoff->sort_operator = order->sortop;
	List *const tests = around != nullptr ? extract_actual_clauses(around->baserestrictinfo, false) : NIL;
	return sorts_nearest_first(key, order, cutoff) && keep_nearest(root->parse->havingQual, cutoff) &&
		   keep_nearest(within_subquery(reinterpret_cast<Node *>(tests), columns), cutoff);
}

/* Ranks over one window. PostgreSQL has handed the outer level's bound down to it. */
bool match_ranks(const PlannerInfo *root, Cutoff *cutoff)
{
	const List *windows = root->parse->windowClause;
	const auto *window = linitial_node(WindowClause, windows);
	if (list_length(windows) != 1 || window->partitionClause != NIL || root->window_pathkeys == NIL)
		return false;
	auto *columns = reinterpret_cast<Node *>(root->processed_tlist);
	ListCell *cell;
	foreach (cell, find_window_functions(columns, window->winref)->windowFuncs[window->winref]) {
		const WindowFunc *function = lfirst_node(WindowFunc, cell);
		if (!is_rank(static_cast<Node *>(lfirst(cell))))
			return false;
		if (function->winfnoid == F_DENSE_RANK_)
			cutoff->groups = window->orderClause;
		Node *bound = pg::bound_of_window(window, function);
		const Oid type = exprType(bound);
		if (type == INT2OID || type == INT4OID || type == INT8OID)
			cutoff->counts =
				list_make1(coerce_type(nullptr, bound, type, INT8OID, -1, COERCION_IMPLICIT, COERCE_IMPLICIT_CAST, -1));
	}
	auto *order = linitial_node(SortGroupClause, window->orderClause);
	Node *key = get_sortgroupclause_expr(order, root->processed_tlist);
	cutoff->key = reinterpret_cast<Expr *>(key);
	cutoff->sort_operator = order->sortop;
	return cutoff->counts != NIL && sorts_nearest_first(key, order, cutoff);
}

bool match_cutoff(const PlannerInfo *root, Cutoff *cutoff)
{
	const Query *query = root->parse;
	const bool is_grouped = query->hasAggs || query->groupClause != NIL || root->hasHavingQual;
	const bool is_distinct = query->distinctClause != NIL;
	if (query->commandType != CMD_SELECT || query->rowMarks != NIL || query->hasTargetSRFs ||
		query->groupingSets != NIL || is_grouped + is_distinct + query->hasWindowFuncs > 1 ||
		place_of(root).kind == QueryPlace::Kind::kMinMax)
		return false;
	cutoff->exact = !approximate_groups || !(is_grouped || is_distinct);
	cutoff->groups = is_grouped ? query->groupClause : query->distinctClause;
	if (is_distinct) {
		cutoff->stage = UPPERREL_DISTINCT;
		return root->distinct_pathkeys != NIL && match_limit(root, cutoff) &&
			   (!query->hasDistinctOn || picks_nearest(root, cutoff));
	}
	if (!is_grouped) {
		cutoff->stage = query->hasWindowFuncs ? UPPERREL_WINDOW : UPPERREL_ORDERED;
		return query->hasWindowFuncs ? match_ranks(root, cutoff)
									 : root->sort_pathkeys != NIL && match_limit(root, cutoff);
	}
	cutoff->stage = UPPERREL_GROUP_AGG;
	if (!aggregates_nearest(root, cutoff))
		return false;
	if (cutoff->groups != NIL)
		return root->group_pathkeys != NIL && grouping_is_hashable(pg::group_clauses(root)) &&
			   match_limit(root, cutoff);
	cutoff->counts = list_make1(makeConst(INT8OID, -1, InvalidOid, sizeof(int64), Int64GetDatum(1), false, true));
	return cutoff->distance != nullptr;
}

/* ---- whether it pays ---- */

/* An expression of the query, in terms of a table that may be a partition. */
Expr *for_table(PlannerInfo *root, Index table, Expr *expression)
{
	AppendRelInfo *link = root->append_rel_array != nullptr ? root->append_rel_array[table] : nullptr;
	if (link == nullptr)
		return expression;
	auto *of_parent = reinterpret_cast<Node *>(for_table(root, link->parent_relid, expression));
	return reinterpret_cast<Expr *>(adjust_appendrel_attrs(root, of_parent, 1, &link));
}

bool can_search(PlannerInfo *root, IndexOptInfo *index, Expr *distance)
{
	DistanceForm form;
	return match_distance_form(root, index, for_table(root, index->rel->relid, distance), &form) &&
		   (!contain_var_clause(reinterpret_cast<Node *>(form.query)) || one_row_source(root, form) != nullptr);
}

/* Whether the LIMIT itself ends a search. */
bool is_plain_search(PlannerInfo *root)
{
	if (root->query_pathkeys == NIL || !reads_first_rows(root))
		return false;
	const EquivalenceClass *key = linitial_node(PathKey, root->query_pathkeys)->pk_eclass;
	return trend_of(linitial_node(EquivalenceMember, key->ec_members)->em_expr).is_linear;
}

/* 0 when unknown. */
double estimate_count(PlannerInfo *root, const Cutoff &cutoff)
{
	double sum = 0;
	ListCell *cell;
	foreach (cell, cutoff.counts) {
		Node *count = estimate_expression_value(root, static_cast<Node *>(lfirst(cell)));
		if (!IsA(count, Const) || castNode(Const, count)->constisnull)
			return 0;
		sum += static_cast<double>(DatumGetInt64(castNode(Const, count)->constvalue));
	}
	return std::max(sum, 1.0);
}

/* Then all rows are read, which is faster without an order. Guesses about conditions play no part. */
bool has_fewer_groups(PlannerInfo *root, const Cutoff &cutoff, double wanted)
{
	double groups = 1;
	ListCell *cell;
	foreach (cell, get_sortgrouplist_exprs(cutoff.groups, root->processed_tlist)) {
		VariableStatData column;
		bool is_guess = false;
		examine_variable(root, static_cast<Node *>(lfirst(cell)), 0, &column);
		const double values = get_variable_numdistinct(&column, &is_guess);
		ReleaseVariableStats(column);
		groups *= is_guess ? wanted : values;
	}
	return cutoff.groups != NIL && groups < wanted;
}

/* ---- paths ---- */

/* False if a condition makes the distance equal to something. A merge join could then rely on its order. */
bool seek_distance(PlannerInfo *root, Cutoff *cutoff)
{
	const TypeCacheEntry *type = lookup_type_cache(FLOAT8OID, TYPECACHE_LT_OPR | TYPECACHE_GT_OPR);
	if (cutoff->nan_first)
		cutoff->distance = negative(cutoff->distance);
	SortGroupClause *order = makeNode(SortGroupClause);
	pg::set_sort_operator(order, cutoff->nan_first ? type->gt_opr : type->lt_opr, cutoff->nan_first);
	order->nulls_first = cutoff->nulls_first;
	TargetEntry *column = makeTargetEntry(cutoff->distance, list_length(root->processed_tlist) + 1, nullptr, true);
	List *const keys = make_pathkeys_for_sortclauses(root, list_make1(order), list_make1(column));
	if (keys == NIL || linitial_node(PathKey, keys)->pk_eclass->ec_sources != NIL)
		return false;
	root->query_pathkeys = keys;
	/* Partitions are merged after their projection. Below an aggregate, that keeps the vector. */
	if (!root->parse->hasAggs && tlist_member(cutoff->distance, root->processed_tlist) == nullptr)
		root->processed_tlist = lappend(list_copy(root->processed_tlist), column);
	return true;
}

/* What PostgreSQL does at this stage, over other rows. */
Path *stage_over(PlannerInfo *root, const Cutoff &cutoff, RelOptInfo *output, Path *rows)
{
	const auto sorted = [&](List *keys) { return &create_sort_path(root, output, rows, keys, -1)->path; };
	const AggClauseCosts costs = {};
	auto *usual = static_cast<Path *>(linitial(output->pathlist));
	if (cutoff.stage == UPPERREL_GROUP_AGG)
		return &create_agg_path(root, output, rows, output->reltarget, cutoff.groups != NIL ? AGG_HASHED : AGG_PLAIN,
								AGGSPLIT_SIMPLE, pg::group_clauses(root), castNode(List, root->parse->havingQual),
								&costs, rows->rows)
					->path;
	if (cutoff.stage == UPPERREL_WINDOW) {
		const Path *input = castNode(WindowAggPath, usual)->subpath = sorted(root->window_pathkeys);
		usual->rows = input->rows;
		usual->startup_cost = usual->total_cost = input->total_cost;
		usual->pathkeys = input->pathkeys;
		usual->parallel_safe &= input->parallel_safe;
		return usual;
	}
	const int distinct = list_length(root->distinct_pathkeys);
	Path *path = sorted(distinct > list_length(root->sort_pathkeys) ? root->distinct_pathkeys : root->sort_pathkeys);
	if (distinct > 0)
		path = &create_upper_unique_path(root, output, path, distinct, rows->rows)->path;
	return &create_projection_path(root, output, path, root->upper_targets[cutoff.stage])->path;
}

} /* namespace */

void define_cutoff()
{
	pg::define_setting(DefineCustomBoolVariable, "vecext.approximate_groups",
					   "Lets an approximate search find the nearest row of each group.",
					   "Otherwise min() of a distance and DISTINCT ON are exact.", &approximate_groups, false,
					   PGC_USERSET, GUC_EXPLAIN, nullptr, replan_groups, nullptr);
}

void seek_cutoff(PlannerInfo *root, RelOptInfo *rel)
{
	const List *indexes = usable_indexes(rel, is_searchable);
	Cutoff cutoff = {};
	if (indexes == NIL || cutoff_of(root) != nullptr)
		return;
	const bool is_plain = is_plain_search(root);
	if ((is_plain && (list_length(root->distinct_pathkeys) <= 1 || pg::kSortsDistinctInSteps)) ||
		!match_cutoff(root, &cutoff))
		return;
	cutoff.exact &= !is_plain;
	bool has_index = false;
	ListCell *cell;
	foreach (cell, indexes)
		has_index |= can_search(root, lfirst_node(IndexOptInfo, cell), cutoff.distance);
	List *const evaluated = list_make3(root->processed_tlist, root->parse->jointree, root->parse->havingQual);
	if (!has_index || is_volatile(root, reinterpret_cast<Expr *>(evaluated)))
		return;
	const double wanted = estimate_count(root, cutoff);
	if (has_fewer_groups(root, cutoff, wanted) || !seek_distance(root, &cutoff))
		return;
	root->limit_tuples = wanted > 0 ? wanted : -1;
	root->tuple_fraction = wanted > 0 ? wanted : 0.1; /* as for an unknown LIMIT */
	rel->consider_startup = true;
	for (int i = 1; i < root->simple_rel_array_size; i++)
		if (root->simple_rel_array[i] != nullptr)
			root->simple_rel_array[i]->consider_startup = true;
	/* A level with tables has no other use for this relation. */
	fetch_upper_rel(root, UPPERREL_SETOP, nullptr)->fdw_private = new (palloc(sizeof(Cutoff))) Cutoff(cutoff);
}

const Cutoff *cutoff_of(const PlannerInfo *root)
{
	const List *kept = root->upper_rels[UPPERREL_SETOP];
	return kept != NIL ? static_cast<const Cutoff *>(linitial_node(RelOptInfo, kept)->fdw_private) : nullptr;
}

void use_cutoff(PlannerInfo *root, UpperRelationKind stage, RelOptInfo *input, RelOptInfo *output)
{
	constexpr double kUsualCount = 10;
	const Cutoff *cutoff = cutoff_of(root);
	if (cutoff == nullptr || stage != cutoff->stage || IS_OTHER_REL(input))
		return;
	const double wanted = root->limit_tuples > 0 ? root->limit_tuples : kUsualCount;
	const double share = wanted / std::max(input->rows, wanted);
	List *searches = NIL;
	ListCell *cell;
	foreach (cell, input->pathlist)
		if (has_order_of_search(static_cast<Path *>(lfirst(cell))))
			searches = lappend(searches, lfirst(cell));
	Path *ordered = get_cheapest_fractional_path_for_pathkeys(searches, root->query_pathkeys, nullptr, share);
	if (ordered == nullptr || (stage == UPPERREL_WINDOW && !IsA(linitial(output->pathlist), WindowAggPath)))
		return;
	output->pathlist = list_make1(stage_over(root, *cutoff, output, make_cutoff_path(root, output, ordered, share)));
	output->partial_pathlist = NIL;
}

} /* namespace vecext::search */
