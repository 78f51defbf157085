/*
 * commit.cpp: see commit.h.
 */
#include "foreign/pending_writes.h"

#include "foreign/commit.h"

extern "C" {
#include "access/xact.h"
#include "commands/tablecmds.h"
#include "storage/predicate.h"
}

#include "foreign/batches.h"
#include "foreign/first_reads.h"
#include "foreign/own_tables.h"
#include "foreign/remote_read.h"
#include "foreign/reservations.h"
#include "foreign/row_locks.h"
#include "foreign/serial_commits.h"
#include "foreign/serial_reads.h"
#include "foreign/session_writes.h"
#include "foreign/shard_keys.h"
#include "foreign/shard_snapshots.h"
#include "foreign/snapshot_reads.h"
#include "pg/arena.h"

namespace vecext::foreign {

namespace {

bool is_sending;

/* Plain inserts meet no conflict. A long series of them would only hold up other writers of its points. But under
 * SERIALIZABLE, readers must be able to wait for them. */
void want_written_points(const CommitRows &sent, bool relies_on_reads)
{
	const auto inserts = [](const WriteTarget *target) { return target->form.kind == rows::Write::kInsert; };
	const bool is_load = !relies_on_reads && !IsolationIsSerializable() &&
						 end_of_pending_rows() > static_cast<int64>(kBatchBytes) &&
						 std::ranges::all_of(all_write_targets(), inserts);
	sent.for_each([&](const PendingRow &row) {
		if (is_load)
			return want_load(row.target->remote);
		want_point(row.target->remote, row.id, row.key);
		if (IsolationIsSerializable())
			want_turn(row.target->remote);
	});
}

struct SnapshotCheck {
	const WriteTarget *target;
	std::span<const IdBytes> ids;
	std::span<const StoredVersion> then;
};

std::span<const SnapshotCheck> snapshot_checks(const CommitRows &sent)
{
	const auto is_in_snapshot = [&](const WriteTarget *target) {
		return sent.has(*target) && versions_in_snapshot(target->remote, {}).has_value();
	};
	if (std::ranges::none_of(all_write_targets(), is_in_snapshot))
		return {};
	ArenaVector<SnapshotCheck> checks;
	checks.init(pg::context_arena(CurrentMemoryContext), 0);
	ArenaVector<IdBytes> ids{};
	const WriteTarget *target = nullptr;
	const auto end_part = [&] {
		const std::span<const IdBytes> sorted = sorted_once(ids);
		if (const auto then = target ? versions_in_snapshot(target->remote, sorted) : std::nullopt)
			checks.push_back({target, sorted, *then});
		ids.init(pg::context_arena(CurrentMemoryContext), 0);
	};
	sent.for_each([&](const PendingRow &row) {
		if (target != row.target || std::ssize(ids) == kBatchRows)
			end_part();
		target = row.target;
		ids.push_back(row.id);
	});
	end_part();
	return {checks.begin(), checks.end()};
}

void check_snapshot(const SnapshotCheck &check)
{
	const RemoteTable &table = check.target->remote;
	require_same_versions(table, check.then,
						  StoredVersions(table, check.target->form.key_column, {check.ids}).sorted());
}

/* False if the transaction has read each point before any request that could have missed it. */
bool note_overwritten_points(const CommitRows &sent)
{
	bool has_late_point = false;
	if (open_scans() > 0)
		sent.for_each([&](const PendingRow &row) {
			const PointName point = remembered_point(row.id, row.key);
			const int64 moment = first_read_of(row.target->remote, point).moment;
			has_late_point = note_overwritten(row.target->remote, point, moment) || has_late_point;
		});
	return has_late_point;
}

/* Targets of one collection are declared together, so that their points share one limit. */
void declare_serial_writes(const CommitRows &sent)
{
	const std::span<const WriteTarget *const> targets = all_write_targets();
	auto *touched = static_cast<TouchedPoints *>(palloc0(sizeof(TouchedPoints) * targets.size()));
	sent.for_each([&](const PendingRow &row) { touched[row.target->collection_number].add(row.id); });
	for (const WriteTarget *target : targets)
		if (touched[target->number].count > 0)
			declare_touch(target->table, target->remote, Touch::kWrite, touched[target->number]);
}

CommitRows rows_to_commit()
{
	const std::span<const PointHistory> points = points_to_merge();
	if (points.empty())
		return CommitRows::as_written();
	check_other_keys();
	return CommitRows::merged(points);
}

/* The locks come first, because the index of written points must not see the merged rows. */
void reserve_check_and_write()
{
	const std::span<const LockedPoint> locks = unwritten_locks();
	const CommitRows rows = rows_to_commit();
	SessionWrites in_session(rows, locks);
	const CommitRows sent = rows.without(in_session.collections());
	for (const LockedPoint &lock : locks)
		want_point(*lock.table, lock.seen->id(), lock.key);
	const bool has_late_points = note_overwritten_points(sent);
	const std::span<const SnapshotCheck> snapshot = snapshot_checks(sent);
	const bool relies_on_reads = !locks.empty() || !snapshot.empty() || has_late_points || serial_scans() > 0;
	const int batches = count_batches(sent);
	in_session.begin_translating_errors();
	if (batches > 1 || relies_on_reads || IsolationIsSerializable()) {
		want_turns_of_reads();
		want_written_points(sent, relies_on_reads);
		take_reservations(in_session.is_used() ? OwnNode::kInSession : OwnNode::kAsAnyServer);
	}
	check_row_locks();
	for (const SnapshotCheck &check : snapshot)
		run_while_reserved([&] { check_snapshot(check); });
	check_overwritten_points();
	const bool relies_on_views = batches > 0 && IsolationIsSerializable() && has_read_views();
	declare_serial_reads();
	repeat_serial_reads();
	if (IsolationIsSerializable())
		declare_serial_writes(sent);
	in_session.write();
	in_session.end_translating_errors();
	stage_rows(sent, batches);
	/* A rival in another database may do the reverse. Both have written by now, so at least one sees the other. */
	if (relies_on_views)
		refuse_overwritten_reads();
	if (batches > 0) {
		/* PostgreSQL would take these steps after the rows are sent, and their errors would invite a second try. */
		PreCommit_on_commit_actions();
		PreCommit_CheckForSerializationFailure();
	}
	write_staged_rows(sent, batches);
}

void tell_what_is_written(void *)
{
	errcontext("sending rows at COMMIT: %s", has_sent_points() ? "some points may be written" : "no point was written");
}

} /* namespace */

void send_pending_rows()
{
	begin_batches();
	ErrorContextCallback context = {error_context_stack, tell_what_is_written, nullptr};
	error_context_stack = &context;
	for (const WriteTarget *target : all_write_targets())
		refuse_own_locks(target->remote);
	refuse_serial_snapshot_reads();
	MemoryContext memory = CurrentMemoryContext;
	is_sending = true;
	PG_TRY();
	{
		reserve_check_and_write();
	}
	PG_FINALLY();
	{
		is_sending = false;
		MemoryContextSwitchTo(memory);
		release_reservations();
	}
	PG_END_TRY();
	error_context_stack = context.previous;
}

bool is_sending_pending_rows()
{
	return is_sending;
}

} /* namespace vecext::foreign */
