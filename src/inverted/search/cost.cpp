/*
 * cost.cpp: see cost.h.
 *
 * Before its first row, a sparse scan scores the pending rows and reads all postings of the query's terms.
 * A term is taken to be as likely in a query as in a document. It then has squares / postings documents.
 *
 * PostgreSQL charges a sort one operator for each distance, though that may take a microsecond.
 * To compare like with like, an operator here also stands for the work of one distance.
 * A text query is taken to read a tenth as many postings as there are texts.
 * Multivectors and dense vectors have their own estimates.
 */
#include <algorithm>
#include <cmath>

#include "inverted/search/cost.h"

#include "inverted/pages/indexed_value.h"
#include "inverted/pages/pending.h"
#include "pages/heap_values.h"

extern "C" {
#include "catalog/pg_type_d.h"
#include "nodes/makefuncs.h"
#include "optimizer/cost.h"
#include "optimizer/optimizer.h"
#include "optimizer/paths.h"
#include "parser/parsetree.h"
#include "utils/builtins.h"
#include "utils/selfuncs.h"

PGDLLEXPORT Datum vecext_to_textquery(PG_FUNCTION_ARGS);
PGDLLEXPORT Datum vecext_websearch_to_textquery(PG_FUNCTION_ARGS);
PGDLLEXPORT Datum vecext_plain_textquery(PG_FUNCTION_ARGS);
}

