/*
 * partial_index.cpp: see partial_index.h.
 */
#include "payload/read/partial_index.h"

extern "C" {
#include "access/relscan.h"
#include "nodes/nodeFuncs.h"

PGDLLEXPORT Datum vecext_payload_satisfies(PG_FUNCTION_ARGS);
}

#include "payload/payload_outdated.h"

namespace vecext::payload {

namespace {

/* Null unless the predicate is `column ~@ constant`. */
const filter::Condition *condition_of_predicate(Relation index, AttrNumber column)
{
	const List *predicate = RelationGetIndexPredicate(index);
	auto *test = static_cast<Node *>(linitial(predicate));
	if (list_length(predicate) != 1 || !IsA(test, OpExpr) || has_outdated_results(test))
		return nullptr;
	FmgrInfo function;
	fmgr_info(castNode(OpExpr, test)->opfuncid, &function);
	Node *payload = get_leftop(test), *query = get_rightop(test);
	if (function.fn_addr != vecext_payload_satisfies || !IsA(payload, Var) ||
		castNode(Var, payload)->varattno != column || !IsA(query, Const) || castNode(Const, query)->constisnull)
		return nullptr;
	const auto *condition = compile_query(DatumGetJsonbP(castNode(Const, query)->constvalue), CurrentMemoryContext);
	while (condition->kind == filter::ConditionKind::kAll && condition->n_children == 1)
		condition = condition->children;
	return condition;
}

} /* namespace */

Relation partial_index_for(const PayloadTable &table, const filter::Condition &leaf)
{
	if (leaf.kind != filter::ConditionKind::kHoldsNull && leaf.kind != filter::ConditionKind::kPathEmpty)
		return nullptr;
	for (Relation index : table.partial_indexes()) {
		const filter::Condition *held = condition_of_predicate(index, table.column());
		if (held != nullptr && held->kind == leaf.kind && held->wanted && held->path == leaf.path)
			return index;
	}
	return nullptr;
}

bool read_partial_index(PayloadTable &table, Relation index, double budget, RowSet &rows, RowSet &unseen)
{
	IndexScanDesc scan = pg::begin_index_scan(table.relation(), index, GetActiveSnapshot(), 0, 0);
	scan->xs_want_itup = true; /* the leaf then stays pinned, which holds VACUUM back */
	index_rescan(scan, nullptr, 0, nullptr, 0);
	while (budget > 0 && index_getnext_tid(scan, ForwardScanDirection) != nullptr) {
		CHECK_FOR_INTERRUPTS();
		budget -= kKeyCost;
		const Row row = row_at(scan->xs_heaptid);
		if (!table.may_have(row))
			continue;
		rows.add(row);
		if (!table.is_all_visible(block_of(row)))
			unseen.add(row);
	}
	index_endscan(scan);
	return budget > 0;
}

} /* namespace vecext::payload */
