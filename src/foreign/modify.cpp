/*
 * modify.cpp: see modify.h.
 */
#include <new>

#include "foreign/modify.h"

extern "C" {
#include "access/xact.h"
#include "catalog/namespace.h"
#include "catalog/pg_type.h"
#include "commands/trigger.h"
#include "executor/executor.h"
#include "mb/pg_wchar.h"
#include "nodes/makefuncs.h"
#include "optimizer/appendinfo.h"
#include "parser/parsetree.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
}

#include "foreign/description.h"
#include "foreign/first_reads.h"
#include "foreign/pending_writes.h"
#include "foreign/remote_read.h"
#include "foreign/serial_reads.h"
#include "foreign/shard_keys.h"
#include "foreign/shard_snapshots.h"

namespace vecext::foreign {

namespace {

/* The junk columns that tell which point was read. */
enum ReadColumn : uint8_t { kReadId, kReadVersion, kReadKey, kReadStamp };
constexpr const char *kReadColumnNames[] = {"point_id", "point_version", "point_key", "ctid"};

constexpr char kIdDefinition[] = "id of type point_id, bigint or uuid";

void refuse_on_conflict()
{
	ereport(ERROR,
			(errcode(ERRCODE_FEATURE_NOT_SUPPORTED), errmsg("a collection does not support this form of ON CONFLICT"),
			 errhint("A plain INSERT replaces an existing point. To skip such points, use WHERE NOT EXISTS. A foreign "
					 "table also takes ON CONFLICT DO NOTHING without a list of columns.")));
}

void refuse_version()
{
	ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED), errmsg("cannot assign the version of a point"),
					errhint("Name the other columns. The shard sets the version.")));
}

void require_column(Relation table, AttrNumber column, const char *definition)
{
	if (column == 0)
		ereport(ERROR,
				(errcode(ERRCODE_DATATYPE_MISMATCH), errmsg("table \"%s\" needs the column %s for this statement",
															RelationGetRelationName(table), definition)));
}

rows::Field field_at(TupleTableSlot *row, AttrNumber column)
{
	if (column == 0)
		return std::nullopt;
	bool is_null;
	const Datum value = slot_getattr(row, column, &is_null);
	return encode_value(TupleDescAttr(row->tts_tupleDescriptor, column - 1)->atttypid, value, is_null);
}

rows::Field id_at(TupleTableSlot *row, AttrNumber column)
{
	bool is_null;
	const Datum value = slot_getattr(row, column, &is_null);
	if (is_null)
		return std::nullopt;
	const IdBytes id =
		id_of_value(TupleDescAttr(row->tts_tupleDescriptor, column - 1)->atttypid, value, ValueForm::kId);
	return bytes_of(bytea_of(view_of_id(id)));
}

class RowWriter {
public:
	/* `shape` is the table, or a view of it. `assigned` is as in ExecGetUpdatedCols(), or null for all columns. */
	RowWriter(Oid table, Oid user, Relation shape, rows::Write kind, const Bitmapset *assigned)
		: special_(RelationGetDescr(shape)),
		  memory_(AllocSetContextCreate(CurrentMemoryContext, "vecext_fdw row", ALLOCSET_DEFAULT_SIZES))
	{
		require_column(shape, special_.id, kIdDefinition);
		const Message names;
		for (int i = 0; i < RelationGetNumberOfAttributes(shape) && kind != rows::Write::kDelete; i++) {
			Form_pg_attribute column = TupleDescAttr(RelationGetDescr(shape), i);
			const AttrNumber number = column->attnum;
			if (column->attisdropped ||
				(assigned && !bms_is_member(number - FirstLowInvalidHeapAttributeNumber, assigned)))
				continue;
			if (assigned && number == special_.version)
				refuse_version();
			if (number == special_.id || number == special_.version || number == special_.key)
				continue;
			columns_ = lappend_int(columns_, number);
			put_column(names, column);
		}
		Form_pg_attribute key = special_.key ? TupleDescAttr(RelationGetDescr(shape), special_.key - 1) : nullptr;
		target_ = write_target(table, user, {kind, names.bytes(), key ? column_name(key) : ""});
		if (kind != rows::Write::kInsertNew || !remembers_reads())
			return;
		reads_ = read_table(table, user, target_->form.key_column);
		serial_ = IsolationIsSerializable() ? serial_table(table, user, target_->form.key_column) : nullptr;
		count_serial_scan();
	}

