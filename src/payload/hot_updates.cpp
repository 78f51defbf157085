/*
 * hot_updates.cpp: see hot_updates.h.
 *
 * heap_update() takes the indexed columns from the session's relation cache, and has no hook. So while a statement
 * modifies a heap, the table has a copy of heap's methods with our own tuple_update. That sees the two versions as
 * they are stored, after triggers and concurrent updates, and hides the payload column for this one call.
 *
 * If the cache entry is rebuilt meanwhile, it loses these changes, and the update is an ordinary one.
 * To an index that is created later, the result is a "broken HOT chain", which PostgreSQL handles.
 */
#include <algorithm>
#include <span>
#include <utility>

#include "payload/hot_updates.h"

#include "payload/same_entries.h"

extern "C" {
#include "access/tableam.h"
#include "catalog/pg_type_d.h"
#include "executor/executor.h"
#include "utils/datum.h"
}

#include "payload/payload_index.h"

namespace vecext::payload {

namespace {

bool hot_payload_updates = false;
ExecutorStart_hook_type next_start_hook;
ExecProcNodeMtd plain_modify_table;
TableAmRoutine sparing_heap;
ModifyTableState *running_update; /* the innermost */

/* A toast_tuple_target that moves every long value out of the row. No user can set one so low. */
constexpr int kBareRowBytes = 127;

struct Sparing {
	AttrNumber column = InvalidAttrNumber; /* to hide */
	bool moves_values_out = false;
};

/* Sets change->column. False unless exactly one indexed column differs, and that is a jsonb. */
bool find_changed_payload(Relation table, RowChange *change)
{
	const Bitmapset *indexed = pg::hot_blocking_columns(table);
	for (int member = -1; (member = bms_next_member(indexed, member)) >= 0;) {
		const auto column = static_cast<AttrNumber>(member + FirstLowInvalidHeapAttributeNumber);
		if (column <= 0)
			return false;
		const FormData_pg_attribute *type = TupleDescAttr(RelationGetDescr(table), column - 1);
		bool was_null, is_null;
		const Datum before = slot_getattr(change->before, column, &was_null);
		const Datum after = slot_getattr(change->after, column, &is_null);
		if (was_null == is_null && (is_null || datumIsEqual(before, after, type->attbyval, type->attlen)))
			continue;
		if (type->atttypid != JSONBOID || std::exchange(change->column, column) != InvalidAttrNumber)
			return false;
	}
	return change->column != InvalidAttrNumber;
}

/* A statement often updates all rows of a page, and their new versions fit only without their long values.
 * Values in TOAST are slower to read. That pays where it spares the many entries of a text. */
bool needs_bare_row(const RowChange &change, const ResultRelInfo *target)
{
	const auto is_of_text = [](Relation index) {
		const PayloadIndex described = describe_index(index);
		return described.path != nullptr && described.field.type == filter::FieldType::kText;
	};
	if (std::ranges::none_of(std::span(target->ri_IndexRelationDescs, target->ri_NumIndices), is_of_text))
		return false;
	const Buffer buffer = reinterpret_cast<BufferHeapTupleTableSlot *>(change.before)->buffer;
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	const Size room = PageGetHeapFreeSpace(BufferGetPage(buffer));
	LockBuffer(buffer, BUFFER_LOCK_UNLOCK);
	constexpr Size kLongRow = 768, kRoomForOthers = BLCKSZ / 10;
	const Size length = ExecFetchSlotHeapTuple(change.after, true, nullptr)->t_len;
	return length >= kLongRow && room >= kBareRowBytes && room < length + kRoomForOthers;
}

Sparing plan_sparing(Relation table, ItemPointer row, TupleTableSlot *after)
{
	Sparing sparing;
	const ResultRelInfo *target = running_update->resultRelInfo;
	if (target->ri_RelationDesc != table || target->ri_NumIndices == 0)
		return sparing;
	EState *executor = running_update->ps.state;
	MemoryContext caller = MemoryContextSwitchTo(GetPerTupleMemoryContext(executor));
	RowChange change = {table_slot_create(table, nullptr), after, InvalidAttrNumber};
	if (table_tuple_fetch_row_version(table, row, SnapshotAny, change.before) && find_changed_payload(table, &change) &&
		keeps_index_entries(change, target, executor))
		sparing = {change.column, needs_bare_row(change, target)};
	ExecDropSingleTupleTableSlot(change.before);
	MemoryContextSwitchTo(caller);
	return sparing;
}

/* A table without options keeps no room on its pages anyway. */
void replace_toast_target(Relation table, int from, int to)
{
	auto *options = reinterpret_cast<StdRdOptions *>(table->rd_options);
	if (options != nullptr && options->toast_tuple_target == from)
		options->toast_tuple_target = to;
}

/* The other parameters depend on PostgreSQL's version. */
template <class... Others>
TM_Result update_sparingly(Relation table, ItemPointer row, TupleTableSlot *after, Others... others)
{
	const auto update = GetHeapamTableAmRoutine()->tuple_update;
	const Sparing sparing = plan_sparing(table, row, after);
	if (sparing.column == InvalidAttrNumber)
		return update(table, row, after, others...);
	const int usual_target = RelationGetToastTupleTarget(table, 0);
	volatile TM_Result result = TM_Ok;
	Bitmapset *&blocking = pg::cached_hot_blocking_columns(table);
	blocking = bms_del_member(blocking, sparing.column - FirstLowInvalidHeapAttributeNumber);
	if (sparing.moves_values_out)
		replace_toast_target(table, usual_target, kBareRowBytes);
	PG_TRY();
	{
		result = update(table, row, after, others...);
	}
	PG_FINALLY();
	{
		pg::forget_hot_blocking_columns(table);
		replace_toast_target(table, kBareRowBytes, usual_target);
	}
	PG_END_TRY();
	return result;
}

TupleTableSlot *modify_sparingly(PlanState *node)
{
	ModifyTableState *outer = std::exchange(running_update, castNode(ModifyTableState, node));
	Relation table = running_update->resultRelInfo->ri_RelationDesc;
	const TableAmRoutine *methods = std::exchange(table->rd_tableam, &sparing_heap);
	TupleTableSlot *volatile returned = nullptr;
	PG_TRY();
	{
		returned = plain_modify_table(node);
	}
	PG_FINALLY();
	{
		table->rd_tableam = methods;
		running_update = outer;
	}
	PG_END_TRY();
	return returned;
}

void take_over_update(PlanState *node)
{
	if (node == nullptr || !IsA(node, ModifyTableState))
		return;
	const ModifyTableState *modify = castNode(ModifyTableState, node);
	const bool updates = modify->operation == CMD_UPDATE || modify->operation == CMD_MERGE ||
						 castNode(ModifyTable, node->plan)->onConflictAction == ONCONFLICT_UPDATE;
	if (updates && modify->mt_nrels == 1 && pg::is_heap(modify->resultRelInfo->ri_RelationDesc))
		plain_modify_table = std::exchange(node->ExecProcNodeReal, modify_sparingly);
}

void start_executor(QueryDesc *query, int flags)
{
	(next_start_hook != nullptr ? next_start_hook : standard_ExecutorStart)(query, flags);
	if (!hot_payload_updates)
		return;
	take_over_update(query->planstate);
	ListCell *cell;
	foreach (cell, query->estate->es_subplanstates)
		take_over_update(static_cast<PlanState *>(lfirst(cell)));
}

} /* namespace */

void define_hot_updates()
{
	DefineCustomBoolVariable("vecext.hot_payload_updates",
							 "Lets an update that changes no indexed field of a payload leave the indexes alone",
							 nullptr, &hot_payload_updates, false, PGC_USERSET, 0, nullptr, nullptr, nullptr);
	sparing_heap = *GetHeapamTableAmRoutine();
	sparing_heap.tuple_update = update_sparingly;
	next_start_hook = std::exchange(ExecutorStart_hook, start_executor);
}

} /* namespace vecext::payload */
