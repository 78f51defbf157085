/*
 * groups.cpp: see groups.h.
 */
#include <new>
#include <utility>

#include "foreign/groups.h"

extern "C" {
#include "catalog/pg_collation.h"
#include "catalog/pg_type.h"
#include "utils/builtins.h"
#include "utils/datum.h"
#include "utils/lsyscache.h"
#include "utils/typcache.h"
}

namespace vecext::foreign {

namespace {

Oid less_operator(Oid type)
{
	return lookup_type_cache(type, TYPECACHE_LT_OPR)->lt_opr;
}

PGFunction addition_of(Oid type)
{
	return type == INT8OID ? int8pl : type == NUMERICOID ? numeric_add : type == FLOAT4OID ? float4pl : float8pl;
}

/* As avg() computes it. */
Datum mean_of(Oid type, Datum sum, Datum count)
{
	if (type == FLOAT8OID)
		return Float8GetDatum(DatumGetFloat8(sum) / static_cast<double>(DatumGetInt64(count)));
	return DirectFunctionCall2(numeric_div, type == INT8OID ? DirectFunctionCall1(int8_numeric, sum) : sum,
							   DirectFunctionCall1(int8_numeric, count));
}

} /* namespace */

/* Keys are equal only if their bytes are, so the cheapest collation sorts them. */
GroupMerger::GroupMerger(PlanState *node, TupleDesc table, List *keys, List *aggregates, ReadColumns *read)
	: row_(node, table, list_make2(keys, aggregates), read), keys_(list_length(keys))
{
	const AttrNumber id = SpecialColumns(table).id;
	fields_.init(pg::context_arena(CurrentMemoryContext), keys_ + 2 * list_length(aggregates));
	ListCell *cell;
	foreach (cell, keys) {
		const Oid type = exprType(static_cast<Node *>(lfirst(cell)));
		add_field(std::nullopt, static_cast<Expr *>(lfirst(cell)), nullptr, type,
				  type_is_collatable(type) ? C_COLLATION_OID : InvalidOid, false);
	}
	foreach (cell, aggregates) {
		const std::span<PartialAggregate> parts = parts_of_aggregate(lfirst_node(Aggref, cell), id);
		part_counts_ = lappend_int(part_counts_, static_cast<int>(parts.size()));
		for (const PartialAggregate &part : parts)
			add_field(part.kind,
					  part.kind == PartialAggregate::kSum ? widened_number(part.argument, part.type) : part.argument,
					  part.filter, part.type, part.collation,
					  part.is_extreme() && id_column_in(part.argument, id) != nullptr);
	}
	TupleDesc shape = CreateTemplateTupleDesc(fields());
	for (int i = 0; i < fields(); i++)
		TupleDescInitEntry(shape, static_cast<AttrNumber>(i + 1), nullptr, fields_[i].type, -1, 0);
	part_ = ExecInitExtraTupleSlot(node->state, shape, &TTSOpsMinimalTuple);
	sum_ = static_cast<NullableDatum *>(palloc(sizeof(NullableDatum) * fields()));
}

void GroupMerger::add_field(std::optional<PartialAggregate::Kind> kind, Expr *value, Expr *filter, Oid type,
							Oid collation, bool is_id)
{
	fields_.push_back({kind,
					   type,
					   0,
					   false,
					   row_.compile(value),
					   row_.compile(filter),
					   new (palloc(sizeof(ValueDecoder))) ValueDecoder(type, is_id),
					   {}});
	GroupField &field = fields_.back();
	get_typlenbyval(type, &field.length, &field.by_value);
	field.order.ssup_cxt = CurrentMemoryContext;
	field.order.ssup_collation = collation;
	PrepareSortSupportFromOrderingOp(less_operator(type), &field.order);
}

void GroupMerger::begin()
{
	sum_memory_ = AllocSetContextCreate(CurrentMemoryContext, "vecext_fdw group", ALLOCSET_SMALL_SIZES);
	is_reading_ = has_part_ = false;
	restart_sum();
	if (keys_ == 0)
		return;
	const Arena arena = pg::context_arena(CurrentMemoryContext);
	auto *places = arena.allocate<AttrNumber>(keys_);
	Oid *orders = arena.allocate<Oid>(keys_), *collations = arena.allocate<Oid>(keys_);
	for (int i = 0; i < keys_; i++) {
		places[i] = static_cast<AttrNumber>(i + 1);
		orders[i] = less_operator(fields_[i].type);
		collations[i] = fields_[i].order.ssup_collation;
	}
	sort_ = tuplesort_begin_heap(part_->tts_tupleDescriptor, keys_, places, orders, collations,
								 static_cast<bool *>(palloc0(keys_)), work_mem, nullptr, TUPLESORT_NONE);
}

void GroupMerger::end()
{
	ExecClearTuple(part_);
	if (sort_)
		tuplesort_end(std::exchange(sort_, nullptr));
}

NullableDatum GroupMerger::part_of_point(const GroupField &field) const
{
	const NullableDatum passes = field.filter ? row_.value_of(field.filter) : NullableDatum{BoolGetDatum(true), false};
	NullableDatum value = {0, passes.isnull || !DatumGetBool(passes.value)};
	if (!value.isnull && field.value)
		value = row_.value_of(field.value);
	return field.kind == PartialAggregate::kCount ? NullableDatum{Int64GetDatum(value.isnull ? 0 : 1), false} : value;
}

void GroupMerger::add(const RemoteRow &row)
{
	ExecClearTuple(part_);
	row_.load(row.kind == RemoteRow::kPoint ? row.values : "");
	MemoryContext before = MemoryContextSwitchTo(row_.memory());
	rows::Reader in(row.values);
	for (int i = 0; i < fields(); i++) {
		NullableDatum part = {Int64GetDatum(static_cast<int64>(row.count)), false};
		if (row.kind == RemoteRow::kPoint) {
			part = part_of_point(fields_[i]);
		} else if (row.kind == RemoteRow::kGroup) {
			const rows::Field bytes = in.field();
			part = {bytes ? fields_[i].decoder->decode(*bytes) : 0, !bytes};
		}
		part_->tts_values[i] = part.value;
		part_->tts_isnull[i] = part.isnull;
	}
	ExecStoreVirtualTuple(part_);
	if (sort_)
		tuplesort_puttupleslot(sort_, part_);
	else
		add_to_sum();
	MemoryContextSwitchTo(before);
}

void GroupMerger::restart_sum()
{
	MemoryContextReset(sum_memory_);
	for (int i = 0; i < fields(); i++)
		sum_[i] = {Int64GetDatum(0), fields_[i].kind != PartialAggregate::kCount};
}

bool GroupMerger::has_keys_of_sum() const
{
	for (int i = 0; i < keys_; i++)
		if (ApplySortComparator(sum_[i].value, sum_[i].isnull, part_->tts_values[i], part_->tts_isnull[i],
								const_cast<SortSupport>(&fields_[i].order)) != 0)
			return false;
	return true;
}

NullableDatum GroupMerger::combined(GroupField &field, NullableDatum sum, NullableDatum part) const
{
	if (sum.isnull || part.isnull || !field.kind)
		return sum.isnull ? part : sum;
	if (field.kind == PartialAggregate::kCount || field.kind == PartialAggregate::kSum)
		return {DirectFunctionCall2(addition_of(field.type), sum.value, part.value), false};
	const int order = ApplySortComparator(part.value, false, sum.value, false, &field.order);
	return (field.kind == PartialAggregate::kMin ? order < 0 : order > 0) ? part : sum;
}

/* It leaves garbage in the current memory context. */
void GroupMerger::add_to_sum()
{
	for (int i = 0; i < fields(); i++) {
		GroupField &field = fields_[i];
		NullableDatum next = combined(field, sum_[i], {part_->tts_values[i], part_->tts_isnull[i]});
		if (!field.by_value && !next.isnull && (sum_[i].isnull || next.value != sum_[i].value)) {
			MemoryContext before = MemoryContextSwitchTo(sum_memory_);
			next.value = datumCopy(next.value, false, field.length);
			MemoryContextSwitchTo(before);
			if (!sum_[i].isnull)
				pfree(DatumGetPointer(sum_[i].value));
		}
		sum_[i] = next;
	}
}

bool GroupMerger::next(Datum *values, bool *nulls)
{
	const auto read_part = [this] {
		has_part_ = tuplesort_gettupleslot(sort_, true, false, part_, nullptr);
		if (has_part_)
			slot_getallattrs(part_);
	};
	const bool is_first = !std::exchange(is_reading_, true);
	if (sort_ && is_first) {
		tuplesort_performsort(sort_);
		read_part();
	}
	if (sort_ ? !has_part_ : !is_first)
		return false;
	MemoryContext before = MemoryContextSwitchTo(row_.memory());
	if (sort_) {
		restart_sum();
		do {
			CHECK_FOR_INTERRUPTS();
			MemoryContextReset(row_.memory());
			add_to_sum();
			read_part();
		} while (has_part_ && has_keys_of_sum());
	}
	for (int i = 0, field = 0; field < fields(); i++, field++) {
		values[i] = sum_[field].value;
		nulls[i] = sum_[field].isnull;
		if (i < keys_ || list_nth_int(part_counts_, i - keys_) == 1)
			continue;
		values[i] = nulls[i] ? 0 : mean_of(fields_[field].type, values[i], sum_[field + 1].value);
		field++;
	}
	MemoryContextSwitchTo(before);
	return true;
}

} /* namespace vecext::foreign */
