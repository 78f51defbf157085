/*
 * count_scan.cpp: see count_scan.h.
 */
#include "search/run/count_scan.h"

extern "C" {
#include "executor/executor.h"
#include "pgstat.h"
#include "storage/predicate.h"
#include "utils/lsyscache.h"
#include "utils/ruleutils.h"
}

#include "inverted/search/sources.h"
#include "pg/heap_reader.h"
#include "search/run/custom_node.h"

namespace vecext::search {

namespace {

struct CountScanState {
	CustomScanState css; /* first */
	Relation index;      /* null under EXPLAIN without ANALYZE */
	ExprState *operand;
	ExprState *condition; /* null until a row is read, like `table` */
	pg::HeapReader table;
	TupleTableSlot *slot;
	uint64 fetches;

	MemoryContext context; /* of the rest, until the next rescan */
	bool is_begun;
	uint64 counted; /* and not returned yet */
	inverted::MatchingRows others;
	uint32 next_other;

	static CountScanState *of(CustomScanState *node) { return reinterpret_cast<CountScanState *>(node); }
	const CustomScan *plan() const { return castNode(CustomScan, css.ss.ps.plan); }
};

void begin_count(CustomScanState *node, EState *estate, int eflags)
{
	CountScanState *state = CountScanState::of(node);
	if ((eflags & EXEC_FLAG_EXPLAIN_ONLY) != 0)
		return;
	state->operand = ExecInitExpr(static_cast<Expr *>(lsecond(state->plan()->custom_exprs)), &node->ss.ps);
	state->context = AllocSetContextCreate(CurrentMemoryContext, "match count", ALLOCSET_DEFAULT_SIZES);
	state->index = index_open(linitial_oid(state->plan()->custom_private),
							  exec_rt_fetch(state->plan()->scan.scanrelid, estate)->rellockmode);
}

void count_matches(CountScanState *state)
{
	const ScanState &scan = state->css.ss;
	Snapshot snapshot = scan.ps.state->es_snapshot;
	inverted::check_search_snapshot(snapshot);
	MemoryContextReset(state->context);
	MemoryContext caller = MemoryContextSwitchTo(state->context);
	state->is_begun = true;
	state->counted = state->next_other = 0;
	state->others = {};
	bool is_null = false;
	if (const Datum operand = ExecEvalExpr(state->operand, scan.ps.ps_ExprContext, &is_null); !is_null) {
		pgstat_count_index_scan(state->index);
		PredicateLockRelation(state->index, snapshot);
		state->counted = state->others.count_or_collect(
			state->index, inverted::overlap_condition(state->index, operand), scan.ss_currentRelation, snapshot);
	}
	MemoryContextSwitchTo(caller);
}

void open_counted_table(CountScanState *state)
{
	ScanState &scan = state->css.ss;
	MemoryContext caller = MemoryContextSwitchTo(scan.ps.state->es_query_cxt);
	state->table = pg::HeapReader(scan.ss_currentRelation, scan.ps.state->es_snapshot);
	state->slot = table_slot_create(scan.ss_currentRelation, &scan.ps.state->es_tupleTable);
	scan.ps.scanops = state->slot->tts_ops; /* ExecInitCustomScan() has prepared for virtual tuples */
	scan.ps.ps_ExprContext->ecxt_scantuple = state->slot;
	state->condition = ExecInitQual(list_make1(linitial(state->plan()->custom_exprs)), &scan.ps);
	MemoryContextSwitchTo(caller);
}

bool confirm_next_other(CountScanState *state)
{
	while (state->next_other < state->others.size()) {
		CHECK_FOR_INTERRUPTS();
		if (state->condition == nullptr)
			open_counted_table(state);
		const uint32 i = state->next_other++;
		state->fetches++;
		if (state->table.fetch(inverted::tid_of(state->others.row(i)), state->slot) &&
			(state->others.is_certain(i) || ExecQualAndReset(state->condition, state->css.ss.ps.ps_ExprContext)))
			return true;
	}
	return false;
}

TupleTableSlot *next_counted_row(CustomScanState *node)
{
	CountScanState *state = CountScanState::of(node);
	CHECK_FOR_INTERRUPTS();
	if (!state->is_begun)
		count_matches(state);
	if (state->counted > 0)
		state->counted--;
	else if (!confirm_next_other(state))
		return nullptr;
	TupleTableSlot *slot = node->ss.ps.ps_ResultTupleSlot;
	return TTS_EMPTY(slot) ? ExecStoreVirtualTuple(slot) : slot;
}

void end_count(CustomScanState *node)
{
	CountScanState *state = CountScanState::of(node);
	if (state->condition != nullptr)
		state->table.close();
	if (state->index != nullptr)
		index_close(state->index, NoLock);
}

void explain_count_scan(CustomScanState *node, List *ancestors, ExplainState *es)
{
	const CountScanState *state = CountScanState::of(node);
	List *context = set_deparse_context_plan(es->deparse_cxt, node->ss.ps.plan, ancestors);
	auto *condition = static_cast<Node *>(linitial(state->plan()->custom_exprs));
	ExplainPropertyText("Index", get_rel_name(linitial_oid(state->plan()->custom_private)), es);
	ExplainPropertyText("Index Cond", deparse_expression(condition, context, es->verbose, false), es);
	if (es->analyze)
		ExplainPropertyUInteger("Heap Fetches", nullptr, state->fetches, es);
}

constexpr CustomExecMethods kCountExecution = execution_by(
	"Match Count", begin_count, next_counted_row, end_count,
	[](CustomScanState *node) { CountScanState::of(node)->is_begun = false; }, explain_count_scan);

} /* namespace */

const CustomScanMethods count_scan_methods = {"Match Count", create_state<CountScanState, kCountExecution>};

} /* namespace vecext::search */
