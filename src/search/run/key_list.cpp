/*
 * key_list.cpp: see key_list.h.
 */
#include <algorithm>
#include <cmath>
#include <span>
#include <utility>

#include "search/run/key_list.h"

extern "C" {
#include "executor/nodeSubplan.h"
#include "optimizer/clauses.h"
#include "port/pg_bitutils.h"
#include "utils/array.h"
#include "utils/datum.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
}

namespace vecext::search {

namespace {

/* Fetching this many keys costs about a tenth of a search. */
constexpr double kFirstFetch = 512;
constexpr double kFetchGrowth = 4, kKeysPerLookup = 16;

} /* namespace */

Expr *without_relabeling(void *expression)
{
	while (IsA(expression, RelabelType))
		expression = castNode(RelabelType, expression)->arg;
	return static_cast<Expr *>(expression);
}

KeyList::KeyList(const ScalarArrayOpExpr *condition, Expr *lookup, PlanState *parent)
	: list_(without_relabeling(lsecond(condition->args))),
	  operand_(ExecInitExpr(static_cast<Expr *>(linitial(condition->args)), parent)),
	  lookup_(ExecInitQual(lookup != nullptr ? list_make1(lookup) : NIL, parent)), parent_(parent),
	  type_(get_base_element_type(exprType(static_cast<Node *>(lsecond(condition->args))))),
	  collation_(condition->inputcollid),
	  memory_(AllocSetContextCreate(CurrentMemoryContext, "vector search keys", ALLOCSET_DEFAULT_SIZES))
{
	if (IsA(list_, SubPlan)) {
		SubPlanState *subplan = ExecInitSubPlan(castNode(SubPlan, list_), parent);
		parent->subPlan = lappend(parent->subPlan, subplan);
		subquery_ = subplan->planstate;
		parameters_ = subquery_->plan->extParam;
	} else {
		array_expression_ = ExecInitExpr(list_, parent);
		parameters_ = pull_paramids(list_);
	}
	get_typlenbyvalalign(type_, &type_length_, &type_by_value_, &type_alignment_);
	RegProcedure of_operand, of_key;
	if (!get_op_hash_functions(condition->opno, &of_operand, &of_key))
		elog(ERROR, "could not find hash function for hash operator %u", condition->opno);
	fmgr_info(of_operand, &hash_operand_);
	fmgr_info(of_key, &hash_key_);
	fmgr_info(condition->opfuncid, &equality_);
	fmgr_info_set_expr(reinterpret_cast<Node *>(const_cast<ScalarArrayOpExpr *>(condition)), &equality_);
}

/* The slot of an equal key, or else a free one. */
template <class Equals> KeyList::Slot &KeyList::find_slot(uint32 hash, Equals equals)
{
	for (uint32 i = hash;; i++) {
		Slot &slot = slots_[i & mask_];
		if (slot.key == 0 || (slot.hash == hash && equals(keys_[slot.key - 1])))
			return slot;
	}
}

bool KeyList::matches(ExprContext *context)
{
	if (slots_ == nullptr && lookups_ * kKeysPerLookup >= fetch_limit_ * kFetchGrowth)
		fetch(std::max(fetch_limit_ * kFetchGrowth, kFirstFetch));
	if (slots_ == nullptr) {
		lookups_++;
		return ExecQual(lookup_, context);
	}
	if (count_ == 0)
		return false;
	bool is_null;
	const Datum value = ExecEvalExpr(operand_, context, &is_null);
	const auto equals = [&](Datum key) { return DatumGetBool(FunctionCall2Coll(&equality_, collation_, value, key)); };
	return !is_null && find_slot(DatumGetUInt32(FunctionCall1Coll(&hash_operand_, collation_, value)), equals).key != 0;
}

/* A list that seems short gets a bitmap, which needs all its keys. So such an estimate is checked first. If it is far
 * too low, the guess lies midway between the keys fetched and all keys, on a logarithmic scale. */
double KeyList::share(double key_share)
{
	constexpr double kKeysTimesShareOfBitmap = 200;
	const double expected = subquery_ != nullptr ? subquery_->plan->plan_rows : 0;
	const bool seems_short = expected * expected * key_share < kKeysTimesShareOfBitmap;
	fetch(seems_short ? std::max(kFirstFetch, kFetchGrowth * expected) : kFirstFetch);
	const double known = std::min((slots_ != nullptr ? count_ : std::max(fetch_limit_, expected)) * key_share, 1.0);
	return slots_ == nullptr && seems_short ? std::sqrt(known) : known;
}

Datum KeyList::array()
{
	fetch(HUGE_VAL);
	if (array_ == 0) {
		MemoryContext caller = MemoryContextSwitchTo(memory_);
		array_ = PointerGetDatum(construct_array(keys_, count_, type_, type_length_, type_by_value_, type_alignment_));
		MemoryContextSwitchTo(caller);
	}
	return array_;
}

bool KeyList::comes_from(Expr *list) const
{
	return equal(list_, without_relabeling(list));
}

void KeyList::forget_if_changed(const Bitmapset *changed_parameters)
{
	if (!bms_overlap(parameters_, changed_parameters))
		return;
	fetch_limit_ = lookups_ = 0;
	slots_ = nullptr;
	array_ = 0;
}

/* Only a list with a lookup stops at `most` keys. */
void KeyList::fetch(double most)
{
	if (slots_ != nullptr || most <= fetch_limit_)
		return;
	fetch_limit_ = lookup_ != nullptr ? most : HUGE_VAL;
	MemoryContextReset(memory_);
	MemoryContext caller = MemoryContextSwitchTo(memory_);
	if (subquery_ == nullptr)
		read_array();
	if (subquery_ == nullptr || read_subquery(fetch_limit_))
		hash_keys();
	MemoryContextSwitchTo(caller);
}

/* False if it has `most` keys or more. It starts anew, because the scans of all partitions share the subplan. */
bool KeyList::read_subquery(double most)
{
	ArrayBuildState *keys = initArrayResult(type_, memory_, false);
	MemoryContext caller = MemoryContextSwitchTo(parent_->state->es_query_cxt);
	ExecReScan(subquery_);
	while (keys->nelems < most) {
		TupleTableSlot *row = ExecProcNode(subquery_);
		if (TupIsNull(row))
			break;
		bool is_null;
		if (const Datum key = slot_getattr(row, 1, &is_null); !is_null)
			accumArrayResult(keys, key, false, type_, memory_);
	}
	MemoryContextSwitchTo(caller);
	keys_ = keys->dvalues;
	count_ = keys->nelems;
	return count_ < most;
}

void KeyList::read_array()
{
	bool is_null, *nulls = nullptr;
	const Datum array = ExecEvalExprSwitchContext(array_expression_, parent_->ps_ExprContext, &is_null);
	int length = 0;
	if (!is_null)
		deconstruct_array(DatumGetArrayTypePCopy(array), type_, type_length_, type_by_value_, type_alignment_, &keys_,
						  &nulls, &length);
	count_ = 0;
	for (int i = 0; i < length; i++)
		if (!nulls[i])
			keys_[count_++] = keys_[i];
}

/* Drops keys with the same bytes. The operator cannot compare two keys if the operand has another type. */
void KeyList::hash_keys()
{
	const Size size = pg_nextpower2_32(count_ + count_ / 2 + 2);
	slots_ = static_cast<Slot *>(palloc_extended(size * sizeof(Slot), MCXT_ALLOC_HUGE | MCXT_ALLOC_ZERO));
	mask_ = size - 1;
	for (const Datum key : std::span(keys_, std::exchange(count_, 0))) {
		CHECK_FOR_INTERRUPTS();
		const uint32 hash = DatumGetUInt32(FunctionCall1Coll(&hash_key_, collation_, key));
		Slot &slot =
			find_slot(hash, [&](Datum other) { return datumIsEqual(key, other, type_by_value_, type_length_); });
		if (slot.key == 0) {
			keys_[count_++] = key;
			slot = {hash, static_cast<uint32>(count_)};
		}
	}
}

} /* namespace vecext::search */
