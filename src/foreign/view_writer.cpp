/*
 * view_writer.cpp: see view_writer.h.
 */
#include <new>
#include <utility>

#include "foreign/view_writer.h"

extern "C" {
#include "access/htup_details.h"
#include "access/relation.h"
#include "access/xact.h"
#include "catalog/namespace.h"
#include "commands/trigger.h"
#include "executor/spi.h"
#include "foreign/foreign.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"
}

#include "foreign/aliases.h"
#include "foreign/first_reads.h"
#include "foreign/own_tables.h"
#include "pg/as_owner.h"

namespace vecext::foreign {

struct ViewWriter {
	RemoteTable table;
	Relation view;
	SpecialColumns special;
	Trigger *trigger;
	FmgrInfo function{};
	ValueDecoder *decoders = nullptr; /* by the view's columns */
	SPIPlanPtr lookups[2] = {};       /* by RowUse, once it is needed */
	MemoryContext caller = CurrentMemoryContext, row_memory = nullptr;
	pg::OwnerScope *owner = nullptr;
	bool was_read_only = false;
};

namespace {

enum class RowUse : uint8_t { kRead, kLock };

/* A user with the right to add triggers can replace vecextd's, but cannot create a function in its schema. */
Trigger *trigger_of_writes(Relation view)
{
	const Oid storage = get_namespace_oid(kShardSchema, true);
	for (int i = 0; view->trigdesc && i < view->trigdesc->numtriggers; i++)
		if (Trigger *trigger = &view->trigdesc->triggers[i]; strcmp(trigger->tgname, "vecext_write") == 0 &&
															 get_func_namespace(trigger->tgfoid) == storage &&
															 get_func_rettype(trigger->tgfoid) == TRIGGEROID)
			return trigger;
	return nullptr;
}

[[noreturn]] void refuse_changed_view(const RemoteTable &table)
{
	ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
					errmsg("collection \"%s\" was changed or deleted during the COMMIT", table.collection),
					errhint("Try the transaction again.")));
}

/* Foreign tables put a prefix before the name of a system column, as often as is needed. */
int place_of_column(const ViewWriter &writer, std::string_view name)
{
	constexpr std::string_view kPrefix = "vector ";
	for (;; name.remove_prefix(kPrefix.size())) {
		if (const int number = SPI_fnumber(RelationGetDescr(writer.view), from_utf8(name)); number > 0)
			return number - 1;
		if (!name.starts_with(kPrefix))
			refuse_changed_view(writer.table);
	}
}

SPIPlanPtr prepare_lookup(const ViewWriter &writer, RowUse use, Oid id_type)
{
	const Oid home = get_func_namespace(writer.decoders[writer.special.id - 1].receive.fn_oid);
	const char *statement =
		psprintf("SELECT * FROM %s WHERE id OPERATOR(%s.=) $1%s",
				 quote_qualified_identifier(kViewSchema, RelationGetRelationName(writer.view)),
				 quote_identifier(get_namespace_name(home)), use == RowUse::kLock ? " FOR UPDATE" : "");
	SPIPlanPtr plan = SPI_prepare_cursor(statement, 1, &id_type, CURSOR_OPT_GENERIC_PLAN);
	if (plan == nullptr)
		elog(ERROR, "%s failed: %s", statement, SPI_result_code_string(SPI_result));
	return plan;
}

/* In row_memory, which is then the current context. */
HeapTuple row_as_read(ViewWriter *writer, const IdBytes &id, uint64 version, RowUse use)
{
	ValueDecoder &ids = writer->decoders[writer->special.id - 1];
	Datum key = ids.decode(view_of_id(id));
	SPIPlanPtr &lookup = writer->lookups[static_cast<int>(use)];
	lookup = lookup ? lookup : prepare_lookup(*writer, use, ids.type);
	if (const int result = SPI_execute_plan(lookup, &key, nullptr, false, 0); result != SPI_OK_SELECT)
		elog(ERROR, "the lookup of a point failed: %s", SPI_result_code_string(result));
	MemoryContextSwitchTo(writer->row_memory);
	HeapTuple row = SPI_processed == 1 ? heap_copytuple(SPI_tuptable->vals[0]) : nullptr;
	SPI_freetuptable(SPI_tuptable);
	bool is_null = false;
	if (!row ||
		DatumGetUInt64(heap_getattr(row, writer->special.version, RelationGetDescr(writer->view), &is_null)) != version)
		refuse_changed_point(writer->table, id);
	return row;
}

