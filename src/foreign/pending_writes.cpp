/*
 * pending_writes.cpp: see pending_writes.h.
 */
#include "foreign/values.h"

#include "foreign/pending_writes.h"

extern "C" {
#include "access/relation.h"
#include "access/xact.h"
#include "catalog/namespace.h"
#include "catalog/pg_type.h"
#include "executor/tuptable.h"
#include "rewrite/rewriteHandler.h"
#include "storage/predicate.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/resowner.h"
#include "utils/tuplestore.h"
}

#include "foreign/client.h"

namespace vecext::foreign {

struct WriteTarget {
	Oid table, user;
	RemoteTable remote;
	std::string_view head;
};

namespace {

/* Below the least service.max_request_size_mb. */
constexpr size_t kBatchBytes = 1'000'000;
constexpr int kBatchRows = 4096;

/* Consecutive rows of one target and subtransaction. */
struct WrittenRun {
	const WriteTarget *target;
	SubTransactionId subtransaction;
	CommandId first_command;
	int64 first, rows;
};

/* All in TopTransactionContext. The store keeps discarded rows too, but no run has them. */
struct PendingWrites {
	Tuplestorestate *store;
	TupleTableSlot *slot;
	int64 stored;
	List *targets, *runs;
	bool is_damaged; /* an error has interrupted a write to the file */
	bool has_sent;
} pending;

WrittenRun *last_run()
{
	return pending.runs ? static_cast<WrittenRun *>(llast(pending.runs)) : nullptr;
}

/* Calls send(target, message, is_only). */
template <class Send> void for_each_batch(const Send &send)
{
	const Message batch;
	const WriteTarget *target = nullptr;
	int64 position = 0;
	int rows = 0;
	bool is_only = true;
	tuplestore_rescan(pending.store);
	ListCell *cell;
	foreach (cell, pending.runs) {
		const auto *run = static_cast<const WrittenRun *>(lfirst(cell));
		while (position < run->first + run->rows) {
			CHECK_FOR_INTERRUPTS();
			if (!tuplestore_gettupleslot(pending.store, true, false, pending.slot))
				elog(ERROR, "a pending row is missing");
			if (position++ < run->first)
				continue;
			slot_getallattrs(pending.slot);
			const std::string_view row = bytes_of(pending.slot->tts_values[0]);
			if (target != run->target || rows == kBatchRows || batch.bytes().size() + row.size() > kBatchBytes) {
				if (target)
					send(*target, batch.bytes(), is_only = false);
				target = run->target;
				rows = 0;
				resetStringInfo(batch.text);
				batch.append(target->head);
			}
			batch.append(row);
			rows++;
		}
	}
	if (target)
		send(*target, batch.bytes(), is_only);
}

enum class SendPass : uint8_t { kOnly, kDryRun, kChecked };

void send_batch(const WriteTarget &target, std::string_view batch, SendPass pass)
{
	const bool is_dry_run = pass == SendPass::kDryRun;
	MemoryContext memory = AllocSetContextCreate(CurrentMemoryContext, "vecext_fdw batch", ALLOCSET_SMALL_SIZES);
	MemoryContext before = MemoryContextSwitchTo(memory);
	const bool had_sent = pending.has_sent;
	pending.has_sent = !is_dry_run;
	const char *path = psprintf("%s%s", rows_path(target.remote),
								is_dry_run                   ? "&dry_run=true"
								: pass == SendPass::kChecked ? "&checked=true"
															 : "");
	const Reply reply =
		try_request(target.remote.endpoint, {.method = "PUT", .path = path, .body = batch, .changes = !is_dry_run});
	if (reply.sqlstate != 0) {
		pending.has_sent = had_sent || reply.is_in_doubt;
		raise_failure(
			{pending.has_sent ? ERRCODE_T_R_STATEMENT_COMPLETION_UNKNOWN : reply.sqlstate, reply.body, false});
	}
	MemoryContextSwitchTo(before);
	MemoryContextDelete(memory);
}

bool has_locked_table(Node *node, void *)
{
	if (node && IsA(node, RangeTblEntry))
		return castNode(RangeTblEntry, node)->relkind == RELKIND_RELATION &&
			   pg::holds_lock(castNode(RangeTblEntry, node)->relid, RowShareLock);
	if (node && IsA(node, Query))
		return pg::walk_query(castNode(Query, node), has_locked_table, nullptr, QTW_EXAMINE_RTES_BEFORE);
	return node && pg::walk_expression(node, has_locked_table, nullptr);
}

/* A peer with all shards can lock their rows. vecextd would wait for this transaction, which waits for vecextd. */
void refuse_own_locks(const WriteTarget &target)
{
	const char *name = get_rel_name(target.table);
	if (!name || get_rel_namespace(target.table) != get_namespace_oid(kRemoteSchema, true))
		return;
	const Oid oid = get_relname_relid(name, get_namespace_oid(kViewSchema, true));
	if (get_rel_relkind(oid) != RELKIND_VIEW)
		return;
	Relation view = relation_open(oid, AccessShareLock);
	if (has_locked_table(reinterpret_cast<Node *>(get_view_query(view)), nullptr))
		ereport(ERROR,
				(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
				 errmsg("a transaction cannot both lock and write collection \"%s\"", target.remote.collection),
				 errhint("Leave out FOR UPDATE or LOCK. UPDATE and DELETE notice concurrent changes by themselves.")));
	relation_close(view, AccessShareLock);
}

void tell_what_is_written(void *)
{
	errcontext("sending rows at COMMIT: %s", pending.has_sent ? "some points may be written" : "no point was written");
}

/* The server checks a whole batch before it writes. Several batches get a dry run, so that a bad row or a conflict in
 * the last one does not leave the others written. */
void send_pending()
{
	if (pending.is_damaged)
		ereport(ERROR, (errcode(ERRCODE_TRANSACTION_ROLLBACK),
						errmsg("the rows for a collection were lost when their temporary file failed")));
	ErrorContextCallback context = {error_context_stack, tell_what_is_written, nullptr};
	error_context_stack = &context;
	ListCell *cell;
	foreach (cell, pending.targets)
		refuse_own_locks(*static_cast<const WriteTarget *>(lfirst(cell)));
	/* PostgreSQL would check after the rows are sent, and its 40001 would invite a second try. */
	PreCommit_CheckForSerializationFailure();
	for_each_batch([](const WriteTarget &target, std::string_view batch, bool is_only) {
		send_batch(target, batch, is_only ? SendPass::kOnly : SendPass::kDryRun);
	});
	if (!pending.has_sent)
		for_each_batch([](const WriteTarget &target, std::string_view batch, bool) {
			send_batch(target, batch, SendPass::kChecked);
		});
	error_context_stack = context.previous;
}

void at_transaction_event(XactEvent event, void *)
{
	if (event == XACT_EVENT_PRE_PREPARE && pending.runs)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("cannot PREPARE a transaction that has written to a collection")));
	if (event == XACT_EVENT_PRE_COMMIT && pending.runs)
		send_pending();
	if ((event == XACT_EVENT_PRE_COMMIT || event == XACT_EVENT_PRE_PREPARE) && pending.store)
		tuplestore_end(pending.store);
	pending = {};
}