namespace vecext::inverted {

namespace {

constexpr double kPostingsPerOperator = 50, kPostingsPerPage = 2900;
constexpr double kOperatorsToOpen = 50;
/* For each row that is read: its place in two heaps, its distance and its share of further passes. */
constexpr double kOperatorsPerRow = 20;
/* Finite, because cost_index() subtracts one cost from the other. */
constexpr Cost kProhibitiveCost = 1e300;

struct PassSize {
	double postings, lookups, pending_rows;
};

/* Negative if the query is not known yet. Vector Search may have it on either side. */
double elements_of_query(const IndexPath *path)
{
	ListCell *cell;
	foreach (cell, linitial_node(OpExpr, path->indexorderbys)->args)
		if (IsA(lfirst(cell), Const)) {
			const Const *query = lfirst_node(Const, cell);
			return indexed_value(query->constvalue, query->constisnull).vector.count;
		}
	return -1;
}

PassSize size_of_sparse_pass(const MetaPage &meta, double elements)
{
	PassSize size = {};
	for (const Segment &segment : meta.segments.all()) {
		if (segment.postings == 0)
			continue;
		const auto all = static_cast<double>(segment.postings);
		const double terms = elements >= 0 ? elements : std::max(all / segment.documents / 4, 1.0);
		size.postings += std::min(terms * segment.squares / all, all);
		size.lookups += terms;
	}
	return size;
}

/* Without an order, it reads the postings of so many matches. */
PassSize size_of_pass(const IndexPath *path, double matches)
{
	const IndexOptInfo *info = path->indexinfo;
	if (info->hypothetical)
		return {info->tuples, 1, 0};
	Relation index = index_open(info->indexoid, NoLock); /* the planner holds a lock */
	const MetaPage meta = read_meta(index);
	const auto pending_rows = static_cast<double>(read_backlog(index).rows);
	index_close(index, NoLock);
	if (path->indexorderbys == NIL || is_text(meta.kind()))
		return {path->indexorderbys == NIL ? matches : info->tuples / 10, 3.0 * meta.segments.count, pending_rows};
	PassSize size = size_of_sparse_pass(meta, elements_of_query(path));
	size.pending_rows = pending_rows;
	return size;
}

/* In the functions that make a query, only the second argument decides on the tokenizer. The
 * others become constants, so that a generic plan can compute the call too. */
Node *without_words(Node *query)
{
	if (!IsA(query, FuncExpr))
		return query;
	FuncExpr call = *castNode(FuncExpr, query);
	FmgrInfo function;
	fmgr_info(call.funcid, &function);
	const bool is_websearch = function.fn_addr == vecext_websearch_to_textquery;
	if (!is_websearch && function.fn_addr != vecext_to_textquery && function.fn_addr != vecext_plain_textquery)
		return query;
	Const *words = makeConst(TEXTOID, -1, call.inputcollid, -1, CStringGetTextDatum(""), false, false);
	Const *zero = makeConst(FLOAT8OID, -1, InvalidOid, sizeof(float8), Float8GetDatum(0), false, FLOAT8PASSBYVAL);
	call.args = list_make4(words, lsecond(call.args), zero, zero);
	for (int flag = 0; is_websearch && flag < 2; flag++)
		call.args = list_insert_nth(call.args, 2, makeBoolConst(false, false));
	return static_cast<Node *>(copyObjectImpl(&call));
}

/* An index of texts gives bounds only to queries with its own tokenizer. If a column has several, the
 * query is computed now to tell which that is. */
bool is_query_for_other_index(PlannerInfo *root, const IndexOptInfo *info, Expr *expression)
{
	if (!IsA(expression, OpExpr))
		return false;
	const List *operands = castNode(OpExpr, expression)->args;
	bool has_rival = false;
	ListCell *cell;
	foreach (cell, info->rel->indexlist) {
		IndexOptInfo *other = lfirst_node(IndexOptInfo, cell);
		has_rival |= other != info && other->relam == info->relam &&
					 match_index_to_operand(static_cast<Node *>(linitial(operands)), 0, other);
	}
	if (!has_rival)
		return false;
	const Node *query =
		estimate_expression_value(root, without_words(resolved_operand(root, static_cast<Node *>(lsecond(operands)))));
	if (!IsA(query, Const) || reinterpret_cast<const Const *>(query)->constisnull)
		return false;
	return !fits_query(info, types::textquery_from(reinterpret_cast<const Const *>(query)->constvalue));
}

/* Leaves out those that the index would answer with all of its rows. */
List *served_conditions(PlannerInfo *root, const IndexPath *path, ValueKind kind)
{
	List *conditions = get_quals_from_indexclauses(path->indexclauses);
	ListCell *cell;
	foreach (cell, conditions)
		if (is_text(kind) && is_query_for_other_index(root, path->indexinfo, lfirst_node(RestrictInfo, cell)->clause))
			conditions = foreach_delete_current(conditions, cell);
	return conditions;
}

/* PostgreSQL also offers scans with neither order nor condition, and scans that a second distance orders further. */
bool is_useful_scan(PlannerInfo *root, const IndexPath *path, ValueKind kind, const List *conditions)
{
	if (list_length(path->indexorderbys) != 1)
		return path->indexorderbys == NIL && conditions != NIL;
	return !is_text(kind) ||
		   !is_query_for_other_index(root, path->indexinfo, static_cast<Expr *>(linitial(path->indexorderbys)));
}

/* The distance operators of multivec cost 1,000 operators, and these steps are measured against that.
 * The plan's target list pays for the distances. Only rows that pass the filter have their codes compared. */
void cost_max_sim_scan(const IndexOptInfo *info, Cost *startup_cost, Cost *total_cost, double *pages)
{
	constexpr double kOperatorsPerCodes = 150, kOperatorsPerSet = 2;
	const double rows = std::max(info->tuples, 1.0), passing = std::min(info->rel->rows, rows);
	const double compared = std::min<double>(passing, inverted_candidates);
	*pages = info->pages * compared / rows;
	*startup_cost = (kOperatorsToOpen + rows * kOperatorsPerSet + compared * kOperatorsPerCodes) * cpu_operator_cost;
	*total_cost = *startup_cost + (passing - compared) * kOperatorsPerCodes * cpu_operator_cost;
}

/* Ranking the lists and scanning a few of them both grow as the root of the rows. */
void cost_dense_scan(const IndexOptInfo *info, Cost *startup_cost, Cost *total_cost, double *pages)
{
	constexpr double kOperatorsPerRoot = 30;
	const double rows = std::max(info->tuples, 1.0);
	*pages = std::min<double>(info->pages, std::sqrt(rows));
	*startup_cost = (kOperatorsToOpen + kOperatorsPerRoot * std::sqrt(rows)) * cpu_operator_cost;
	*total_cost = *startup_cost + rows * kOperatorsPerRow * cpu_operator_cost;
}

} /* namespace */

Cost uncounted_distance_cost(const IndexOptInfo *info)
{
	constexpr double kDimensionsPerOperator = 256;
	Relation index = index_open(info->indexoid, NoLock); /* the planner holds a lock */
	const MetaPage meta = read_meta(index);
	index_close(index, NoLock);
	const auto dimensions = static_cast<double>(meta.dimensions);
	return dimensions / kDimensionsPerOperator * cpu_operator_cost +
		   pages::detoasting_cost(info->rel, dimensions * (meta.kind() == ValueKind::kHalfDense ? 2 : 4));
}

Node *resolved_operand(PlannerInfo *root, Node *operand)
{
	if (!IsA(operand, Var))
		return operand;
	const RangeTblEntry *source = planner_rt_fetch(castNode(Var, operand)->varno, root);
	if (source->rtekind != RTE_FUNCTION || list_length(source->functions) != 1)
		return operand;
	Node *call = linitial_node(RangeTblFunction, source->functions)->funcexpr;
	return exprType(call) == exprType(operand) && !expression_returns_set(call) ? call : operand;
}

double usual_overlap_share(Relation index)
{
	const MetaPage meta = read_meta(index);
	double documents = 1;
	for (const Segment &segment : meta.segments.all())
		documents += segment.documents;
	return -std::expm1(-(size_of_sparse_pass(meta, -1).postings + 1) / documents);
}

void inverted_cost_estimate(PlannerInfo *root, IndexPath *path, double, Cost *startup_cost, Cost *total_cost,
							Selectivity *selectivity, double *correlation, double *pages)
{
	const IndexOptInfo *info = path->indexinfo;
	*correlation = *pages = 0;
	const ValueKind kind = opclass_traits(info).kind;
	List *const conditions = served_conditions(root, path, kind);
	*selectivity = clauselist_selectivity(root, list_concat_copy(info->indpred, conditions),
										  static_cast<int>(info->rel->relid), JOIN_INNER, nullptr);
	if (!is_useful_scan(root, path, kind, conditions)) {
		*startup_cost = *total_cost = kProhibitiveCost;
		pg::disable_index_path(path);
		return;
	}
	if (kind == ValueKind::kMultivector)
		return cost_max_sim_scan(info, startup_cost, total_cost, pages);
	if (is_dense(kind))
		return cost_dense_scan(info, startup_cost, total_cost, pages);
	const double rows = conditions == NIL ? info->tuples : *selectivity * info->rel->tuples;
	const PassSize pass = size_of_pass(path, rows);
	*pages = 2 * pass.lookups + pass.postings / kPostingsPerPage;
	const double uncached = 1 - std::min(effective_cache_size / std::max<double>(info->pages, 1), 1.0);
	const double operators = kOperatorsToOpen + *pages + pass.postings / kPostingsPerOperator + pass.pending_rows;
	*startup_cost = operators * cpu_operator_cost + *pages * uncached * random_page_cost;
	if (path->indexorderbys == NIL)
		*total_cost = *startup_cost += rows * cpu_operator_cost;
	else
		*total_cost = *startup_cost + rows * kOperatorsPerRow * cpu_operator_cost;
}

} /* namespace vecext::inverted */