/* `stored` is null for an insert. */
HeapTuple new_row(ViewWriter *writer, const PendingRow &row, HeapTuple stored)
{
	TupleDesc shape = RelationGetDescr(writer->view);
	auto *values = static_cast<Datum *>(palloc0(sizeof(Datum) * shape->natts));
	auto *nulls = static_cast<bool *>(palloc(sizeof(bool) * shape->natts));
	if (stored)
		heap_deform_tuple(stored, shape, values, nulls);
	for (int i = 0; i < shape->natts; i++)
		nulls[i] = !stored || nulls[i] || (row.target->form.replaces && i != writer->special.version - 1);
	const auto assign = [&](int place, rows::Field bytes) {
		nulls[place] = !bytes;
		values[place] = bytes ? writer->decoders[place].decode(*bytes) : 0;
	};
	assign(writer->special.id - 1, view_of_id(row.id));
	for (rows::Reader columns(row.target->form.columns), fields(row.values); !columns.rest().empty(); columns.field())
		assign(place_of_column(*writer, columns.field().value_or("")), fields.field());
	return heap_form_tuple(shape, values, nulls);
}

/* False if the function has found no row to change. */
bool call_trigger(ViewWriter *writer, TriggerEvent event, HeapTuple first, HeapTuple second = nullptr)
{
	TriggerData data{};
	data.type = T_TriggerData;
	data.tg_event = event | TRIGGER_EVENT_ROW | TRIGGER_EVENT_INSTEAD;
	data.tg_relation = writer->view;
	data.tg_trigger = writer->trigger;
	data.tg_trigtuple = first;
	data.tg_newtuple = second;
	LOCAL_FCINFO(call, 0);
	InitFunctionCallInfoData(*call, &writer->function, 0, InvalidOid, reinterpret_cast<Node *>(&data), nullptr);
	return DatumGetPointer(FunctionCallInvoke(call)) != nullptr;
}

void end_row(ViewWriter *writer)
{
	MemoryContextSwitchTo(writer->caller);
	MemoryContextReset(writer->row_memory);
}

/* Null if the key may not write the collection, and for a server before 0.5.0. */
const char *write_proof_of(const RemoteTable &table, uint64 challenge)
{
	return text_member_of(description_of(table, psprintf("&challenge=" UINT64_FORMAT, challenge)), "proof");
}

bool is_confirmed(const RemoteTable &own, uint64 challenge, const char *proof)
{
	const char *parameters = psprintf("&challenge=" UINT64_FORMAT "&proof=%s", challenge, percent_encoded(proof, ""));
	const JsonbValue *verdict = member_of(description_of(own, parameters), "is_genuine");
	return verdict && verdict->type == jbvBool && verdict->val.boolean;
}

bool is_trusted(const Endpoint &endpoint, Relation view)
{
	constexpr AclMode kNeeded = ACL_SELECT | ACL_INSERT | ACL_UPDATE | ACL_DELETE;
	const ForeignServer *server = GetForeignServerExtended(endpoint.server, FSV_MISSING_OK);
	return server && pg_class_aclmask(RelationGetRelid(view), server->owner, kNeeded, ACLMASK_ALL) == kNeeded;
}

const Endpoint *trusted_endpoint_for(const RemoteTable &table)
{
	Relation view = try_relation_open(view_named_as(table), AccessShareLock);
	if (view == nullptr)
		return nullptr;
	const std::optional<Endpoint> chosen =
		is_trusted(table.endpoint, view) ? table.endpoint : own_endpoint(view->rd_rel->relowner);
	const bool is_usable = chosen && is_trusted(*chosen, view) && trigger_of_writes(view);
	relation_close(view, AccessShareLock);
	return is_usable ? new (palloc(sizeof(Endpoint))) Endpoint(*chosen) : nullptr;
}

} /* namespace */

