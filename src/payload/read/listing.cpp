/*
 * listing.cpp: see listing.h.
 */
#include <algorithm>

#include "payload/read/listing.h"

extern "C" {
#include "access/xact.h"
#include "executor/executor.h"
#include "optimizer/optimizer.h"
#include "utils/lsyscache.h"
}

#include "payload/read/candidates.h"

namespace vecext::payload {

namespace {

using filter::Condition;
using filter::ConditionKind;

List *add_index_scans(List *scans, PlanState *plan)
{
	std::span<PlanState *> parts;
	if (IsA(plan, BitmapAndState))
		parts = std::span(castNode(BitmapAndState, plan)->bitmapplans, castNode(BitmapAndState, plan)->nplans);
	else if (IsA(plan, BitmapOrState))
		parts = std::span(castNode(BitmapOrState, plan)->bitmapplans, castNode(BitmapOrState, plan)->nplans);
	else
		return lappend(scans, plan);
	for (PlanState *part : parts)
		scans = add_index_scans(scans, part);
	return scans;
}

bool has_all_indexes(const PayloadTable &table, const List *scans)
{
	ListCell *cell;
	foreach (cell, scans)
		if (std::ranges::count(table.indexes(), lfirst_node(BitmapIndexScanState, cell)->biss_RelationDesc,
							   &PayloadIndex::relation) == 0)
			return false;
	return true;
}

/* The rows are kept over rescans, so they must not depend on an outer row. */
bool may_change(Node *node, void *context)
{
	return node != nullptr && (IsA(node, Var) || IsA(node, SubPlan) ||
							   (IsA(node, Param) && castNode(Param, node)->paramkind != PARAM_EXTERN) ||
							   pg::walk_expression(node, may_change, context));
}

bool is_column(Node *node, AttrNumber column)
{
	return IsA(node, Var) && castNode(Var, node)->varattno == column;
}

bool reads_column(Node *node, void *column)
{
	return node != nullptr &&
		   (is_column(node, *static_cast<AttrNumber *>(column)) || pg::walk_expression(node, reads_column, column));
}

/* Turns AND, OR and NOT of `payload ~@ query` back into one filter. Its functions fail on anything else. */
struct QualReader {
	PlanState *scan;
	AttrNumber column;
	Oid function; /* of ~@ */

	bool read_all(const List *quals, ConditionKind kind, Condition *parent) const
	{
		auto *children = pg::context_arena(CurrentMemoryContext).allocate<Condition>(list_length(quals));
		*parent = {};
		parent->kind = kind;
		parent->children = children;
		ListCell *cell;
		foreach (cell, quals)
			if (!read(static_cast<Node *>(lfirst(cell)), &children[parent->n_children++]))
				return false;
		return true;
	}

	bool read(Node *qual, Condition *condition) const
	{
		check_stack_depth();
		if (is_notclause(qual))
			return read_all(castNode(BoolExpr, qual)->args, ConditionKind::kNot, condition);
		if (IsA(qual, BoolExpr))
			return read_all(castNode(BoolExpr, qual)->args,
							is_andclause(qual) ? ConditionKind::kAll : ConditionKind::kAny, condition);
		if (!IsA(qual, OpExpr) || castNode(OpExpr, qual)->opfuncid != function || !is_column(get_leftop(qual), column))
			return false;
		Node *operand = get_rightop(qual);
		if (may_change(operand, nullptr) || contain_volatile_functions(operand))
			return false;
		bool is_null;
		ExprContext *context = scan->ps_ExprContext;
		ExprState *state = ExecInitExprWithParams(reinterpret_cast<Expr *>(operand), context->ecxt_param_list_info);
		const Datum query = ExecEvalExpr(state, context, &is_null);
		if (!is_null)
			*condition = *compile_query(DatumGetJsonbP(query), CurrentMemoryContext);
		return !is_null;
	}
};

void copy_candidates(const Candidates &found, pg::FilterRows &result)
{
	BlockNumber last_unsure = InvalidBlockNumber;
	found.rows.for_each_batch<256>([&](std::span<const Row> rows) {
		result.rows.append(rows);
		for (const Row row : rows)
			if ((found.all_unsure || found.unsure.has(row)) && block_of(row) != last_unsure) {
				last_unsure = block_of(row);
				result.recheck.append(row_at(last_unsure, 0));
			}
	});
}

pg::Listed list_from(PayloadTable &table, const pg::RowListing &listing, QualReader reader)
{
	const List *all = reader.scan->plan->qual;
	List *quals = NIL;
	ListCell *cell;
	foreach (cell, all)
		if (reads_column(static_cast<Node *>(lfirst(cell)), &reader.column))
			quals = lappend(quals, lfirst(cell));
	Condition condition;
	if (!reader.read_all(quals, ConditionKind::kAll, &condition))
		return pg::Listed::kUnable;
	/* A cheap lookup may make a costly one needless. A further one pays if it spares enough rows. */
	constexpr double kCheap = 1e6;
	const double first = std::min(listing.budget, kCheap);
	Candidates found = find_candidates(table, condition, first, Visibility::kUnknown);
	if (found.is_cut_short) {
		const double worth = found.is_inverted ? listing.budget : static_cast<double>(found.rows.count()) * kFetchCost;
		if (worth > 2 * first || (found.is_inverted && worth > first))
			found = find_candidates(table, condition, worth, Visibility::kUnknown);
	}
	if (found.is_inverted)
		return found.is_cut_short ? pg::Listed::kTooCostly : pg::Listed::kUnable;
	copy_candidates(found, listing.result);
	return found.all_unsure || list_length(quals) < list_length(all) ? pg::Listed::kByPart : pg::Listed::kByWholeFilter;
}

pg::Listed list_if_payload_indexes(const pg::RowListing &listing)
{
	const List *scans = add_index_scans(NIL, listing.bitmap);
	const BitmapIndexScanState *first = linitial_node(BitmapIndexScanState, scans);
	const PayloadIndex index = describe_index(first->biss_RelationDesc);
	const Oid oid = RelationGetRelid(listing.scan->ss_currentRelation);
	if (index.path == nullptr || first->biss_NumScanKeys == 0 || !can_read_directly(oid))
		return pg::Listed::kUnable;
	PayloadTable table(oid, get_attname(oid, index.column(), false));
	const QualReader reader = {&listing.scan->ps, index.column(), first->biss_ScanKeys->sk_func.fn_oid};
	const pg::Listed listed = has_all_indexes(table, scans) ? list_from(table, listing, reader) : pg::Listed::kUnable;
	table.close();
	return listed;
}

} /* namespace */

pg::Listed list_matching_rows(const pg::RowListing &listing)
{
	if (IsolationIsSerializable()) /* a bitmap takes finer predicate locks */
		return pg::Listed::kUnable;
	MemoryContext scratch = AllocSetContextCreate(CurrentMemoryContext, "payload listing", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(scratch);
	const pg::Listed listed = list_if_payload_indexes(listing);
	MemoryContextSwitchTo(caller);
	MemoryContextDelete(scratch);
	return listed;
}

} /* namespace vecext::payload */
