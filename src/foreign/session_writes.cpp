/*
 * session_writes.cpp: see session_writes.h.
 */
#include "foreign/session_writes.h"

extern "C" {
#include "access/xact.h"
}

#include "foreign/batches.h"
#include "foreign/deployments.h"
#include "foreign/own_tables.h"
#include "foreign/reservations.h"
#include "foreign/serial_commits.h"
#include "foreign/view_writer.h"

namespace vecext::foreign {

namespace {

/* Keeps a writer open while the table stays the same. */
class LastViewWriter {
public:
	ViewWriter *of(const RemoteTable *table)
	{
		if (table != table_) {
			close();
			table_ = table;
			writer_ = open_view_writer(*table);
		}
		return writer_;
	}

	void close()
	{
		if (std::exchange(table_, nullptr))
			close_view_writer(writer_);
	}

private:
	const RemoteTable *table_ = nullptr;
	ViewWriter *writer_ = nullptr;
};

/* The node can write for a transaction that uses only the wrapper, as it does for another database. A node before
 * 0.5.0 has no other way. */
void refuse_split_commit(const CommitRows &rows, const RemoteTable &table)
{
	if (!uses_tables_serially() || deployment_of(table) == 0)
		return;
	get_rows_accepted(rows); /* a key that may not write gets the node's own error */
	ereport(ERROR,
			(errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
			 errmsg("cannot write collection \"%s\" within this SERIALIZABLE transaction", table.collection),
			 errhint("The owner of server \"%s\" needs SELECT, INSERT, UPDATE and DELETE on the collection's view, "
					 "and the view needs its trigger vecext_write.",
					 kOwnServer)));
}

} /* namespace */

SessionWrites::SessionWrites(const CommitRows &rows, std::span<const LockedPoint> locks) : rows_(rows), locks_(locks)
{
	if (!IsolationIsSerializable())
		return;
	for (const WriteTarget *target : all_write_targets())
		if (target->number == target->collection_number && is_on_own_node(target->remote))
			collections_ = bms_add_member(collections_, static_cast<int>(target->collection_number));
	rows_ = rows.only(collections_);
	const Endpoint *judge = nullptr;
	for (const WriteTarget *target : all_write_targets()) {
		if (!rows_.has(*target))
			continue;
		const Endpoint *trusted = judge_of_view_writes(target->remote);
		if (trusted == nullptr) {
			refuse_split_commit(rows_, target->remote);
			collections_ = nullptr;
			return;
		}
		judge = trusted->server != target->remote.endpoint.server ? trusted : judge;
	}
	get_rows_accepted(rows_, judge);
	is_used_ = true;
	for (const WriteTarget *target : all_write_targets())
		if (rows_.has(*target))
			want_turn(target->remote);
	for (size_t i = 0; i < locks.size(); i++)
		if (const RemoteTable *table = locks[i].table;
			(i == 0 || table != locks[i - 1].table) && judge_of_view_writes(*table) != nullptr)
			lockable_ = lappend(lockable_, const_cast<RemoteTable *>(table));
}

void SessionWrites::translate_sqlstate(void *self)
{
	const bool gives_way = static_cast<const SessionWrites *>(self)->gives_way_;
	const std::pair<int, int> codes[] = {
		{ERRCODE_T_R_DEADLOCK_DETECTED, ERRCODE_T_R_SERIALIZATION_FAILURE},
		{ERRCODE_READ_ONLY_SQL_TRANSACTION, ERRCODE_T_R_SERIALIZATION_FAILURE}, /* the snapshot has a past write lock */
		{ERRCODE_LOCK_NOT_AVAILABLE, gives_way ? ERRCODE_T_R_SERIALIZATION_FAILURE : ERRCODE_SYSTEM_ERROR},
		{ERRCODE_DISK_FULL, ERRCODE_CONFIGURATION_LIMIT_EXCEEDED},
	};
	for (const auto &[raised, reported] : codes)
		if (geterrcode() == raised)
			errcode(reported);
}

void SessionWrites::begin_translating_errors()
{
	translation_ = {error_context_stack, translate_sqlstate, this};
	if (is_used_)
		error_context_stack = &translation_;
}

void SessionWrites::end_translating_errors()
{
	error_context_stack = translation_.previous;
}

void SessionWrites::write()
{
	if (!is_used_ || (rows_.is_empty() && lockable_ == NIL))
		return;
	gives_way_ = holds_reservations();
	if (gives_way_)
		limit_lock_waits(1);
	LastViewWriter writer;
	for (const LockedPoint &lock : locks_)
		if (list_member_ptr(lockable_, lock.table)) {
			require_reservations();
			lock_in_view(writer.of(lock.table), *lock.seen);
		}
	rows_.for_each([&](const PendingRow &row) {
		require_reservations();
		write_to_view(writer.of(&row.target->remote), row);
	});
	writer.close();
}

} /* namespace vecext::foreign */
