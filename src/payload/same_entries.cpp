/*
 * same_entries.cpp: see same_entries.h.
 *
 * Fields are compared, not their keys. That needs no tokenizer, and stays true for keys of a later version.
 */
#include <algorithm>
#include <span>
#include <utility>

#include "payload/same_entries.h"

extern "C" {
#include "catalog/index.h"
#include "executor/executor.h"
#include "optimizer/optimizer.h"
#include "utils/datum.h"
#include "utils/lsyscache.h"
}

#include "payload/payload_index.h"

namespace vecext::payload {

namespace {

bool is_jsonb_object(const JsonbValue *value)
{
	return value != nullptr && value->type == jbvBinary && JsonContainerIsObject(value->val.binary.data);
}

/* Images are compared, because 1 and 1.0 have different keys. */
bool have_same_field(Jsonb *before, Jsonb *after, const filter::PayloadPath &path)
{
	JsonbValue roots[2], *a = &roots[0], *b = &roots[1];
	JsonbToJsonbValue(before, a);
	JsonbToJsonbValue(after, b);
	for (const filter::PathStep &step : path) {
		if (step.kind != filter::PathStep::kKey || !is_jsonb_object(a) || !is_jsonb_object(b))
			break;
		const auto length = static_cast<int>(step.key.size());
		a = getKeyJsonValueFromContainer(a->val.binary.data, step.key.data(), length, nullptr);
		b = getKeyJsonValueFromContainer(b->val.binary.data, step.key.data(), length, nullptr);
	}
	if (a == nullptr || b == nullptr)
		return a == b;
	return datumIsEqual(JsonbPGetDatum(JsonbValueToJsonb(a)), JsonbPGetDatum(JsonbValueToJsonb(b)), false, -1);
}

bool mention_column(List *expressions, AttrNumber column)
{
	Bitmapset *columns = nullptr;
	pull_varattnos(reinterpret_cast<Node *>(expressions), 1, &columns);
	return bms_is_member(column - FirstLowInvalidHeapAttributeNumber, columns);
}

struct IndexedValues {
	Datum values[INDEX_MAX_KEYS] = {};
	bool nulls[INDEX_MAX_KEYS] = {};

	IndexedValues(IndexInfo *index, TupleTableSlot *row, EState *executor)
	{
		ExprContext *context = GetPerTupleExprContext(executor);
		TupleTableSlot *former = std::exchange(context->ecxt_scantuple, row);
		FormIndexDatum(index, row, executor, values, nulls);
		context->ecxt_scantuple = former;
	}
};

bool have_same_results(const pg::RowChange &change, IndexInfo *index, EState *executor)
{
	const IndexedValues before(index, change.before, executor), after(index, change.after, executor);
	for (int i = 0, expression = 0; i < index->ii_NumIndexAttrs; i++) {
		if (index->ii_IndexAttrNumbers[i] != InvalidAttrNumber)
			continue;
		int16 length;
		bool by_value;
		get_typlenbyval(exprType(static_cast<Node *>(list_nth(index->ii_Expressions, expression++))), &length,
						&by_value);
		if (before.nulls[i] != after.nulls[i] ||
			(!after.nulls[i] && !datum_image_eq(before.values[i], after.values[i], by_value, length)))
			return false;
	}
	return true;
}

/* Only for a valid index, whose predicate cannot fail on the old row. */
bool keeps_predicate(const pg::RowChange &change, IndexInfo *index, EState *executor)
{
	if (index->ii_PredicateState == nullptr)
		index->ii_PredicateState = ExecPrepareQual(index->ii_Predicate, executor);
	ExprContext *context = GetPerTupleExprContext(executor);
	TupleTableSlot *former = std::exchange(context->ecxt_scantuple, change.before);
	const bool held = ExecQual(index->ii_PredicateState, context);
	context->ecxt_scantuple = change.after;
	const bool holds = ExecQual(index->ii_PredicateState, context);
	context->ecxt_scantuple = former;
	return held == holds;
}

Jsonb *payload_in_slot(TupleTableSlot *row, AttrNumber column)
{
	bool is_null;
	const Datum value = slot_getattr(row, column, &is_null);
	return is_null ? nullptr : DatumGetJsonbP(value);
}

} /* namespace */

bool keeps_index_entries(const pg::RowChange &change, const ResultRelInfo *target, EState *executor)
{
	Jsonb *before = payload_in_slot(change.before, change.column),
		  *after = payload_in_slot(change.after, change.column);
	if (before == nullptr || after == nullptr)
		return false;
	const auto keeps_entries = [&](Relation index, IndexInfo *info) {
		if (mention_column(info->ii_Predicate, change.column) &&
			!(index->rd_index->indisvalid && keeps_predicate(change, info, executor)))
			return false;
		if (std::ranges::count(std::span(info->ii_IndexAttrNumbers, info->ii_NumIndexAttrs), change.column) > 0) {
			const PayloadIndex described = describe_index(index);
			return described.path != nullptr && have_same_field(before, after, described.field.path);
		}
		/* An expression may fail on a row that is not in its index. */
		return !mention_column(info->ii_Expressions, change.column) ||
			   (index->rd_index->indisvalid && info->ii_Predicate == NIL && have_same_results(change, info, executor));
	};
	for (int i = 0; i < target->ri_NumIndices; i++)
		if (!keeps_entries(target->ri_IndexRelationDescs[i], target->ri_IndexRelationInfo[i]))
			return false;
	return true;
}

} /* namespace vecext::payload */
