/*
 * list_filter.cpp: see list_filter.h.
 *
 * PostgreSQL has no way to add a step to an expression. So the nodes are ExprStates with functions of their own.
 */
#include <algorithm>
#include <optional>
#include <span>
#include <utility>

#include "search/run/list_filter.h"

extern "C" {
#include "catalog/pg_am_d.h"
#include "utils/rel.h"
}

#include "candidates/source.h"
#include "inverted/search/sources.h"
#include "search/run/custom_node.h"
#include "search/run/row_test.h"

namespace vecext::search {

struct FilterNode {
	Expr *condition;
	List *branches; /* of FilterNodes; empty for a term */
	bool is_or;
	bool is_fixed; /* all its terms are */
	TermPlan term;
	ExprState *test;           /* of a term without a list */
	std::optional<bool> fixed; /* the result of a fixed term, until a rescan */
	KeyList *keys;
	FilterNode *parent; /* null for a qual */
};

namespace {

/* An index scan of a bitmap. */
struct TiedScan {
	const PlanState *node;
	List *terms;        /* for each of its index conditions, a FilterNode or null */
	bool withheld_keys; /* since the last rescan */
};

/* A value that such a scan computes when it starts. */
struct TiedKey {
	TiedScan *scan;
	KeyList *list; /* if not null, it replaces `value` */
	ExprState *value;
};

FilterNode &filter_node_at(const ListCell *cell)
{
	return *static_cast<FilterNode *>(lfirst(cell));
}

FilterNode *node_for(const List *nodes, const void *condition)
{
	ListCell *cell;
	foreach (cell, nodes)
		if (filter_node_at(cell).condition == condition)
			return &filter_node_at(cell);
	return nullptr;
}

bool passes_term(FilterNode &node, ExprContext *context)
{
	if (node.term.kind != TermPlan::Kind::kFixed)
		return node.keys != nullptr ? node.keys->matches(context) : ExecQual(node.test, context);
	if (!node.fixed)
		node.fixed = ExecQual(node.test, context);
	return *node.fixed;
}

bool passes_node(FilterNode &node, ExprContext *context)
{
	if (node.branches == NIL)
		return passes_term(node, context);
	check_stack_depth();
	ListCell *cell;
	foreach (cell, node.branches)
		if (passes_node(filter_node_at(cell), context) == node.is_or)
			return node.is_or;
	return !node.is_or;
}

/* It stops where a test would, because a fixed term may guard a list that would fail. */
double share_of_node(FilterNode &node, ExprContext *context, const ExpectedRows &rows)
{
	if (node.keys != nullptr)
		return node.keys->share(node.term.key_share, rows);
	if (node.branches == NIL)
		return node.term.kind == TermPlan::Kind::kFixed ? passes_term(node, context) : node.term.share;
	check_stack_depth();
	double undecided = 1;
	ListCell *cell;
	foreach (cell, node.branches) {
		const double share = undecided > 0 ? share_of_node(filter_node_at(cell), context, rows) : 0;
		undecided *= node.is_or ? 1 - share : share;
	}
	return node.is_or ? 1 - undecided : undecided;
}

/* Whether a fixed term ends every test before it comes to this node. */
bool is_guarded(const FilterNode &node, ExprContext *context)
{
	if (node.parent == nullptr)
		return false;
	check_stack_depth();
	if (is_guarded(*node.parent, context))
		return true;
	for (const ListCell *cell = list_head(node.parent->branches); lfirst(cell) != &node; cell++)
		if (FilterNode &earlier = filter_node_at(cell);
			earlier.is_fixed && passes_node(earlier, context) == node.parent->is_or)
			return true;
	return false;
}

Datum evaluate_node(ExprState *state, ExprContext *context, bool *is_null)
{
	*is_null = false;
	return BoolGetDatum(passes_node(*static_cast<FilterNode *>(state->evalfunc_private), context));
}

bool answers_guarded_term(const TiedScan &scan, ExprContext *context)
{
	ListCell *cell;
	foreach (cell, scan.terms)
		if (lfirst(cell) != nullptr && is_guarded(filter_node_at(cell), context))
			return true;
	return false;
}

Datum evaluate_key(ExprState *state, ExprContext *context, bool *is_null)
{
	const TiedKey &key = *static_cast<TiedKey *>(state->evalfunc_private);
	*is_null = key.scan->withheld_keys = answers_guarded_term(*key.scan, context);
	if (*is_null)
		return 0;
	return key.list != nullptr ? key.list->array() : ExecEvalExpr(key.value, context, is_null);
}

ExprState *as_expression(ExprStateEvalFunc evaluate, void *subject)
{
	ExprState *state = makeNode(ExprState);
	state->evalfunc = evaluate;
	state->evalfunc_private = subject;
	return state;
}

void replace_keys(BitmapIndexScanState *node, TiedScan *scan)
{
	const auto replace = [&](ExprState *&value, const ScanKeyData *key, bool is_array) {
		const auto *term =
			is_array ? static_cast<FilterNode *>(list_nth(scan->terms, key - node->biss_ScanKeys)) : nullptr;
		KeyList *list = term != nullptr ? term->keys : nullptr;
		value = as_expression(evaluate_key, candidates::create<TiedKey>(TiedKey{scan, list, value}));
		/* EXPLAIN would count a parallel worker's subplan once for each node that has it. */
		ListCell *cell;
		foreach (cell, node->ss.ps.subPlan)
			if (list != nullptr && list->comes_from(&lfirst_node(SubPlanState, cell)->subplan->xpr))
				node->ss.ps.subPlan = foreach_delete_current(node->ss.ps.subPlan, cell);
	};
	for (IndexRuntimeKeyInfo &key : std::span(node->biss_RuntimeKeys, node->biss_NumRuntimeKeys))
		replace(key.key_expr, key.scan_key, key.scan_key->sk_flags & SK_SEARCHARRAY);
	for (IndexArrayKeyInfo &key : std::span(node->biss_ArrayKeys, node->biss_NumArrayKeys))
		replace(key.array_expr, key.scan_key, true);
}

const List *terms_of_scan(const List *scans, const PlanState *node)
{
	ListCell *cell;
	foreach (cell, scans)
		if (const auto *scan = static_cast<const TiedScan *>(lfirst(cell)); scan->node == node)
			return scan->terms;
	return NIL;
}

/* Replaces the planner's guess for an index condition that has a list. */
void correct_size(FilterNode &term, ExprContext *context, double rows, BitmapSize *size)
{
	if (is_guarded(term, context)) {
		size->members = 0;
		return;
	}
	size->members *= share_of_node(term, context, {}) / std::max(term.term.share, 1 / rows);
	size->keys = std::max(size->keys, 1 / rows) * term.keys->length(); /* a scan looks up each combination */
	size->fetch_cost += term.keys->fetch_cost(HUGE_VAL);
}

} /* namespace */

std::span<PlanState *> parts_of_bitmap(PlanState *bitmap)
{
	if (IsA(bitmap, BitmapAndState))
		return std::span(castNode(BitmapAndState, bitmap)->bitmapplans, castNode(BitmapAndState, bitmap)->nplans);
	return std::span(castNode(BitmapOrState, bitmap)->bitmapplans, castNode(BitmapOrState, bitmap)->nplans);
}

List *encode_term(const TermPlan &term, Expr *lookup)
{
	return list_make2(make_bytes(term), lookup);
}

List *branches_of(const void *condition)
{
	return is_andclause(condition) || is_orclause(condition) ? static_cast<const BoolExpr *>(condition)->args : NIL;
}

void ListFilter::begin(const List *terms, PlanState *scan)
{
	scan_ = scan;
	ListCell *qual, *own;
	forboth(qual, scan->plan->qual, own, terms)
	{
		if (int next = 0; lfirst(own) != NIL)
			quals_ = lappend(quals_, compile(static_cast<Expr *>(lfirst(qual)), lfirst_node(List, own), &next));
	}
}

FilterNode *ListFilter::compile(Expr *condition, const List *terms, int *next)
{
	check_stack_depth();
	auto *node = candidates::create<FilterNode>();
	node->condition = condition;
	node->is_or = is_orclause(condition);
	ListCell *cell;
	foreach (cell, branches_of(condition))
		node->branches = lappend(node->branches, compile(static_cast<Expr *>(lfirst(cell)), terms, next));
	node->is_fixed = true;
	foreach (cell, node->branches) {
		filter_node_at(cell).parent = node;
		node->is_fixed &= filter_node_at(cell).is_fixed;
	}
	if (node->branches != NIL)
		return node;
	const List *encoded = list_nth_node(List, terms, (*next)++);
	node->term = bytes_at<TermPlan>(encoded, 0);
	node->is_fixed = node->term.kind == TermPlan::Kind::kFixed;
	if (node->term.kind == TermPlan::Kind::kList)
		node->keys = candidates::create<KeyList>(castNode(ScalarArrayOpExpr, condition),
												 static_cast<Expr *>(lsecond(encoded)), scan_);
	else
		node->test = init_row_test(list_make1(condition), scan_, &rescans_);
	terms_ = lappend(terms_, node);
	return node;
}

ExprState *ListFilter::prepare(List *quals) const
{
	if (is_empty() || quals == NIL)
		return init_row_test(quals, scan_, &rescans_);
	auto *all = candidates::create<FilterNode>();
	ListCell *cell;
	foreach (cell, quals) {
		FilterNode *node = node_for(quals_, lfirst(cell));
		if (node == nullptr) {
			node = candidates::create<FilterNode>();
			node->test = init_row_test(list_make1(lfirst(cell)), scan_, &rescans_);
		}
		all->branches = lappend(all->branches, node);
	}
	ExprState *state = as_expression(evaluate_node, all);
	state->flags = EEO_FLAG_IS_QUAL;
	return state;
}

void ListFilter::supply_keys(const List *bitmaps, const List *key_terms)
{
	if (key_terms == NIL)
		return;
	int next = 0;
	ListCell *cell;
	foreach (cell, bitmaps)
		tie_scans(static_cast<PlanState *>(lfirst(cell)), key_terms, &next);
	Assert(next == list_length(key_terms));
}

void ListFilter::tie_scans(PlanState *bitmap, const List *key_terms, int *next)
{
	if (!IsA(bitmap, BitmapIndexScanState)) {
		check_stack_depth();
		for (PlanState *part : parts_of_bitmap(bitmap))
			tie_scans(part, key_terms, next);
		return;
	}
	auto *scan = candidates::create<TiedScan>(TiedScan{bitmap, NIL, false});
	for (int i = 0; i < list_length(castNode(BitmapIndexScan, bitmap->plan)->indexqual); i++) {
		const int term = list_nth_int(key_terms, (*next)++);
		scan->terms = lappend(scan->terms, term != kNoTerm ? list_nth(terms_, term) : nullptr);
	}
	replace_keys(castNode(BitmapIndexScanState, bitmap), scan);
	scans_ = lappend(scans_, scan);
}

bool ListFilter::rescan(bool is_unstable)
{
	rescans_++;
	ListCell *cell;
	foreach (cell, terms_) {
		FilterNode &term = filter_node_at(cell);
		term.fixed.reset();
		if (term.keys != nullptr)
			term.keys->forget_if_changed(scan_->chgParam, is_unstable);
	}
	bool withheld_keys = false;
	foreach (cell, scans_)
		withheld_keys |= std::exchange(static_cast<TiedScan *>(lfirst(cell))->withheld_keys, false);
	return withheld_keys;
}

bool ListFilter::lacks_keys() const
{
	ListCell *cell;
	foreach (cell, terms_)
		if (const KeyList *keys = filter_node_at(cell).keys; keys != nullptr && keys->fetch_cost(HUGE_VAL) > 0)
			return true;
	return false;
}

bool ListFilter::has_unknown_list() const
{
	ListCell *cell;
	foreach (cell, terms_)
		if (const KeyList *keys = filter_node_at(cell).keys; keys != nullptr && keys->is_unknown())
			return true;
	return false;
}

double ListFilter::share(const ExpectedRows &rows) const
{
	FilterNode all = {};
	all.branches = quals_;
	return share_of_node(all, scan_->ps_ExprContext, rows);
}

BitmapSize ListFilter::size_of(PlanState *bitmap, double rows) const
{
	if (IsA(bitmap, BitmapIndexScanState)) {
		BitmapSize size = {bitmap->plan->plan_rows / rows, 0, 0};
		ListCell *cell;
		foreach (cell, terms_of_scan(scans_, bitmap))
			if (lfirst(cell) != nullptr && filter_node_at(cell).keys != nullptr)
				correct_size(filter_node_at(cell), scan_->ps_ExprContext, rows, &size);
		size.members = std::min(size.members, 1.0);
		Relation index = castNode(BitmapIndexScanState, bitmap)->biss_RelationDesc;
		const bool is_listed = index->rd_rel->relam == BTREE_AM_OID || inverted::is_inverted(index);
		size.work = size.members * (is_listed ? 1 : kRowsPerHashed) + size.keys * kRowsPerKey;
		return size;
	}
	check_stack_depth();
	const bool is_or = IsA(bitmap, BitmapOrState);
	BitmapSize all = {is_or ? 0.0 : 1.0, is_or ? 0.0 : HUGE_VAL, 0};
	for (PlanState *part : parts_of_bitmap(bitmap)) {
		const BitmapSize size = size_of(part, rows);
		all.members = is_or ? std::min(all.members + size.members, 1.0) : all.members * size.members;
		all.work = is_or ? all.work + size.work : std::min(all.work, size.work);
		all.keys += size.keys;
	}
	return all;
}

bool ListFilter::is_bypassed(int qual) const
{
	ListCell *branch;
	foreach (branch, node_for(quals_, list_nth(scan_->plan->qual, qual))->branches)
		if (FilterNode &node = filter_node_at(branch); node.is_fixed && passes_node(node, scan_->ps_ExprContext))
			return true;
	return false;
}

} /* namespace vecext::search */