	/* A join may bring a point several times. As in a table, only the first time counts. */
	void follow(const Plan *source)
	{
		for (size_t i = 0; i < std::size(kReadColumnNames); i++)
			read_[i] = ExecFindJunkAttributeInTlist(source->targetlist, kReadColumnNames[i]);
		if (IsA(source, ForeignScan))
			return;
		HASHCTL table{};
		table.keysize = table.entrysize = sizeof(PointName);
		table.hcxt = CurrentMemoryContext;
		changed_ = hash_create("vecext_fdw changed points", 256, &table, HASH_ELEM | HASH_BLOBS | HASH_CONTEXT);
	}

	/* `read` has the junk columns, or is null for an INSERT. `row` is null for a DELETE. False if it has no effect. */
	bool write(TupleTableSlot *row, TupleTableSlot *read)
	{
		MemoryContextReset(memory_);
		MemoryContext before = MemoryContextSwitchTo(memory_);
		const Message out;
		const bool has_effect = read ? put_read_point(out, row, read) : put_new_point(out, row);
		ListCell *cell;
		foreach (cell, columns_)
			out.field(checked_value(row, lfirst_int(cell)));
		if (has_effect)
			add_pending_row(target_, out.bytes());
		MemoryContextSwitchTo(before);
		return has_effect;
	}

private:
	bool put_new_point(const Message &out, TupleTableSlot *row) const
	{
		const rows::Field id = id_at(row, special_.id), key = field_at(row, special_.key);
		if (!id)
			ereport(ERROR, (errcode(ERRCODE_NOT_NULL_VIOLATION), errmsg("the id of a point cannot be null")));
		if (special_.version && !slot_attisnull(row, special_.version))
			refuse_version();
		out.field(id);
		out.field(key);
		out.number(0);
		out.number(0);
		return target_->form.kind != rows::Write::kInsertNew || !point_exists(remembered_point(id_of_bytes(*id), key));
	}

	bool point_exists(const PointName &point) const
	{
		if (const std::optional<PointState> written = WrittenPoints(target_->remote, InvalidCommandId).state_of(point))
			return written->kind != rows::Write::kDelete;
		StoredVersions stored(target_->remote, target_->form.key_column,
							  {{&point.id, 1}, std::span(&point.key_hash, 1)}, serial_);
		StoredVersion found{};
		while (stored.next(&found))
			if (found.point == point) {
				if (reads_)
					note_target(reads_, found, open_scans());
				return true;
			}
		return false;
	}

	bool put_read_point(const Message &out, TupleTableSlot *row, TupleTableSlot *read) const
	{
		const rows::Field id = id_at(read, read_[kReadId]), key = field_at(read, read_[kReadKey]);
		if (row && (id_at(row, special_.id) != id || field_at(row, special_.key) != key))
			ereport(ERROR,
					(errcode(ERRCODE_FEATURE_NOT_SUPPORTED), errmsg("cannot change the id or the shard key of a point"),
					 errhint("Insert a new point, and delete this one.")));
		bool is_null, is_known = false;
		out.field(id);
		out.field(key);
		const Datum version = slot_getattr(read, read_[kReadVersion], &is_null); /* NULL for a pending insert */
		out.number(is_null ? 0 : DatumGetInt64(version));
		out.number(
			stamp_of(*reinterpret_cast<ItemPointer>(DatumGetPointer(slot_getattr(read, read_[kReadStamp], &is_null)))));
		if (changed_) {
			const PointName point(id_of_bytes(id.value_or("")), key);
			hash_search(changed_, &point, HASH_ENTER, &is_known);
		}
		return !is_known;
	}

	/* The server checks more, but only at COMMIT. */
	static rows::Field checked_value(TupleTableSlot *row, AttrNumber column)
	{
		const rows::Field value = field_at(row, column);
		if (value && TupleDescAttr(row->tts_tupleDescriptor, column - 1)->atttypid == JSONBOID &&
			!value->ends_with('}')) {
			constexpr int kShownBytes = 100;
			const char *text = from_utf8(value->substr(1));
			ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
							errmsg("a payload must be a JSON object, not %.*s",
								   pg_mbcliplen(text, kShownBytes, kShownBytes), text)));
		}
		return value;
	}

	SpecialColumns special_;
	MemoryContext memory_;
	const WriteTarget *target_ = nullptr;
	ReadTable *reads_ = nullptr;
	SerialTable *serial_ = nullptr; /* whether a point exists is a read */
	List *columns_ = NIL;
	AttrNumber read_[std::size(kReadColumnNames)] = {};
	HTAB *changed_ = nullptr;
};
static_assert(std::is_trivially_destructible_v<RowWriter>);

