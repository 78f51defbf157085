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
#include <utility>

#include "pg/storage/hot_updates.h"

#include "pg/storage/shortcuts.h"

extern "C" {
#include "access/tableam.h"
#include "catalog/pg_type_d.h"
#include "executor/executor.h"
#include "utils/datum.h"
}

#include "pg/settings.h"

namespace vecext::pg {

namespace {

bool hot_payload_updates = false;
KeepsEntries entries_test;
ExecProcNodeMtd plain_modify_table;
TableAmRoutine sparing_heap;
ModifyTableState *running_update; /* the innermost */

/* Sets change->column. False unless exactly one indexed column differs, and that is a jsonb. */
bool find_changed_payload(Relation table, RowChange *change)
{
	const Bitmapset *indexed = hot_blocking_columns(table);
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

/* InvalidAttrNumber if the update must be an ordinary one. */
AttrNumber column_to_hide(Relation table, ItemPointer row, TupleTableSlot *after)
{
	const ResultRelInfo *target = running_update->resultRelInfo;
	if (target->ri_RelationDesc != table || target->ri_NumIndices == 0)
		return InvalidAttrNumber;
	EState *executor = running_update->ps.state;
	MemoryContext caller = MemoryContextSwitchTo(GetPerTupleMemoryContext(executor));
	RowChange change = {table_slot_create(table, nullptr), after, InvalidAttrNumber};
	const bool keeps_entries = table_tuple_fetch_row_version(table, row, SnapshotAny, change.before) &&
							   find_changed_payload(table, &change) && entries_test(change, target, executor);
	ExecDropSingleTupleTableSlot(change.before);
	MemoryContextSwitchTo(caller);
	return keeps_entries ? change.column : InvalidAttrNumber;
}

/* The other parameters depend on PostgreSQL's version. */
template <class... Others>
TM_Result update_sparingly(Relation table, ItemPointer row, TupleTableSlot *after, Others... others)
{
	const auto update = GetHeapamTableAmRoutine()->tuple_update;
	const AttrNumber hidden = column_to_hide(table, row, after);
	if (hidden == InvalidAttrNumber)
		return update(table, row, after, others...);
	volatile TM_Result result = TM_Ok;
	Bitmapset *&blocking = cached_hot_blocking_columns(table);
	blocking = bms_del_member(blocking, hidden - FirstLowInvalidHeapAttributeNumber);
	PG_TRY();
	{
		result = update(table, row, after, others...);
	}
	PG_FINALLY();
	{
		forget_hot_blocking_columns(table);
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
	if (updates && modify->mt_nrels == 1 && is_heap(modify->resultRelInfo->ri_RelationDesc))
		plain_modify_table = std::exchange(node->ExecProcNodeReal, modify_sparingly);
}

} /* namespace */

void define_hot_updates(KeepsEntries test)
{
	define_setting(DefineCustomBoolVariable, "vecext.hot_payload_updates",
				   "Lets an update that changes no indexed field of a payload leave the indexes alone", nullptr,
				   &hot_payload_updates, false, PGC_USERSET, 0, nullptr, nullptr, nullptr);
	entries_test = test;
	sparing_heap = *GetHeapamTableAmRoutine();
	sparing_heap.tuple_update = update_sparingly;
}

void allow_hot_updates(const QueryDesc *query)
{
	if (!hot_payload_updates || !storage_shortcuts)
		return;
	take_over_update(query->planstate);
	ListCell *cell;
	foreach (cell, query->estate->es_subplanstates)
		take_over_update(static_cast<PlanState *>(lfirst(cell)));
}

} /* namespace vecext::pg */
