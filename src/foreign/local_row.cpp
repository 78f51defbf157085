/*
 * local_row.cpp: see local_row.h.
 */
#include <new>

#include "foreign/local_row.h"

namespace vecext::foreign {

namespace {

bool add_used_columns(Node *node, void *used)
{
	auto *columns = static_cast<Bitmapset **>(used);
	if (node && IsA(node, Var))
		*columns = bms_add_member(*columns, castNode(Var, node)->varattno - FirstLowInvalidHeapAttributeNumber);
	return node && pg::walk_expression(node, add_used_columns, used);
}

} /* namespace */

ColumnDecoders::ColumnDecoders(TupleDesc table, const Bitmapset *used, ReadColumns *read)
{
	const auto is_used = [used](int column) {
		return bms_is_member(column - FirstLowInvalidHeapAttributeNumber, used);
	};
	auto **decoders = static_cast<ValueDecoder **>(palloc0(sizeof(ValueDecoder *) * (read->count() + table->natts)));
	for (int i = 0; i < table->natts; i++)
		if (Form_pg_attribute column = TupleDescAttr(table, i); !column->attisdropped && (is_used(i + 1) || is_used(0)))
			decoders[read->add(column)] = new (palloc(sizeof(ValueDecoder))) ValueDecoder(column);
	by_place_ = {decoders, static_cast<size_t>(read->count())};
}

void ColumnDecoders::decode(std::string_view fields, TupleTableSlot *slot) const
{
	std::fill_n(slot->tts_isnull, slot->tts_tupleDescriptor->natts, true);
	rows::Reader in(fields);
	for (ValueDecoder *column : by_place_)
		if (const rows::Field bytes = in.field(); bytes && column) {
			slot->tts_values[column->attribute - 1] = column->decode(*bytes);
			slot->tts_isnull[column->attribute - 1] = false;
		}
}

LocalRow::LocalRow(PlanState *node, TupleDesc table, const List *expressions, ReadColumns *read)
	: node_(node), decoders_(table, columns_in(expressions), read), context_(CreateExprContext(node->state))
{
	context_->ecxt_scantuple = ExecInitExtraTupleSlot(node->state, table, &TTSOpsVirtual);
}

ExprState *LocalRow::compile(Expr *expression) const
{
	return ExecInitExpr(expression, node_);
}

ExprState *LocalRow::compile_conditions(List *conditions) const
{
	return ExecInitQual(conditions, node_);
}

void LocalRow::load(std::string_view fields)
{
	TupleTableSlot *slot = ExecClearTuple(context_->ecxt_scantuple);
	ResetExprContext(context_);
	MemoryContext before = MemoryContextSwitchTo(memory());
	decoders_.decode(fields, slot);
	MemoryContextSwitchTo(before);
	ExecStoreVirtualTuple(slot);
}

NullableDatum LocalRow::value_of(ExprState *expression) const
{
	NullableDatum result{};
	result.value = ExecEvalExprSwitchContext(expression, context_, &result.isnull);
	return result;
}

bool LocalRow::passes(ExprState *conditions) const
{
	return ExecQual(conditions, context_);
}

Bitmapset *columns_in(const List *expressions)
{
	Bitmapset *used = nullptr;
	add_used_columns(reinterpret_cast<Node *>(const_cast<List *>(expressions)), static_cast<void *>(&used));
	return used;
}

} /* namespace vecext::foreign */