RowWriter *writer_of(const ResultRelInfo *result)
{
	return static_cast<RowWriter *>(result->ri_FdwState);
}

void add_read_columns(PlannerInfo *root, Index place, RangeTblEntry *, Relation table)
{
	const SpecialColumns special(RelationGetDescr(table));
	require_column(table, special.id, kIdDefinition);
	require_column(table, special.version, "version bigint");
	const auto add = [&](const char *name, AttrNumber column, Oid type) {
		add_row_identity_var(root, makeVar(static_cast<int>(place), column, type, -1, InvalidOid, 0), place, name);
	};
	add(kReadColumnNames[kReadId], special.id, get_atttype(RelationGetRelid(table), special.id));
	add(kReadColumnNames[kReadVersion], special.version, INT8OID);
	add(kReadColumnNames[kReadStamp], SelfItemPointerAttributeNumber, TIDOID);
	if (special.key)
		add(kReadColumnNames[kReadKey], special.key, JSONBOID);
	if (root->parse->commandType == CMD_DELETE && (root->parse->returningList || table->trigdesc))
		add("wholerow", InvalidAttrNumber, RECORDOID);
}

/* A trigger may assign any column. */
void begin_writes(ModifyTableState *state, ResultRelInfo *result, rows::Write kind)
{
	const auto *plan = reinterpret_cast<const ModifyTable *>(state->ps.plan);
	if (plan && plan->onConflictAction == ONCONFLICT_NOTHING &&
		knows_new_reads(RelationGetRelid(result->ri_RelationDesc), pg::writing_user(result, state->ps.state)))
		kind = rows::Write::kInsertNew;
	else if (plan && plan->onConflictAction != ONCONFLICT_NONE)
		refuse_on_conflict();
	if (result->ri_FdwState)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("cannot move rows into a collection that the statement also updates")));
	Relation table = result->ri_RelationDesc;
	const bool knows_columns =
		kind == rows::Write::kUpdate && !(table->trigdesc && table->trigdesc->trig_update_before_row);
	result->ri_FdwState = new (palloc(sizeof(RowWriter)))
		RowWriter(RelationGetRelid(table), pg::writing_user(result, state->ps.state), table, kind,
				  knows_columns ? ExecGetAllUpdatedCols(result, state->ps.state) : nullptr);
}

void begin_modify(ModifyTableState *state, ResultRelInfo *result, List *, int, int flags)
{
	if (flags & EXEC_FLAG_EXPLAIN_ONLY)
		return;
	if (state->operation == CMD_INSERT)
		return begin_writes(state, result, rows::Write::kInsert);
	begin_writes(state, result, state->operation == CMD_UPDATE ? rows::Write::kUpdate : rows::Write::kDelete);
	writer_of(result)->follow(outerPlan(state->ps.plan));
}

TupleTableSlot *delete_row(EState *, ResultRelInfo *result, TupleTableSlot *returned, TupleTableSlot *read)
{
	if (!writer_of(result)->write(nullptr, read))
		return nullptr;
	bool is_null = true;
	const Datum whole =
		AttributeNumberIsValid(result->ri_RowIdAttNo) ? slot_getattr(read, result->ri_RowIdAttNo, &is_null) : 0;
	if (!is_null)
		ExecStoreHeapTupleDatum(whole, returned);
	return returned;
}