/* Later subtransactions have higher numbers. */
void at_subtransaction_event(SubXactEvent event, SubTransactionId own, SubTransactionId, void *)
{
	while (event == SUBXACT_EVENT_ABORT_SUB && last_run() && last_run()->subtransaction >= own)
		pending.runs = list_delete_last(pending.runs);
}

void begin_pending()
{
	static bool is_registered;
	if (!is_registered) {
		RegisterXactCallback(at_transaction_event, nullptr);
		RegisterSubXactCallback(at_subtransaction_event, nullptr);
		is_registered = true;
	}
	TupleDesc row = CreateTemplateTupleDesc(1);
	TupleDescInitEntry(row, 1, "row", BYTEAOID, -1, 0);
	pending.slot = MakeSingleTupleTableSlot(row, &TTSOpsMinimalTuple);
	ResourceOwner owner = CurrentResourceOwner;
	CurrentResourceOwner = TopTransactionResourceOwner;
	pending.store = tuplestore_begin_heap(false, false, work_mem);
	CurrentResourceOwner = owner;
}

bool is_same_collection(const RemoteTable &a, const RemoteTable &b)
{
	return a.endpoint.server == b.endpoint.server && strcmp(a.collection, b.collection) == 0;
}

} /* namespace */

const WriteTarget *write_target(Oid table, Oid user, std::string_view head)
{
	user = OidIsValid(user) ? user : GetUserId();
	ListCell *cell;
	foreach (cell, pending.targets) {
		const auto *known = static_cast<const WriteTarget *>(lfirst(cell));
		if (known->table == table && known->user == user && known->head == head &&
			known->remote.endpoint.role == GetOuterUserId() &&
			is_same_collection(known->remote, remote_table(table, user)))
			return known;
	}
	MemoryContext before = MemoryContextSwitchTo(TopTransactionContext);
	if (!pending.store)
		begin_pending();
	auto *target = static_cast<WriteTarget *>(palloc(sizeof(WriteTarget)));
	*target = {table, user, remote_table(table, user), bytes_of(bytea_of(head))};
	pending.targets = lappend(pending.targets, target);
	MemoryContextSwitchTo(before);
	return target;
}

void add_pending_row(const WriteTarget *target, std::string_view row)
{
	WrittenRun *run = last_run();
	if (!run || run->target != target || run->subtransaction != GetCurrentSubTransactionId() ||
		run->first + run->rows != pending.stored) {
		MemoryContext before = MemoryContextSwitchTo(TopTransactionContext);
		run = static_cast<WrittenRun *>(palloc(sizeof(WrittenRun)));
		*run = {target, GetCurrentSubTransactionId(), GetCurrentCommandId(true), pending.stored, 0};
		pending.runs = lappend(pending.runs, run);
		MemoryContextSwitchTo(before);
	}
	Datum value = bytea_of(row);
	bool is_null = false;
	if (!pending.is_damaged) {
		pending.is_damaged = true;
		tuplestore_putvalues(pending.store, pending.slot->tts_tupleDescriptor, &value, &is_null);
		pending.is_damaged = false;
	}
	pending.stored++;
	run->rows++;
}

void refuse_read_after_write(Oid table, Snapshot snapshot)
{
	if (!pending.runs)
		return;
	const RemoteTable read = remote_table(table, InvalidOid);
	ListCell *target, *cell;
	foreach (target, pending.targets) {
		if (!is_same_collection(static_cast<const WriteTarget *>(lfirst(target))->remote, read))
			continue;
		foreach (cell, pending.runs)
			if (const auto *run = static_cast<const WrittenRun *>(lfirst(cell));
				run->target == lfirst(target) && run->first_command < snapshot->curcid)
				ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
								errmsg("cannot read collection \"%s\" after this transaction has written to it",
									   read.collection),
								errhint("Rows are sent at COMMIT. Read first, or commit between the statements.")));
	}
}

} /* namespace vecext::foreign */
