/*
 * local_row.h: a row of the foreign table in this session, for expressions that a shard would otherwise compute.
 */
#pragma once

#include "foreign/remote_read.h"

namespace vecext::foreign {

/* Some columns of a table, and their places in a read. */
class ColumnDecoders {
public:
	/* It appends the columns to those of the read. `used` is as pull_varattnos() gives it, and 0 stands for all. */
	ColumnDecoders(TupleDesc table, const Bitmapset *used, ReadColumns *read);

	/* Each decoded value is at its column's place in the slot, and in the current memory context. All others are NULL. */
	void decode(std::string_view fields, TupleTableSlot *slot) const;

private:
	std::span<ValueDecoder *> by_place_; /* null for a field that is not decoded */
};

/* It computes expressions that refer to the table's columns by their numbers. */
class LocalRow {
public:
	/* `expressions` is a List of all that compile() will get. */
	LocalRow(PlanState *node, TupleDesc table, const List *expressions, ReadColumns *read);

	ExprState *compile(Expr *expression) const;
	ExprState *compile_conditions(List *conditions) const;

	/* Frees the values of the previous row. */
	void load(std::string_view fields);
	NullableDatum value_of(ExprState *expression) const;
	bool passes(ExprState *conditions) const;

	/* It lasts until the next row. */
	MemoryContext memory() const { return context_->ecxt_per_tuple_memory; }

private:
	PlanState *node_;
	ColumnDecoders decoders_;
	ExprContext *context_;
};

/* The columns that any Var in a List of expressions refers to. */
Bitmapset *columns_in(const List *expressions);

} /* namespace vecext::foreign */