/* The view passes on its owner's privileges, as it would without the trigger. */
RowWriter *writer_for_view(Relation view)
{
	const char *name = RelationGetRelationName(view);
	const Oid table = get_relname_relid(name, get_namespace_oid(kRemoteSchema, false));
	const auto *options = reinterpret_cast<const ViewOptions *>(view->rd_options);
	const Oid user = options && options->security_invoker ? GetUserId() : view->rd_rel->relowner;
	if (!is_collection_table(table))
		ereport(ERROR,
				(errcode(ERRCODE_UNDEFINED_TABLE), errmsg("view \"%s\" has no table in %s", name, kRemoteSchema)));
	if (pg_class_aclcheck(table, user, ACL_INSERT) != ACLCHECK_OK)
		aclcheck_error(ACLCHECK_NO_PRIV, OBJECT_FOREIGN_TABLE, name);
	if (!SpecialColumns(RelationGetDescr(view)).key && get_atttype(table, get_attnum(table, "shard_key")) == JSONBOID)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("a point of collection \"%s\" needs a shard key", name),
						errhint("Insert into %s, which has the column shard_key.",
								quote_qualified_identifier(kRemoteSchema, name))));
	return new (palloc(sizeof(RowWriter))) RowWriter(table, user, view, rows::Write::kInsert, nullptr);
}

} /* namespace */

void add_modify_methods(FdwRoutine *routine)
{
	routine->AddForeignUpdateTargets = add_read_columns;
	routine->BeginForeignModify = begin_modify;
	routine->BeginForeignInsert = [](ModifyTableState *state, ResultRelInfo *result) {
		begin_writes(state, result, rows::Write::kInsert);
	};
	routine->ExecForeignInsert = [](EState *, ResultRelInfo *result, TupleTableSlot *row, TupleTableSlot *) {
		return writer_of(result)->write(row, nullptr) ? row : nullptr;
	};
	routine->ExecForeignUpdate = [](EState *, ResultRelInfo *result, TupleTableSlot *row, TupleTableSlot *read) {
		return writer_of(result)->write(row, read) ? row : nullptr;
	};
	routine->ExecForeignDelete = delete_row;
}

bool is_collection_table(Oid table)
{
	return get_rel_relkind(table) == RELKIND_FOREIGN_TABLE &&
		   GetFdwRoutineByRelId(table)->BeginForeignModify == begin_modify;
}

void check_view_insert(const Query *query)
{
	const RangeTblEntry *target = query->onConflict ? rt_fetch(query->resultRelation, query->rtable) : nullptr;
	if (target && (OidIsValid(get_trigger_oid(target->relid, "vecext_insert", true)) ||
				   (query->onConflict->arbiterElems && is_collection_table(target->relid))))
		refuse_on_conflict();
}

void check_view_inserts(const QueryDesc *query)
{
	const auto check = [](const void *node) {
		if (!IsA(node, ModifyTableState))
			return;
		const auto *insert = static_cast<const ModifyTableState *>(node);
		if (castNode(ModifyTable, insert->ps.plan)->onConflictAction == ONCONFLICT_NONE)
			return;
		Relation target = insert->resultRelInfo->ri_RelationDesc;
		if (target->rd_rel->relkind == RELKIND_VIEW &&
			OidIsValid(get_trigger_oid(RelationGetRelid(target), "vecext_write", true)))
			refuse_on_conflict();
	};
	check(query->planstate);
	ListCell *cell = nullptr;
	foreach (cell, query->estate->es_auxmodifytables)
		check(lfirst(cell));
}

VECEXT_FUNCTION(vecext_fdw_insert_remote)
{
	const auto *call = reinterpret_cast<const TriggerData *>(fcinfo->context);
	if (!CALLED_AS_TRIGGER(fcinfo) || !TRIGGER_FIRED_INSTEAD(call->tg_event) ||
		!TRIGGER_FIRED_BY_INSERT(call->tg_event))
		ereport(ERROR, (errcode(ERRCODE_E_R_I_E_TRIGGER_PROTOCOL_VIOLATED),
						errmsg("insert_remote() must be an INSTEAD OF INSERT trigger")));
	if (!fcinfo->flinfo->fn_extra) {
		MemoryContext before = MemoryContextSwitchTo(fcinfo->flinfo->fn_mcxt);
		fcinfo->flinfo->fn_extra = writer_for_view(call->tg_relation);
		MemoryContextSwitchTo(before);
	}
	static_cast<RowWriter *>(fcinfo->flinfo->fn_extra)->write(call->tg_trigslot, nullptr);
	/* PostgreSQL frees its own tuple before the statement ends only if it gets another one back. */
	return PointerGetDatum(heap_copytuple(call->tg_trigtuple));
}

} /* namespace vecext::foreign */