const Endpoint *judge_of_view_writes(const RemoteTable &table)
{
	const Endpoint *judge = is_on_own_node(table) ? trusted_endpoint_for(table) : nullptr;
	const uint64 challenge = unguessable_number();
	const char *proof = judge ? write_proof_of(table, challenge) : nullptr;
	const bool may_write = proof && (judge->server == table.endpoint.server ||
									 is_confirmed({*judge, collection_name_of(table)}, challenge, proof));
	return may_write ? judge : nullptr;
}

ViewWriter *open_view_writer(const RemoteTable &table)
{
	Relation view = try_relation_open(view_named_as(table), RowExclusiveLock);
	if (view == nullptr || trigger_of_writes(view) == nullptr)
		refuse_changed_view(table);
	TupleDesc shape = RelationGetDescr(view);
	/* An invalidation can free the relation's own copy of the trigger. */
	auto *trigger = new (palloc(sizeof(Trigger))) Trigger{};
	trigger->tgoid = trigger_of_writes(view)->tgoid;
	trigger->tgfoid = trigger_of_writes(view)->tgfoid;
	trigger->tgname = pstrdup(trigger_of_writes(view)->tgname);
	auto *writer = new (palloc(sizeof(ViewWriter))) ViewWriter{table, view, SpecialColumns(shape), trigger};
	fmgr_info(trigger->tgfoid, &writer->function);
	writer->decoders = static_cast<ValueDecoder *>(palloc(sizeof(ValueDecoder) * shape->natts));
	for (int i = 0; i < shape->natts; i++)
		new (&writer->decoders[i]) ValueDecoder(TupleDescAttr(shape, i));
	writer->row_memory = AllocSetContextCreate(writer->caller, "vecext_fdw view row", ALLOCSET_DEFAULT_SIZES);
	writer->owner = pg::become_owner(view);
	/* A scan of a small table would count as a read of all its points. */
	set_config_option("enable_seqscan", "off", PGC_USERSET, PGC_S_SESSION, GUC_ACTION_SAVE, true, 0, false);
	/* The rows were written before a SET TRANSACTION READ ONLY. */
	writer->was_read_only = std::exchange(XactReadOnly, false);
	PushActiveSnapshot(GetTransactionSnapshot());
	SPI_connect();
	MemoryContextSwitchTo(writer->caller);
	return writer;
}

void lock_in_view(ViewWriter *writer, const StoredVersion &seen)
{
	MemoryContextSwitchTo(writer->row_memory);
	row_as_read(writer, seen.id(), seen.version, RowUse::kLock);
	end_row(writer);
}

/* The insert of a point that is newer than the snapshot raises 40001, and the dry run has seen the older ones. */
void write_to_view(ViewWriter *writer, const PendingRow &row)
{
	MemoryContextSwitchTo(writer->row_memory);
	const WriteForm &form = row.target->form;
	HeapTuple stored = form.is_guarded() ? row_as_read(writer, row.id, row.version, RowUse::kRead) : nullptr;
	const bool is_written = form.kind == rows::Write::kDelete ? call_trigger(writer, TRIGGER_EVENT_DELETE, stored)
							: stored ? call_trigger(writer, TRIGGER_EVENT_UPDATE, stored, new_row(writer, row, stored))
									 : call_trigger(writer, TRIGGER_EVENT_INSERT, new_row(writer, row, nullptr));
	if (!is_written)
		refuse_changed_point(writer->table, row.id);
	end_row(writer);
}

void close_view_writer(ViewWriter *writer)
{
	SPI_finish();
	PopActiveSnapshot();
	XactReadOnly = writer->was_read_only;
	pg::stop_being_owner(writer->owner);
	relation_close(writer->view, NoLock);
	MemoryContextDelete(writer->row_memory);
}

} /* namespace vecext::foreign */
