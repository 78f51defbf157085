/*
 * rows_wanted.cpp: see rows_wanted.h.
 */
#include "search/plan/rows_wanted.h"

extern "C" {
#include "catalog/pg_opfamily.h"
#include "catalog/pg_type_d.h"
#include "nodes/makefuncs.h"
#include "optimizer/clauses.h"
#include "optimizer/optimizer.h"
#include "optimizer/tlist.h"
#include "utils/fmgroids.h"
}

#include "search/plan/cutoff.h"
#include "search/plan/query_level.h"

namespace vecext::search {

namespace {

/* Whether a part of LIMIT may be evaluated once more. */
bool can_be_asked(Node *limit)
{
	return !contain_volatile_functions(limit) && !contain_subplans(limit);
}

/* Whether the frame of a window ends with the last row of all. */
bool ends_with_last_row(const Query *query, Index window)
{
	ListCell *cell;
	foreach (cell, query->windowClause) {
		const auto *clause = static_cast<const WindowClause *>(lfirst(cell));
		if (clause->winref == window)
			return clause->orderClause == NIL || (clause->frameOptions & FRAMEOPTION_END_UNBOUNDED_FOLLOWING) != 0;
	}
	return false;
}

bool looks_at_last_row(const Query *query, const WindowFunc *function)
{
	switch (function->winfnoid) {
	case F_PERCENT_RANK_:
	case F_CUME_DIST_:
	case F_NTILE:
		return true; /* they count the rows, whatever the frame */
	case F_LAST_VALUE:
	case F_NTH_VALUE:
		return ends_with_last_row(query, function->winref);
	default:
		return function->winagg && ends_with_last_row(query, function->winref);
	}
}

/* Whether rows in the order of the scan need no full sort to be in the order of `keys`. */
bool follows_scan(const PlannerInfo *root, const List *keys)
{
	return keys == NIL || (root->query_pathkeys != NIL && linitial(keys) == linitial(root->query_pathkeys));
}

/* The windows that a function of the result uses. */
List *active_windows(const PlannerInfo *root)
{
	const List *windows = root->parse->windowClause;
	if (windows == NIL)
		return NIL;
	const WindowFuncLists *functions =
		find_window_functions(reinterpret_cast<Node *>(root->processed_tlist), list_length(windows));
	List *active = NIL;
	ListCell *cell;
	foreach (cell, windows)
		if (functions->windowFuncs[lfirst_node(WindowClause, cell)->winref] != NIL)
			active = lappend(active, lfirst(cell));
	return active;
}

bool windows_follow_scan(PlannerInfo *root)
{
	ListCell *cell;
	foreach (cell, active_windows(root)) {
		const auto *window = lfirst_node(WindowClause, cell);
		List *const clauses = list_concat_copy(window->partitionClause, window->orderClause);
		if (!grouping_is_sortable(clauses) ||
			!follows_scan(root, make_pathkeys_for_sortclauses(root, clauses, root->processed_tlist)))
			return false;
	}
	return true;
}

/* Whether a level can return its first rows before its scans have ended. */
bool streams_rows(PlannerInfo *root)
{
	const Query *query = root->parse;
	if (query->hasAggs || query->groupingSets != NIL || query->setOperations != nullptr)
		return false;
	/* Without keys, these are done by hashing. */
	if ((query->groupClause != NIL && root->group_pathkeys == NIL) ||
		(query->distinctClause != NIL && root->distinct_pathkeys == NIL))
		return false;
	return follows_scan(root, root->sort_pathkeys) && follows_scan(root, root->distinct_pathkeys) &&
		   windows_follow_scan(root);
}

/* Whether the outer level takes each row of a subquery, in its order. Under a condition, a row that
 * the search finds too late for the order could be the only one that passes. */
bool is_read_as_it_comes(PlannerInfo *root)
{
	/* PostgreSQL hands no fraction down through a join, an aggregate or ORDER BY. */
	const QueryPlace place = place_of(root);
	if (place.kind != QueryPlace::Kind::kRelation || root->tuple_fraction <= 0)
		return false;
	PlannerInfo *outer = root->parent_root;
	RelOptInfo *rel = outer->simple_rel_array[place.relation];
	const bool is_arm = outer->simple_rte_array[place.relation]->inh;
	if (rel->baserestrictinfo != NIL || (is_arm && outer->query_pathkeys != NIL))
		return false;
	return outer->query_pathkeys == NIL ||
		   pathkeys_contained_in(outer->query_pathkeys,
								 convert_subquery_pathkeys(outer, rel, root->sort_pathkeys, root->processed_tlist));
}

/* The query whose LIMIT ends the reading, or null. The executor has to learn whether the LIMIT
 * is NULL, so it must be able to evaluate it. */
const Query *limiting_query(PlannerInfo *root)
{
	for (; streams_rows(root); root = root->parent_root) {
		if (has_limit(root->parse))
			return can_be_asked(root->parse->limitCount) ? root->parse : nullptr;
		if (!is_read_as_it_comes(root))
			break;
	}
	return nullptr;
}

/* OFFSET NULL skips no row. One that cannot be asked may skip any number. */
void *rows_skipped_by(Node *offset)
{
	if (!can_be_asked(offset))
		return makeNullConst(INT8OID, -1, InvalidOid);
	Const *zero = makeConst(INT8OID, -1, InvalidOid, sizeof(int64), Int64GetDatum(0), false, FLOAT8PASSBYVAL);
	CoalesceExpr *rows = makeNode(CoalesceExpr);
	rows->coalescetype = INT8OID;
	rows->args = list_make2(offset, zero);
	rows->location = -1;
	return rows;
}

} /* namespace */

bool hands_rows_on(const PlannerInfo *root)
{
	const Query *query = root->parse;
	return query->groupClause == NIL && query->groupingSets == NIL && query->distinctClause == NIL && !query->hasAggs &&
		   !query->hasTargetSRFs && !root->hasHavingQual;
}

bool is_rank(Node *expression)
{
	if (!IsA(expression, WindowFunc))
		return false;
	const Oid function = castNode(WindowFunc, expression)->winfnoid;
	return function == F_ROW_NUMBER || function == F_RANK_ || function == F_DENSE_RANK_;
}

List *limit_and_offset(const Query *query)
{
	if (!has_limit(query) || !can_be_asked(query->limitCount))
		return NIL;
	List *counts = list_make1(query->limitCount);
	return query->limitOffset != nullptr ? lappend(counts, rows_skipped_by(query->limitOffset)) : counts;
}

bool may_end_at_outer_limit(PlannerInfo *root)
{
	return place_of(root).kind == QueryPlace::Kind::kRelation && root->tuple_fraction > 0 &&
		   root->parse->limitCount == nullptr && has_limit(root->parent_root->parse) && hands_rows_on(root) &&
		   bms_membership(root->all_baserels) == BMS_SINGLETON && streams_rows(root) && !aggregates_all_rows(root);
}

bool reads_first_rows(PlannerInfo *root)
{
	return cutoff_of(root) != nullptr || limiting_query(root) != nullptr;
}

void order_by_window_of_rank(PlannerInfo *root)
{
	const Query *query = root->parse;
	const List *windows = active_windows(root);
	if (list_length(windows) != 1 || root->sort_pathkeys == NIL || root->window_pathkeys == NIL ||
		query->distinctClause != NIL || linitial_node(WindowClause, windows)->partitionClause != NIL)
		return;
	const auto *first = linitial_node(PathKey, root->sort_pathkeys);
	auto *key = reinterpret_cast<Node *>(linitial_node(EquivalenceMember, first->pk_eclass->ec_members)->em_expr);
	if (!is_rank(key) || !pg::sorts_ascending(first) || first->pk_opfamily != INTEGER_BTREE_FAM_OID)
		return;
	/* Row numbers have no ties that further keys could decide. */
	const bool has_ties = castNode(WindowFunc, key)->winfnoid != F_ROW_NUMBER;
	const List *further = has_ties ? list_copy_tail(root->sort_pathkeys, 1) : NIL;
	root->sort_pathkeys = list_concat_unique_ptr(list_copy(root->window_pathkeys), further);
}

double rows_wanted(const PlannerInfo *root)
{
	if (root->limit_tuples > 0)
		return root->limit_tuples + rows_ahead(root);
	return hands_rows_on(root) ? rows_read(root) : 0;
}

double rows_read(const PlannerInfo *root)
{
	return root->tuple_fraction >= 1 ? root->tuple_fraction + rows_ahead(root) : 0;
}

double rows_ahead(const PlannerInfo *root)
{
	if (const Cutoff *cutoff = cutoff_of(root))
		return cutoff->key != nullptr ? 1 : 0;
	const Query *query = root->parse;
	const bool looks =
		list_length(root->query_pathkeys) > 1 || query->limitOption == LIMIT_OPTION_WITH_TIES || query->hasWindowFuncs;
	return looks ? 1 : 0;
}

List *late_limit(PlannerInfo *root)
{
	if (const Cutoff *cutoff = cutoff_of(root))
		return cutoff->counts;
	const Query *query = limiting_query(root);
	if (query == nullptr)
		return root->parse->limitCount != nullptr && !has_limit(root->parse) ? list_make1(root->parse->limitCount)
																			 : NIL;
	Node *const count = query->limitCount, *const offset = query->limitOffset;
	if (IsA(count, Const) && (offset == nullptr || IsA(offset, Const)) && rows_wanted(root) > 0)
		return NIL;
	return offset != nullptr && can_be_asked(offset) ? list_make2(count, offset) : list_make1(count);
}

List *counts_of_limit(PlannerInfo *root)
{
	if (const Cutoff *cutoff = cutoff_of(root))
		return cutoff->counts;
	for (List *counts = NIL;; root = root->parent_root) {
		if (root->parse->limitOffset != nullptr)
			counts = lappend(counts, rows_skipped_by(root->parse->limitOffset));
		if (has_limit(root->parse))
			return lappend(counts, root->parse->limitCount);
	}
}

bool aggregates_all_rows(const PlannerInfo *root)
{
	/* From PostgreSQL 16 on their rows may come in the order that an aggregate wants. */
	if (root->parse->hasAggs || place_of(root).kind == QueryPlace::Kind::kMinMax)
		return true;
	for (; root != nullptr; root = root->parent_root) {
		const Query *query = root->parse;
		const auto needs_all = [&](Node *node) {
			return IsA(node, WindowFunc) && looks_at_last_row(query, castNode(WindowFunc, node));
		};
		if (query->hasWindowFuncs && has_node(query->targetList, needs_all))
			return true;
		if (has_limit(query))
			return false; /* what is around it sees no more */
	}
	return false;
}

} /* namespace vecext::search */
