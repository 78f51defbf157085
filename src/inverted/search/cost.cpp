/*
 * cost.cpp: see cost.h.
 *
 * Before its first row, a sparse scan scores the pending rows and reads all postings of the query's terms.
 * A term is taken to be as likely in a query as in a document. It then has squares / postings documents.
 *
 * PostgreSQL charges a sort one operator for each distance, though that may take a microsecond.
 * To compare like with like, an operator here also stands for the work of one distance.
 * A text query is taken to read a tenth as many postings as there are texts.
 * Multivectors have their own estimate, cost_max_sim_scan().
 */
#include <algorithm>

#include "inverted/search/cost.h"

#include "inverted/pages/indexed_value.h"
#include "inverted/pages/pending.h"

extern "C" {
#include "catalog/pg_type_d.h"
#include "nodes/makefuncs.h"
#include "optimizer/cost.h"
#include "optimizer/optimizer.h"
#include "optimizer/paths.h"
#include "utils/builtins.h"

PGDLLEXPORT Datum vecext_to_textquery(PG_FUNCTION_ARGS);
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

PassSize size_of_pass(const IndexPath *path)
{
	const IndexOptInfo *info = path->indexinfo;
	if (info->hypothetical)
		return {info->tuples, 1, 0};
	Relation index = index_open(info->indexoid, NoLock); /* the planner holds a lock */
	const MetaPage meta = read_meta(index);
	PassSize size = {0, 0, static_cast<double>(read_backlog(index).rows)};
	index_close(index, NoLock);
	if (is_text(meta.kind()))
		return {info->tuples / 10, 3.0 * meta.segments.count, size.pending_rows};
	const double elements = elements_of_query(path);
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

/* In both functions that make a query, only the second argument decides on the tokenizer. The
 * others become constants, so that a generic plan can compute the call too. */
Node *without_words(Node *query)
{
	if (!IsA(query, FuncExpr))
		return query;
	FuncExpr call = *castNode(FuncExpr, query);
	FmgrInfo function;
	fmgr_info(call.funcid, &function);
	if (function.fn_addr != vecext_to_textquery && function.fn_addr != vecext_plain_textquery)
		return query;
	Const *words = makeConst(TEXTOID, -1, call.inputcollid, -1, CStringGetTextDatum(""), false, false);
	Const *zero = makeConst(FLOAT8OID, -1, InvalidOid, sizeof(float8), Float8GetDatum(0), false, FLOAT8PASSBYVAL);
	call.args = list_make4(words, lsecond(call.args), zero, zero);
	return static_cast<Node *>(copyObjectImpl(&call));
}

/* An index of texts gives bounds only to queries with its own tokenizer. If a column has several, the
 * query is computed now to tell which that is. */
bool is_query_for_other_index(PlannerInfo *root, const IndexPath *path)
{
	const IndexOptInfo *info = path->indexinfo;
	const List *operands = linitial_node(OpExpr, path->indexorderbys)->args;
	bool has_rival = false;
	ListCell *cell;
	foreach (cell, info->rel->indexlist) {
		IndexOptInfo *other = lfirst_node(IndexOptInfo, cell);
		has_rival |= other != info && other->relam == info->relam &&
					 match_index_to_operand(static_cast<Node *>(linitial(operands)), 0, other);
	}
	if (!has_rival)
		return false;
	const Node *query = estimate_expression_value(root, without_words(static_cast<Node *>(lsecond(operands))));
	if (!IsA(query, Const) || reinterpret_cast<const Const *>(query)->constisnull)
		return false;
	const std::string_view wanted =
		types::textquery_from(reinterpret_cast<const Const *>(query)->constvalue).parameters;
	return types::token_options(wanted) != types::token_options(text_parameters(info));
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

} /* namespace */

void inverted_cost_estimate(PlannerInfo *root, IndexPath *path, double, Cost *startup_cost, Cost *total_cost,
							Selectivity *selectivity, double *correlation, double *pages)
{
	const IndexOptInfo *info = path->indexinfo;
	*correlation = *pages = 0;
	*selectivity = clauselist_selectivity(root, info->indpred, static_cast<int>(info->rel->relid), JOIN_INNER, nullptr);
	/* PostgreSQL also offers scans without an order, and scans that a second distance orders further. */
	if (list_length(path->indexorderbys) != 1 ||
		(is_text(opclass_traits(info).kind) && is_query_for_other_index(root, path))) {
		*startup_cost = *total_cost = kProhibitiveCost;
		pg::disable_index_path(path);
		return;
	}
	if (opclass_traits(info).kind == ValueKind::kMultivector)
		return cost_max_sim_scan(info, startup_cost, total_cost, pages);
	const PassSize pass = size_of_pass(path);
	*pages = 2 * pass.lookups + pass.postings / kPostingsPerPage;
	const double uncached = 1 - std::min(effective_cache_size / std::max<double>(info->pages, 1), 1.0);
	const double operators = kOperatorsToOpen + *pages + pass.postings / kPostingsPerOperator + pass.pending_rows;
	*startup_cost = operators * cpu_operator_cost + *pages * uncached * random_page_cost;
	*total_cost = *startup_cost + info->tuples * kOperatorsPerRow * cpu_operator_cost;
}

} /* namespace vecext::inverted */
