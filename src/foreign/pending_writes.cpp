/*
 * pending_writes.cpp: see pending_writes.h.
 *
 * A subtransaction's rows are the last ones in the log, so its rollback cuts the log and undoes the last changes.
 */
#include "vecext/bounded_name.h"

#include "foreign/pending_writes.h"

extern "C" {
#include "access/xact.h"
#include "catalog/namespace.h"
#include "utils/hsearch.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"
}

#include "foreign/aliases.h"
#include "foreign/row_log.h"
#include "foreign/transaction.h"
#include "foreign/view_plans.h"
#include "pg/arena.h"

namespace vecext::foreign {

struct WrittenCollection {
	uint32 number;
	int64 first_place; /* of its rows; -1 for none */
	CommandId first_command;
	HTAB *points;                   /* of WrittenPoint */
	ArenaVector<uint64> key_hashes; /* all that its points have had; ascending */
};

namespace {

constexpr int32 kNoChange = -1;

struct WrittenPoint {
	PointName name;
	int32 first, last; /* changes */
};

/* An indexed row. */
struct PointChange {
	int64 place;
	WrittenPoint *point;
	uint32 target;
	CommandId command;
	int32 previous; /* of the same point */
	int32 earlier;  /* the same, but past updates whose columns this one assigns again */
};

struct LoggedHead {
	uint32 bytes, target;
	CommandId command, statement;
};

struct SubtransactionStart {
	SubTransactionId subtransaction;
	int64 place;
};

/* All in TopTransactionContext. */
struct PendingWrites {
	bool has_begun;
	RowLog log;
	ArenaVector<const WriteTarget *> targets;
	ArenaVector<SubtransactionStart> starts;
	ArenaVector<PointChange> changes;
	int64 indexed; /* the place of the first row that `changes` lacks */
} pending;

Arena transaction_arena()
{
	return pg::context_arena(TopTransactionContext);
}

void begin_pending()
{
	follow_transaction();
	pending.has_begun = true;
	pending.targets.init(transaction_arena(), 0);
	pending.starts.init(transaction_arena(), 0);
	pending.changes.init(transaction_arena(), 0);
}

WrittenCollection *find_collection(const RemoteTable &table)
{
	for (const WriteTarget *target : pending.targets)
		if (is_same_collection(target->remote, table))
			return target->collection;
	return nullptr;
}

bool has_rows_before(const WrittenCollection &collection, CommandId command)
{
	return collection.first_place >= 0 && collection.first_command < command;
}

/* Null unless it has rows that the command sees. */
WrittenCollection *collection_before(const RemoteTable &table, CommandId command)
{
	WrittenCollection *found = find_collection(table);
	return found && has_rows_before(*found, command) ? found : nullptr;
}

WrittenCollection *new_collection(uint32 number)
{
	HASHCTL points{};
	points.keysize = sizeof(PointName);
	points.entrysize = sizeof(WrittenPoint);
	points.hcxt = TopTransactionContext;
	auto *collection = static_cast<WrittenCollection *>(palloc(sizeof(WrittenCollection)));
	*collection = {number,
				   -1,
				   0,
				   hash_create("vecext_fdw written points", 64, &points, HASH_ELEM | HASH_BLOBS | HASH_CONTEXT),
				   {}};
	collection->key_hashes.init(transaction_arena(), 0);
	return collection;
}

std::string_view head_of_writes(const WriteForm &form)
{
	uint64 fields = 0;
	for (rows::Reader in(form.columns); !in.rest().empty(); in.field())
		fields++;
	const Message head;
	head.number(rows::kFirstVersion);
	head.number(form.kind);
	head.number(fields / 2);
	head.append(form.columns);
	return head.bytes();
}

/* `make_remote` runs in the transaction's memory. */
template <class MakeRemote>
const WriteTarget *find_or_add_target(Oid table, Oid user, const RemoteTable &remote, const WriteForm &form,
									  const MakeRemote &make_remote)
{
	for (const WriteTarget *known : pending.targets)
		if (known->table == table && known->user == user && known->form == form &&
			known->remote.endpoint.role == remote.endpoint.role && is_same_collection(known->remote, remote))
			return known;
	if (!pending.has_begun)
		begin_pending();
	MemoryContext before = MemoryContextSwitchTo(TopTransactionContext);
	const uint32 number = pending.targets.size();
	WrittenCollection *collection = find_collection(remote);
	collection = collection ? collection : new_collection(number);
	const WriteForm kept = {form.kind, bytes_of(bytea_of(form.columns)), bytes_of(bytea_of(form.key_column)),
							form.replaces};
	auto *target = static_cast<WriteTarget *>(palloc(sizeof(WriteTarget)));
	*target = {table,
			   user,
			   make_remote(),
			   kept,
			   head_of_writes(kept),
			   collection,
			   number,
			   collection->number,
			   GetCurrentSubTransactionId()};
	pending.targets.push_back(target);
	MemoryContextSwitchTo(before);
	return target;
}

const WriteTarget *target_of(const PointChange &change)
{
	return pending.targets[change.target];
}

/* A CTE or a function can write a point after the statement's scan has read it. The statement means the old row, and
 * must not change the new one. */
void refuse_change_of_unseen_row(const PendingRow &row, const PointChange &previous)
{
	if (row.target->form.is_guarded() && target_of(previous)->form.kind != rows::Write::kDelete &&
		previous.command >= row.statement)
		ereport(ERROR, (errcode(ERRCODE_CARDINALITY_VIOLATION),
						errmsg("one statement cannot write point %s and then update or delete it", text_of_id(row.id)),
						errhint("Use separate statements.")));
}

/* What can fail comes first, so that a rollback finds the index whole. */
void index_row(const PendingRow &row)
{
	WrittenCollection &collection = *row.target->collection;
	const PointName name(row.id, row.key);
	if (ArenaVector<uint64> &hashes = collection.key_hashes; !std::ranges::binary_search(hashes, name.key_hash)) {
		hashes.push_back(name.key_hash);
		std::rotate(std::lower_bound(hashes.begin(), hashes.end() - 1, name.key_hash), hashes.end() - 1, hashes.end());
	}
	const auto number = static_cast<int32>(pending.changes.size());
	if (pending.changes.size() == pending.changes.capacity())
		pending.changes.reserve(2 * pending.changes.size() + 16);
	bool is_known = false;
	auto *point = static_cast<WrittenPoint *>(hash_search(collection.points, &name, HASH_ENTER, &is_known));
	const int32 previous = is_known ? point->last : kNoChange;
	if (is_known)
		refuse_change_of_unseen_row(row, pending.changes[previous]);
	const bool repeats = is_known && target_of(pending.changes[previous]) == row.target;
	pending.changes.push_back({pending.indexed, point, row.target->number, row.command, previous,
							   repeats ? pending.changes[previous].earlier : previous});
	point->first = is_known ? point->first : number;
	point->last = number;
	pending.indexed = row.next;
}

void index_new_rows()
{
	if (pending.indexed == pending.log.size())
		return;
	MemoryContext memory = AllocSetContextCreate(CurrentMemoryContext, "vecext_fdw row", ALLOCSET_DEFAULT_SIZES);
	MemoryContext before = MemoryContextSwitchTo(memory);
	while (pending.indexed < pending.log.size()) {
		index_row(pending_row_at(pending.indexed));
		MemoryContextReset(memory);
	}
	MemoryContextSwitchTo(before);
	MemoryContextDelete(memory);
}

/* Null unless the command sees a write of it. */
const WrittenPoint *find_point(const WrittenCollection &collection, const PointName &name, CommandId command)
{
	const auto *point = static_cast<const WrittenPoint *>(hash_search(collection.points, &name, HASH_FIND, nullptr));
	return point && pending.changes[point->first].command < command ? point : nullptr;
}

bool has_all_columns(const PointState &state, const WriteForm &form)
{
	for (rows::Reader columns(form.columns); !columns.rest().empty(); columns.field())
		if (!state.find(columns.field().value_or("")))
			return false;
	return true;
}

void add_assignments(const PendingRow &row, PointState *state)
{
	rows::Reader values(row.values);
	for (rows::Reader columns(row.target->form.columns); !columns.rest().empty();)
		if (const Assignment next = {columns.field().value_or(""), columns.field().value_or(""), values.field()};
			!state->find(next.column))
			state->assignments.push_back(next);
}

/* An update that follows a deletion can only come from the same statement, and has no effect. */
PointState state_before(const WrittenPoint &point, CommandId command)
{
	int32 last = point.last;
	while (pending.changes[last].command >= command)
		last = pending.changes[last].previous;
	PointState state{rows::Write::kUpdate, {}, {}};
	state.assignments.init(pg::context_arena(CurrentMemoryContext), 0);
	for (int32 at = last; at != kNoChange && state.kind == rows::Write::kUpdate; at = pending.changes[at].earlier) {
		const WriteForm &form = target_of(pending.changes[at])->form;
		state.kind = form.is_guarded() ? form.kind : rows::Write::kInsert;
		if (at != last && has_all_columns(state, form))
			continue;
		const PendingRow row = pending_row_at(pending.changes[at].place);
		state.key = row.key;
		add_assignments(row, &state);
	}
	return state;
}

/* A name without a foreign table in that schema may be an alias of any collection. */
void renew_local_plans(const RemoteTable &written)
{
	const Oid table =
		get_relname_relid(bounded_sql_name(written.collection).data(), get_namespace_oid(kRemoteSchema, true));
	if (OidIsValid(table))
		renew_plans(table, PlanSource::kLocalTables);
	else
		renew_all_plans(PlanSource::kLocalTables);
}

} /* namespace */

const WriteTarget *write_target(Oid table, Oid user, const WriteForm &form)
{
	user = OidIsValid(user) ? user : GetUserId();
	return find_or_add_target(table, user, remote_table(table, user), form, [&] { return remote_table(table, user); });
}

const WriteTarget *write_target_like(const WriteTarget &model, const WriteForm &form)
{
	return find_or_add_target(model.table, model.user, model.remote, form, [&] { return model.remote; });
}

std::span<const WriteTarget *const> all_write_targets()
{
	return pending.targets;
}

void add_pending_row(const WriteTarget *target, std::string_view row)
{
	WrittenCollection &collection = *target->collection;
	const LoggedHead head = {static_cast<uint32>(row.size()), target->number, GetCurrentCommandId(true),
							 ActiveSnapshotSet() ? GetActiveSnapshot()->curcid : InvalidCommandId};
	const int64 place = pending.log.size();
	if (collection.first_place < 0)
		renew_local_plans(target->remote);
	if (pending.starts.empty() || pending.starts.back().subtransaction < GetCurrentSubTransactionId())
		pending.starts.push_back({GetCurrentSubTransactionId(), place});
	pending.log.append({reinterpret_cast<const char *>(&head), sizeof(head)}, row);
	if (collection.first_place < 0) {
		collection.first_place = place;
		collection.first_command = head.command;
	}
}

bool has_pending_writes(Oid table, CommandId command)
{
	return pending.log.size() > 0 && collection_before(remote_table(table, InvalidOid), command) != nullptr;
}

bool has_pending_writes(const WriteTarget &target, CommandId command)
{
	return has_rows_before(*target.collection, command);
}

PendingRow pending_row_at(int64 place)
{
	CHECK_FOR_INTERRUPTS();
	LoggedHead head{};
	pending.log.read(place, reinterpret_cast<char *>(&head), sizeof(head));
	place += sizeof(head);
	char *bytes = static_cast<char *>(palloc(head.bytes));
	pending.log.read(place, bytes, head.bytes);
	rows::Reader in({bytes, head.bytes});
	return {pending.targets[head.target],         head.command, head.statement, place + head.bytes, {bytes, head.bytes},
			id_of_bytes(in.field().value_or("")), in.field(),   in.number(),    in.number(),        in.rest()};
}

int64 end_of_pending_rows()
{
	return pending.log.size();
}

const Assignment *PointState::find(std::string_view column) const
{
	const Assignment *found = std::ranges::find(assignments, column, &Assignment::column);
	return found == assignments.end() ? nullptr : found;
}

WrittenPoints::WrittenPoints(const RemoteTable &table, CommandId command)
	: collection_(collection_before(table, command)), command_(command)
{
	if (collection_)
		index_new_rows();
}

bool WrittenPoints::contains(const PointName &point) const
{
	return collection_ && find_point(*collection_, point, command_);
}

std::optional<PointState> WrittenPoints::state_of(const PointName &point) const
{
	const WrittenPoint *written = collection_ ? find_point(*collection_, point, command_) : nullptr;
	if (!written)
		return std::nullopt;
	return state_before(*written, command_);
}

std::span<PointName> WrittenPoints::names(std::optional<std::span<const IdBytes>> among) const
{
	ArenaVector<PointName> found;
	found.init(pg::context_arena(CurrentMemoryContext), 0);
	if (among && among->size() * collection_->key_hashes.size() < pending.changes.size()) {
		for (const IdBytes &id : *among)
			for (const uint64 key_hash : collection_->key_hashes)
				if (const WrittenPoint *point = find_point(*collection_, PointName(id, key_hash), command_))
					found.push_back(point->name);
		return {found.begin(), found.end()};
	}
	for (const PointChange &change : pending.changes)
		if (change.previous == kNoChange && change.command < command_ && target_of(change)->collection == collection_ &&
			(!among || std::ranges::binary_search(*among, change.point->name.id)))
			found.push_back(change.point->name);
	std::ranges::sort(found, {}, &PointName::id);
	return {found.begin(), found.end()};
}

std::span<PointHistory> point_histories(bool is_needed)
{
	ArenaVector<PointHistory> all;
	all.init(pg::context_arena(CurrentMemoryContext), 0);
	if (is_needed || pending.indexed > 0)
		index_new_rows();
	for (const PointChange &first : pending.changes)
		if (first.previous == kNoChange) {
			const PointChange &last = pending.changes[first.point->last];
			all.push_back({first.point->name, first.place, last.place, target_of(first), target_of(last)});
		}
	return {all.begin(), all.end()};
}

PointState final_state_of(const PointHistory &point)
{
	return state_before(*find_point(*point.last_target->collection, point.name, InvalidCommandId), InvalidCommandId);
}

/* Later subtransactions have higher numbers. */
void discard_pending_rows(SubTransactionId from)
{
	int64 end = pending.log.size();
	for (; !pending.starts.empty() && pending.starts.back().subtransaction >= from; pending.starts.pop_back())
		end = pending.starts.back().place;
	for (; !pending.changes.empty() && pending.changes.back().place >= end; pending.changes.pop_back()) {
		const PointChange &change = pending.changes.back();
		change.point->last = change.previous;
		if (change.previous == kNoChange)
			hash_search(target_of(change)->collection->points, &change.point->name, HASH_REMOVE, nullptr);
	}
	while (!pending.targets.empty() && pending.targets.back()->subtransaction >= from)
		pending.targets.pop_back();
	for (const WriteTarget *target : pending.targets)
		if (target->collection->first_place >= end)
			target->collection->first_place = -1;
	pending.indexed = std::min(pending.indexed, end);
	pending.log.cut(end);
}

/* After an abort, the transaction's resource owner closes the file. */
void end_pending_writes(bool is_abort)
{
	if (!is_abort)
		pending.log.close();
	pending = {};
}

} /* namespace vecext::foreign */
