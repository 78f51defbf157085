/*
 * key_list.cpp: see key_list.h.
 */
#include <algorithm>
#include <cmath>
#include <new>
#include <span>
#include <utility>

#include "search/run/key_list.h"

extern "C" {
#include "executor/instrument.h"
#include "executor/nodeSubplan.h"
#include "optimizer/clauses.h"
#include "optimizer/optimizer.h"
#include "port/pg_bitutils.h"
#include "utils/array.h"
#include "utils/datum.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
}

#include "pg/read_ahead.h"

namespace vecext::search {

struct FetchedKeys {
	struct Slot {
		uint32 hash;
		uint32 key; /* its position in `keys` plus 1; 0: the slot is free */
	};

	MemoryContext memory;
	bool is_shared = false;
	double limit = 0; /* of the last fetch */
	double tests = 0, hits = 0;
	double lookups = 0; /* the work of those tests */
	Datum *keys = nullptr;
	int count = 0;
	Slot *slots = nullptr; /* null until all keys are fetched */
	uint32 mask = 0;
	Datum array = 0;

	/* The slot of an equal key, or else a free one. */
	template <class Equals> Slot &find_slot(uint32 hash, Equals equals)
	{
		for (uint32 i = hash;; i++) {
			Slot &slot = slots[i & mask];
			if (slot.key == 0 || (slot.hash == hash && equals(keys[slot.key - 1])))
				return slot;
		}
	}
};

namespace {

/* Fetching this many keys costs about a tenth of a search. */
constexpr double kFirstFetch = 512;
constexpr double kFetchGrowth = 4, kKeysPerLookup = 16;
/* A row that only a join rejects has been measured and returned. */
constexpr double kLookupsPerJoinedRow = 5;

/* An execution has no place for an extension's state. So these are listed until their execution's memory is freed. */
struct SharedList {
	SharedList *next;
	MemoryContextCallback removal;
	const KeyList *first;
	FetchedKeys *keys;
};
SharedList *shared_lists;

void remove_shared_list(void *list)
{
	SharedList **link = &shared_lists;
	while (*link != list)
		link = &(*link)->next;
	*link = (*link)->next;
}

FetchedKeys *create_keys(const EState *execution)
{
	MemoryContext memory = AllocSetContextCreate(execution->es_query_cxt, "vector search keys", ALLOCSET_DEFAULT_SIZES);
	return new (MemoryContextAlloc(execution->es_query_cxt, sizeof(FetchedKeys))) FetchedKeys{.memory = memory};
}

/* The planner's unit stands for more CPU in a scan of a table than in reads at random. It also prices LIKE and the
 * operators of JSON like plain comparisons, which are the leakproof ones. */
Cost uncounted_cost(const Plan *plan)
{
	constexpr double kDearConditions = 3;
	check_stack_depth();
	if (plan == nullptr)
		return 0;
	if (IsA(plan, SeqScan))
		return plan->total_cost * (contain_leaked_vars(reinterpret_cast<Node *>(plan->qual)) ? kDearConditions : 1);
	return uncounted_cost(outerPlan(plan)) + uncounted_cost(innerPlan(plan));
}

/* A node counts its rows only if it has an Instrumentation before it first runs. */
bool count_rows(PlanState *node, void *counts)
{
	if (node->instrument == nullptr)
		node->instrument = InstrAlloc(1, INSTRUMENT_ROWS, false);
	*static_cast<List **>(counts) = lappend(*static_cast<List **>(counts), node->instrument);
	return pg::walk_plan_state(node, count_rows, counts);
}

} /* namespace */

Expr *without_relabeling(void *expression)
{
	while (IsA(expression, RelabelType))
		expression = castNode(RelabelType, expression)->arg;
	return static_cast<Expr *>(expression);
}

/* `name` and `text` have different hashes under a nondeterministic collation. */
bool can_hash(Oid op, Oid collation, Node *operand)
{
	RegProcedure of_operand, of_key;
	return contain_var_clause(operand) && !contain_subplans(operand) && !type_is_rowtype(exprType(operand)) &&
		   op_hashjoinable(op, exprType(operand)) && op_strict(op) && get_op_hash_functions(op, &of_operand, &of_key) &&
		   (of_operand == of_key || !OidIsValid(collation) || get_collation_isdeterministic(collation));
}

bool has_open_array(const ScalarArrayOpExpr *term)
{
	auto *array = reinterpret_cast<Node *>(without_relabeling(lsecond(term->args)));
	return term->useOr && !IsA(array, Const) && !IsA(array, ArrayExpr) && !contain_var_clause(array) &&
		   !contain_subplans(array) &&
		   can_hash(term->opno, term->inputcollid, static_cast<Node *>(linitial(term->args)));
}

KeyList::KeyList(const ScalarArrayOpExpr *condition, Expr *lookup, PlanState *parent)
	: list_(without_relabeling(lsecond(condition->args))),
	  operand_(ExecInitExpr(static_cast<Expr *>(linitial(condition->args)), parent)),
	  lookup_(ExecInitQual(lookup != nullptr ? list_make1(lookup) : NIL, parent)), parent_(parent),
	  type_(get_base_element_type(exprType(static_cast<Node *>(lsecond(condition->args))))),
	  collation_(condition->inputcollid), lets_all_pass_(lookup != nullptr && IsA(lookup, Const))
{
	if (IsA(list_, SubPlan)) {
		SubPlanState *subplan = ExecInitSubPlan(castNode(SubPlan, list_), parent);
		parent->subPlan = lappend(parent->subPlan, subplan);
		subquery_ = subplan->planstate;
		parameters_ = subquery_->plan->extParam;
		uncounted_cost_ = uncounted_cost(subquery_->plan);
	} else {
		array_expression_ = ExecInitExpr(list_, parent);
		parameters_ = pull_paramids(list_);
	}
	if (lookup != nullptr && IsA(lookup, SubPlan))
		count_rows(
			static_cast<PlanState *>(list_nth(parent->state->es_subplanstates, castNode(SubPlan, lookup)->plan_id - 1)),
			&lookup_counts_);
	get_typlenbyvalalign(type_, &type_length_, &type_by_value_, &type_alignment_);
	RegProcedure of_operand, of_key;
	if (!get_op_hash_functions(condition->opno, &of_operand, &of_key))
		elog(ERROR, "could not find hash function for hash operator %u", condition->opno);
	fmgr_info(of_operand, &hash_operand_);
	fmgr_info(of_key, &hash_key_);
	fmgr_info(condition->opfuncid, &equality_);
	fmgr_info_set_expr(reinterpret_cast<Node *>(const_cast<ScalarArrayOpExpr *>(condition)), &equality_);
	fetched_ = shared_keys();
}

FetchedKeys *KeyList::shared_keys() const
{
	for (const SharedList *other = shared_lists; other != nullptr; other = other->next)
		if (has_keys_of(*other->first))
			return other->keys;
	EState *execution = parent_->state;
	auto *shared = static_cast<SharedList *>(MemoryContextAllocZero(execution->es_query_cxt, sizeof(SharedList)));
	shared->first = this;
	shared->keys = create_keys(execution);
	shared->keys->is_shared = true;
	shared->removal = {remove_shared_list, shared, nullptr};
	shared->next = std::exchange(shared_lists, shared);
	MemoryContextRegisterResetCallback(execution->es_query_cxt, &shared->removal);
	return shared->keys;
}

/* A list without a lookup must never meet keys that are only partly fetched. */
bool KeyList::has_keys_of(const KeyList &other) const
{
	return parent_->state == other.parent_->state && (lookup_ == nullptr) == (other.lookup_ == nullptr) &&
		   type_ == other.type_ && hash_key_.fn_oid == other.hash_key_.fn_oid && collation_ == other.collation_ &&
		   equal(list_, other.list_);
}

/* The plan that has yet to give the keys, or null. ARRAY(SELECT ...) is a parameter, which runs its plan on first use. */
const Plan *KeyList::pending_plan() const
{
	if (fetched_->slots != nullptr || subquery_ != nullptr)
		return fetched_->slots == nullptr ? subquery_->plan : nullptr;
	const auto *parameter = IsA(list_, Param) ? castNode(Param, list_) : nullptr;
	const auto *source =
		parameter != nullptr && parameter->paramkind == PARAM_EXEC
			? static_cast<SubPlanState *>(parent_->state->es_param_exec_vals[parameter->paramid].execPlan)
			: nullptr;
	return source != nullptr && source->subplan->subLinkType == ARRAY_SUBLINK ? source->planstate->plan : nullptr;
}

/* If lookups find their keys more often than expected, the list is longer than planned, or its rows lie near the query.
 * The geometric mean of both errs by the least factor. */
double KeyList::surplus_of_hits() const
{
	constexpr double kByChance = 2;
	const double expected = fetched_->tests * length() * key_share_;
	return key_share_ > 0 ? std::sqrt(std::max(fetched_->hits / (expected + kByChance), 1.0)) : 1;
}

/* A subquery may read a whole table for few keys. */
double KeyList::fetch_cost(double most) const
{
	/* In the planner's unit. It takes a TIDBitmap to cost almost nothing. */
	constexpr double kCostOfLookup = 2, kCostOfHashedRow = 0.3;
	const Plan *plan = pending_plan();
	if (plan == nullptr)
		return 0;
	const double run = plan->total_cost + uncounted_cost_ - plan->startup_cost;
	const double hashed = IsA(plan, BitmapHeapScan) ? outerPlan(plan)->plan_rows : 0;
	const double planned = plan->startup_cost + hashed * kCostOfHashedRow + run * std::min(most / plan->plan_rows, 1.0);
	const double cost = std::max(std::min(most, 2 * length()) / kKeysPerLookup,
								 planned / kCostOfLookup * (hashed > 0 ? surplus_of_hits() : 1));
	return most < length() ? 2 * cost : cost; /* the next step reads those keys again */
}

/* Takes the longest step that costs no more than so many lookups. Steps guard against a list that is longer than
 * expected. They cannot where a scan of a table or a bitmap makes the cost. */
void KeyList::fetch_within(double lookups)
{
	constexpr double kCheap = 2 * kFirstFetch / kKeysPerLookup;
	const Plan *plan = pending_plan();
	const bool can_stop_early =
		lookup_ != nullptr && (plan == nullptr || (uncounted_cost_ == 0 && !IsA(plan, BitmapHeapScan)));
	double most = can_stop_early ? std::max(fetched_->limit * kFetchGrowth, kFirstFetch) : HUGE_VAL;
	const double budget =
		lets_all_pass_ ? lookups * kLookupsPerJoinedRow + (most < length() ? 0 : kCheap) : lookups + kCheap;
	if (fetched_->slots != nullptr || fetch_cost(most) > budget)
		return;
	while (std::isfinite(most) && most < kFetchGrowth * length() && fetch_cost(most * kFetchGrowth) <= budget)
		most *= kFetchGrowth;
	fetch(most);
}

/* In usual lookups, by the buffers of this process and the rows of the lookup's plan. */
double KeyList::work_so_far() const
{
	constexpr double kBuffersPerLookup = 4, kRowsPerLookup = 8;
	double rows = 0;
	ListCell *cell;
	foreach (cell, lookup_counts_) {
		const auto *counts = static_cast<const Instrumentation *>(lfirst(cell));
		rows += counts->ntuples + counts->tuplecount + counts->nfiltered1 + counts->nfiltered2;
	}
	return rows / kRowsPerLookup + static_cast<double>(pg::buffers_used()) / kBuffersPerLookup;
}

/* The planner knows only the average key. One key may have thousands of rows, and most candidates may have it. */
bool KeyList::look_up(ExprContext *context)
{
	const double before = work_so_far();
	const bool is_hit = ExecQual(lookup_, context);
	fetched_->lookups += std::max(work_so_far() - before, 1.0);
	fetched_->tests++;
	fetched_->hits += is_hit;
	return is_hit;
}

bool KeyList::matches(ExprContext *context)
{
	constexpr double kMostForesight = 3;
	constexpr double kTrialTests = 12, kTestsPerHit = 4;
	if (fetched_->slots == nullptr) {
		const bool has_failed_trial = fetched_->tests >= std::max(kTrialTests, kTestsPerHit * fetched_->hits);
		const double earned = fetched_->lookups * std::clamp(returned_ / (fetched_->hits + 1), 1.0, kMostForesight);
		fetch_within(lookup_ == nullptr ? HUGE_VAL
										: std::max(earned, has_failed_trial ? std::exchange(expected_, 0) : 0));
	}
	if (fetched_->slots == nullptr)
		return look_up(context);
	if (fetched_->count == 0)
		return false;
	bool is_null;
	const Datum value = ExecEvalExpr(operand_, context, &is_null);
	const auto equals = [&](Datum key) { return DatumGetBool(FunctionCall2Coll(&equality_, collation_, value, key)); };
	return !is_null &&
		   fetched_->find_slot(DatumGetUInt32(FunctionCall1Coll(&hash_operand_, collation_, value)), equals).key != 0;
}

double KeyList::share(double key_share, const ExpectedRows &rows)
{
	returned_ = std::max(returned_, rows.returned);
	key_share_ = key_share;
	if (fetched_->limit == 0 && lookup_ != nullptr) {
		constexpr double kMostPerReturned = 8; /* more are wanted only if a join drops rows */
		const bool is_joined = lets_all_pass_ || rows.returned == 0;
		const double wanted = is_joined ? rows.wanted : std::min(rows.wanted, kMostPerReturned * rows.returned);
		const double expected = std::min(rows.tested, wanted / std::min(length() * key_share, 1.0)) / 2;
		const bool waits = rows.tries_lookups && !lets_all_pass_;
		expected_ = waits ? expected : expected_;
		fetch_within(waits ? 0 : expected);
	} else if (fetched_->limit == 0) {
		fetch_within(rows.tested > 0 ? HUGE_VAL : 0);
	}
	return std::min(length() * key_share, 1.0);
}

double KeyList::length() const
{
	const Plan *plan = pending_plan();
	return plan != nullptr ? std::max(2 * fetched_->limit, plan->plan_rows) : fetched_->count;
}

Datum KeyList::array()
{
	fetch(HUGE_VAL);
	if (fetched_->array == 0) {
		MemoryContext caller = MemoryContextSwitchTo(fetched_->memory);
		fetched_->array = PointerGetDatum(
			construct_array(fetched_->keys, fetched_->count, type_, type_length_, type_by_value_, type_alignment_));
		MemoryContextSwitchTo(caller);
	}
	return fetched_->array;
}

bool KeyList::comes_from(Expr *list) const
{
	return equal(list_, without_relabeling(list));
}

void KeyList::forget_if_changed(const Bitmapset *changed_parameters, bool is_unstable)
{
	/* PostgreSQL keeps the rows of a subquery too. */
	if (!(is_unstable && subquery_ == nullptr) && !bms_overlap(parameters_, changed_parameters))
		return;
	if (fetched_->is_shared)
		fetched_ = create_keys(parent_->state);
	else
		*fetched_ = {.memory = fetched_->memory};
}

/* Only a list with a lookup stops at `most` keys. */
void KeyList::fetch(double most)
{
	if (fetched_->slots != nullptr || most <= fetched_->limit)
		return;
	fetched_->limit = lookup_ != nullptr ? most : HUGE_VAL;
	MemoryContextReset(fetched_->memory);
	MemoryContext caller = MemoryContextSwitchTo(fetched_->memory);
	if (subquery_ == nullptr)
		read_array();
	if (subquery_ == nullptr || read_subquery(fetched_->limit))
		hash_keys();
	MemoryContextSwitchTo(caller);
}

/* False if it has `most` keys or more. It starts anew, because other scans may have run the same subplan. */
bool KeyList::read_subquery(double most)
{
	ArrayBuildState *keys = initArrayResult(type_, fetched_->memory, false);
	MemoryContext caller = MemoryContextSwitchTo(parent_->state->es_query_cxt);
	ExecReScan(subquery_);
	while (keys->nelems < most) {
		TupleTableSlot *row = ExecProcNode(subquery_);
		if (TupIsNull(row))
			break;
		bool is_null;
		if (const Datum key = slot_getattr(row, 1, &is_null); !is_null)
			accumArrayResult(keys, key, false, type_, fetched_->memory);
	}
	MemoryContextSwitchTo(caller);
	fetched_->keys = keys->dvalues;
	fetched_->count = keys->nelems;
	return fetched_->count < most;
}

void KeyList::read_array()
{
	bool is_null, *nulls = nullptr;
	const Datum array = ExecEvalExprSwitchContext(array_expression_, parent_->ps_ExprContext, &is_null);
	int length = 0;
	if (!is_null)
		deconstruct_array(DatumGetArrayTypePCopy(array), type_, type_length_, type_by_value_, type_alignment_,
						  &fetched_->keys, &nulls, &length);
	fetched_->count = 0;
	for (int i = 0; i < length; i++)
		if (!nulls[i])
			fetched_->keys[fetched_->count++] = fetched_->keys[i];
}

/* Drops keys with the same bytes. The operator cannot compare two keys if the operand has another type. */
void KeyList::hash_keys()
{
	using Slot = FetchedKeys::Slot;
	const Size size = pg_nextpower2_32(fetched_->count + fetched_->count / 2 + 2);
	fetched_->slots = static_cast<Slot *>(palloc_extended(size * sizeof(Slot), MCXT_ALLOC_HUGE | MCXT_ALLOC_ZERO));
	fetched_->mask = size - 1;
	for (const Datum key : std::span(fetched_->keys, std::exchange(fetched_->count, 0))) {
		CHECK_FOR_INTERRUPTS();
		const uint32 hash = DatumGetUInt32(FunctionCall1Coll(&hash_key_, collation_, key));
		Slot &slot = fetched_->find_slot(
			hash, [&](Datum other) { return datumIsEqual(key, other, type_by_value_, type_length_); });
		if (slot.key == 0) {
			fetched_->keys[fetched_->count++] = key;
			slot = {hash, static_cast<uint32>(fetched_->count)};
		}
	}
}

} /* namespace vecext::search */
