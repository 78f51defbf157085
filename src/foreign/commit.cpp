/*
 * commit.cpp: see commit.h.
 */
#include <tuple>

#include "foreign/pending_writes.h"

#include "foreign/commit.h"

extern "C" {
#include "access/xact.h"
#include "commands/tablecmds.h"
#include "storage/proc.h"
#include "utils/guc.h"
}

#include "foreign/aliases.h"
#include "foreign/client.h"
#include "foreign/description.h"
#include "foreign/first_reads.h"
#include "foreign/own_tables.h"
#include "foreign/remote_read.h"
#include "foreign/reservations.h"
#include "foreign/row_locks.h"
#include "foreign/serial_commits.h"
#include "foreign/serial_reads.h"
#include "foreign/shard_keys.h"
#include "foreign/shard_snapshots.h"
#include "foreign/snapshot_reads.h"
#include "foreign/view_writer.h"
#include "pg/arena.h"

namespace vecext::foreign {

namespace {

/* ---- merging ---- */

struct SentRow {
	const WriteTarget *target;
	int64 place;

	/* The rows of a target share batches. Guarded ones come first, so that a conflict leaves less written. */
	auto rank() const
	{
		return std::tuple(target->collection_number, !target->form.is_guarded(), target->number, place);
	}
};

/* It appends the merged rows to the log. */
class WriteMerger {
public:
	WriteMerger() : memory_(AllocSetContextCreate(CurrentMemoryContext, "vecext_fdw row", ALLOCSET_DEFAULT_SIZES))
	{
		sent_.init(pg::context_arena(CurrentMemoryContext), 0);
		in_doubt_.init(pg::context_arena(CurrentMemoryContext), 0);
	}

	std::span<const SentRow> merge(std::span<const PointHistory> points)
	{
		for (const PointHistory &point : points) {
			MemoryContext before = MemoryContextSwitchTo(memory_);
			add(point);
			MemoryContextSwitchTo(before);
			MemoryContextReset(memory_);
		}
		const auto by_target = [](const PointHistory *point) {
			return std::pair(point->last_target->number, point->name.id);
		};
		std::ranges::sort(in_doubt_, {}, by_target);
		for (auto first = in_doubt_.begin(), last = first; first != in_doubt_.end(); first = last) {
			last = std::find_if(first, in_doubt_.end(),
								[&](const PointHistory *point) { return point->last_target != (*first)->last_target; });
			look_up({first, last});
		}
		std::ranges::sort(sent_, {}, &SentRow::rank);
		return sent_;
	}

private:
	/* A point gets one write. The version that the transaction has relied on guards it. */
	void add(const PointHistory &point)
	{
		const WriteTarget &target = *point.last_target;
		const StoredVersion *locked = locked_version(target.remote, point.name);
		const FirstRead seen = first_read_of(target.remote, point.name);
		const StoredVersion *relied_on = seen.stored ? seen.stored : locked;
		if (point.first == point.last && !relied_on && !seen.was_absent)
			return sent_.push_back({point.first_target, point.first});
		const PendingRow first = pending_row_at(point.first);
		PointState state = final_state_of(point);
		const WriteForm &began = first.target->form;
		const StoredVersion written = {point.name, first.version, first.stamp}, read = relied_on ? *relied_on : written;
		if (relied_on || began.is_guarded()) {
			if (seen.was_absent || (began.is_guarded() && written != read))
				refuse_changed_point(target.remote, point.name.id);
			const bool replaces = state.kind == rows::Write::kInsert;
			state.kind = replaces ? rows::Write::kUpdate : state.kind;
			return append(target, state, read, replaces);
		}
		if (state.kind == rows::Write::kDelete)
			return in_doubt_.push_back(&point);
		if (began.kind == rows::Write::kInsertNew || (seen.was_absent && knows_new_reads(target.table, target.user)))
			state.kind = rows::Write::kInsertNew;
		append(target, state, read);
	}

	void append(const WriteTarget &model, const PointState &state, const StoredVersion &read, bool replaces = false)
	{
		const Message columns, row;
		row.field(view_of_id(read.point.id));
		row.field(state.key);
		row.number(read.version);
		row.number(read.stamp);
		for (const Assignment &assignment : state.assignments)
			if (state.kind != rows::Write::kDelete) {
				columns.field(assignment.column);
				columns.field(assignment.type);
				row.field(assignment.value);
			}
		const WriteTarget *target =
			write_target_like(model, {state.kind, columns.bytes(), model.form.key_column, replaces});
		sent_.push_back({target, end_of_pending_rows()});
		add_pending_row(target, row.bytes());
	}

	/* An insert may have replaced a stored point, which its deletion must then remove. But DO NOTHING has
	 * replaced none. The points have one last target, and ascending ids. */
	void look_up(std::span<const PointHistory *const> points)
	{
		const WriteTarget &target = *points.front()->last_target;
		const auto id_of = [](const PointHistory *point) { return point->name.id; };
		const std::span ids(static_cast<IdBytes *>(palloc(sizeof(IdBytes) * points.size())), points.size());
		std::ranges::transform(points, ids.begin(), id_of);
		StoredVersions stored(target.remote, target.form.key_column, {sorted_once(ids)});
		for (StoredVersion found{}; stored.next(&found);)
			for (const PointHistory *point : std::ranges::equal_range(points, found.point.id, {}, id_of)) {
				if (point->name != found.point)
					continue;
				if (point->first_target->form.kind == rows::Write::kInsertNew ||
					first_read_of(target.remote, point->name).was_absent)
					ereport(ERROR,
							(errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
							 errmsg("point %s was inserted by another transaction too", text_of_id(found.point.id)),
							 errhint("Try the transaction again.")));
				MemoryContext before = MemoryContextSwitchTo(memory_);
				append(target, {rows::Write::kDelete, pending_row_at(point->last).key, {}}, found);
				MemoryContextSwitchTo(before);
				MemoryContextReset(memory_);
			}
	}

	MemoryContext memory_; /* of one point */
	ArenaVector<SentRow> sent_;
	ArenaVector<const PointHistory *> in_doubt_;
};

/* A bulk load after a DELETE is sent as it was written, because merging takes memory for each row. */
bool may_insert_changed_points()
{
	constexpr int64 kMostBytes = 64 << 20;
	const auto targets = all_write_targets();
	const auto guarded = std::ranges::count_if(targets, &WriteForm::is_guarded, &WriteTarget::form);
	return guarded > 0 && guarded < std::ssize(targets) && end_of_pending_rows() <= kMostBytes;
}

/* ---- sending ---- */

/* Below the least service.max_request_size_mb. */
constexpr size_t kBatchBytes = 1'000'000;
constexpr int kBatchRows = 4096;

bool is_sending;
bool has_sent; /* in this COMMIT */

/* Unset stands for the whole log. */
using SentRows = std::optional<std::span<const SentRow>>;

template <class Visit> void for_each_sent_row(SentRows sent, const Visit &visit)
{
	int64 place = 0;
	for (size_t i = 0; sent ? i < sent->size() : place < end_of_pending_rows(); i++) {
		const PendingRow row = pending_row_at(sent ? (*sent)[i].place : place);
		visit(row);
		pfree(const_cast<char *>(row.bytes.data()));
		place = row.next;
	}
}

/* Calls send(target, message). */
template <class Send> void for_each_batch(SentRows sent, const Send &send)
{
	const Message batch;
	const WriteTarget *target = nullptr;
	int rows = 0;
	for_each_sent_row(sent, [&](const PendingRow &row) {
		if (target != row.target || rows == kBatchRows || batch.bytes().size() + row.bytes.size() > kBatchBytes) {
			if (target)
				send(*target, batch.bytes());
			target = row.target;
			rows = 0;
			resetStringInfo(batch.text);
			batch.append(target->head);
		}
		batch.append(row.bytes);
		rows++;
	});
	if (target)
		send(*target, batch.bytes());
}

/* `send` returns the reply of a request that takes effect, or nothing if it has sent none. */
template <class Send> bool send_for_good(const Send &send)
{
	const bool had_sent = std::exchange(has_sent, true);
	const std::optional<Reply> reply = send();
	if (reply && reply->sqlstate != 0) {
		has_sent = had_sent || reply->is_in_doubt;
		raise_failure({has_sent ? ERRCODE_T_R_STATEMENT_COMPLETION_UNKNOWN : reply->sqlstate, reply->body, false});
	}
	return reply.has_value();
}

enum class SendPass : uint8_t { kOnly, kDryRun, kChecked };

void send_batch(const WriteTarget &target, std::string_view batch, SendPass pass, const char *parameters = "")
{
	const bool is_dry_run = pass == SendPass::kDryRun;
	MemoryContext memory = AllocSetContextCreate(CurrentMemoryContext, "vecext_fdw batch", ALLOCSET_SMALL_SIZES);
	MemoryContext before = MemoryContextSwitchTo(memory);
	/* Once a part is written, the rest is sent even without its reservation. */
	if (const Reply lost = keep_reservations(); lost.sqlstate != 0 && !has_sent)
		raise_failure(lost);
	const char *path = psprintf("%s%s%s%s%s", rows_path(target.remote), commit_parameter(target.remote), parameters,
								target.form.replaces ? "&replace=true" : "",
								is_dry_run                   ? "&dry_run=true"
								: pass == SendPass::kChecked ? "&checked=true"
															 : "");
	const auto send = [&] {
		return try_request(target.remote.endpoint,
						   {.method = "PUT", .path = path, .body = batch, .changes = !is_dry_run});
	};
	if (!is_dry_run && hold_on(target.remote) != Hold::kTransaction)
		send_for_good(send);
	else if (const Reply reply = send(); reply.sqlstate != 0)
		raise_failure({reply.sqlstate, reply.body, false});
	MemoryContextSwitchTo(before);
	MemoryContextDelete(memory);
}

/* A merged row goes with the server and key of its last writer, which must not lend its access to the others. */
void check_other_keys()
{
	const auto key_of = [](const WriteTarget *target) {
		const Endpoint &endpoint = target->remote.endpoint;
		return std::pair(endpoint.server, std::string_view(endpoint.key_header ? endpoint.key_header : ""));
	};
	const auto targets = all_write_targets();
	const auto has_other_key = [&](const WriteTarget *target) {
		return key_of(target) != key_of(targets[target->collection_number]);
	};
	if (std::ranges::none_of(targets, has_other_key))
		return;
	const WriteTarget *checked = nullptr;
	for_each_sent_row(std::nullopt, [&](const PendingRow &row) {
		if (std::exchange(checked, row.target) != row.target)
			send_batch(*row.target, row.target->head, SendPass::kDryRun);
	});
}

/* A transaction at the server takes its rows at once. Other batches get a dry run, so that a bad row or a conflict in
 * the last one does not leave the others written. */
void send_in_two_passes(SentRows sent)
{
	for_each_batch(sent, [](const WriteTarget &target, std::string_view batch) {
		hold_to_collection(target.remote);
		send_batch(target, batch, hold_on(target.remote) == Hold::kTransaction ? SendPass::kOnly : SendPass::kDryRun);
	});
	for_each_batch(sent, [](const WriteTarget &target, std::string_view batch) {
		if (hold_on(target.remote) != Hold::kTransaction)
			send_batch(target, batch, SendPass::kChecked);
	});
}

/* ---- reserving and checking ---- */

bool has_target_with(bool (*test)(const RemoteTable &))
{
	return std::ranges::any_of(all_write_targets(), test, &WriteTarget::remote);
}

/* Plain inserts meet no conflict. A long series of them would only hold up other writers of its points. But under
 * SERIALIZABLE, readers must be able to wait for them. */
void want_written_points(SentRows sent, bool relies_on_reads)
{
	const auto inserts = [](const WriteTarget *target) { return target->form.kind == rows::Write::kInsert; };
	const bool is_load = !relies_on_reads && !IsolationIsSerializable() &&
						 end_of_pending_rows() > static_cast<int64>(kBatchBytes) &&
						 std::ranges::all_of(all_write_targets(), inserts);
	for_each_sent_row(sent, [&](const PendingRow &row) {
		if (is_load)
			return want_load(row.target->remote);
		want_point(row.target->remote, row.id, row.key);
		if (IsolationIsSerializable())
			want_turn(row.target->remote);
	});
}

/* The node's transaction then counts as their reader too, so it meets a rival that commits during this COMMIT. If it
 * did so for a view that this transaction has written, the two would conflict. */
void want_read_views(const List *views, bool writes_own_node)
{
	List *others = list_copy(views);
	for (const WriteTarget *target : all_write_targets())
		if (const Oid view = views != NIL ? view_named_as(target->remote) : InvalidOid; list_member_oid(views, view)) {
			want_as_read(target->remote);
			others = list_delete_oid(others, view);
		}
	for (int i = 0; writes_own_node && i < list_length(others); i++)
		if (const auto table = collection_of_view(list_nth_oid(others, i)); table && !has_written_own_tables(*table))
			want_as_read(*table);
}

struct SnapshotCheck {
	const WriteTarget *target;
	std::span<const IdBytes> ids;
	std::span<const StoredVersion> then;
};

std::span<const SnapshotCheck> snapshot_checks(SentRows sent)
{
	if (!has_target_with([](const RemoteTable &table) { return versions_in_snapshot(table, {}).has_value(); }))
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
	for_each_sent_row(sent, [&](const PendingRow &row) {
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
bool note_overwritten_points(SentRows sent)
{
	bool has_late_point = false;
	if (open_scans() > 0)
		for_each_sent_row(sent, [&](const PendingRow &row) {
			const PointName point = remembered_point(row.id, row.key);
			const int64 moment = first_read_of(row.target->remote, point).moment;
			has_late_point = note_overwritten(row.target->remote, point, moment) || has_late_point;
		});
	return has_late_point;
}

/* Targets of one collection are declared together, so that their points share one limit. */
void declare_serial_writes(SentRows sent)
{
	const std::span<const WriteTarget *const> targets = all_write_targets();
	auto *touched = static_cast<TouchedPoints *>(palloc0(sizeof(TouchedPoints) * targets.size()));
	for_each_sent_row(sent, [&](const PendingRow &row) { touched[row.target->collection_number].add(row.id); });
	for (const WriteTarget *target : targets)
		if (touched[target->number].count > 0)
			declare_touch(target->table, target->remote, Touch::kWrite, touched[target->number]);
}

SentRows merged_rows()
{
	const std::span<const PointHistory> points =
		point_histories(has_row_locks() || may_insert_changed_points() || has_target_with(has_first_reads));
	if (points.empty())
		return std::nullopt;
	check_other_keys();
	return WriteMerger().merge(points);
}

void reserve_check_and_send(std::span<const LockedPoint> locks, SentRows sent)
{
	for (const LockedPoint &lock : locks)
		want_point(*lock.table, lock.seen->id(), lock.key);
	const bool has_late_points = note_overwritten_points(sent);
	const std::span<const SnapshotCheck> snapshot = snapshot_checks(sent);
	const bool relies_on_reads = !locks.empty() || !snapshot.empty() || has_late_points || serial_scans() > 0;
	const List *views_read = IsolationIsSerializable() ? views_read_serially() : NIL;
	const bool writes_own_node = IsolationIsSerializable() && has_target_with(is_on_own_node);
	int batches = 0;
	for_each_batch(sent, [&](const WriteTarget &, std::string_view) { batches++; });
	if (batches > 1 || relies_on_reads || IsolationIsSerializable()) {
		want_turns_of_reads();
		want_read_views(views_read, writes_own_node);
		want_written_points(sent, relies_on_reads);
		take_reservations();
	}
	check_row_locks();
	for (const SnapshotCheck &check : snapshot)
		run_while_reserved([&] { check_snapshot(check); });
	check_overwritten_points();
	if (writes_own_node || views_read != NIL)
		refuse_overwritten_reads();
	declare_reads_of_views(views_read);
	declare_serial_reads();
	repeat_serial_reads();
	if (IsolationIsSerializable())
		declare_serial_writes(sent);
	/* PostgreSQL would take these steps after the rows are sent, and their errors would invite a second try. */
	PreCommit_on_commit_actions();
	check_serial_commit();
	if (batches > 1)
		send_in_two_passes(sent);
	else
		for_each_batch(sent, [](const WriteTarget &target, std::string_view batch) {
			send_batch(target, batch, SendPass::kOnly);
		});
	while (send_for_good(commit_next_transaction))
		continue;
}

/* ---- writing in this session ---- */

bool may_write_in_session()
{
	const auto is_own = [](const RemoteTable *table) { return is_on_own_node(*table); };
	return IsolationIsSerializable() &&
		   std::ranges::all_of(all_write_targets(), may_write_through_view, &WriteTarget::remote) &&
		   std::ranges::all_of(serially_read_tables(), is_own);
}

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

/* The first batch that adds rows tells the node how much room all of them need. */
void get_rows_accepted(SentRows sent)
{
	constexpr int64 kRowHead = 64;
	const auto adds_rows = [](const WriteTarget &target) { return target.form.kind != rows::Write::kDelete; };
	int64 bytes = 0;
	for_each_sent_row(
		sent, [&](const PendingRow &row) { bytes += adds_rows(*row.target) ? kRowHead + row.values.size() : 0; });
	for_each_batch(sent, [&](const WriteTarget &target, std::string_view batch) {
		want_turn(target.remote);
		send_batch(target, batch, SendPass::kDryRun,
				   adds_rows(target) ? psprintf("&bytes=" INT64_FORMAT, std::exchange(bytes, 0)) : "");
	});
}

/* Until the transaction ends. A waiting COMMIT holds turns, and statement_timeout does not cover it. */
void limit_lock_waits(const Endpoint &endpoint)
{
	if (const int64 most = std::min<int64>(int64{1000} * endpoint.timeout, INT_MAX);
		LockTimeout == 0 || LockTimeout > most)
		set_config_option("lock_timeout", psprintf(INT64_FORMAT, most), PGC_USERSET, PGC_S_SESSION, GUC_ACTION_LOCAL,
						  true, 0, false);
}

/* An error's context callback. It gives PostgreSQL's errors the codes that vecextd has for them. */
void translate_sqlstate(void *)
{
	static constexpr std::pair<int, int> kCodes[] = {
		{ERRCODE_T_R_DEADLOCK_DETECTED, ERRCODE_T_R_SERIALIZATION_FAILURE},
		{ERRCODE_READ_ONLY_SQL_TRANSACTION, ERRCODE_T_R_SERIALIZATION_FAILURE}, /* the snapshot has a past write lock */
		{ERRCODE_LOCK_NOT_AVAILABLE, ERRCODE_SYSTEM_ERROR},
		{ERRCODE_DISK_FULL, ERRCODE_CONFIGURATION_LIMIT_EXCEEDED},
	};
	for (const auto &[raised, reported] : kCodes)
		if (geterrcode() == raised)
			errcode(reported);
}

/* The snapshot guards the written points, as it does for any writer of a view. All requests come before the writes. */
void check_and_write_in_session(std::span<const LockedPoint> locks, SentRows sent)
{
	for (const WriteTarget *target : all_write_targets())
		limit_lock_waits(target->remote.endpoint);
	get_rows_accepted(sent);
	List *lockable = NIL;
	for (size_t i = 0; i < locks.size(); i++)
		if (const RemoteTable *table = locks[i].table;
			(i == 0 || table != locks[i - 1].table) && may_write_through_view(*table) && may_reserve(*table))
			lockable = lappend(lockable, const_cast<RemoteTable *>(table));
	ErrorContextCallback context = {error_context_stack, translate_sqlstate, nullptr};
	error_context_stack = &context;
	want_turns_of_reads();
	take_turns_in_session();
	check_row_locks();
	declare_serial_reads();
	repeat_serial_reads();
	LastViewWriter writer;
	for (const LockedPoint &lock : locks)
		if (list_member_ptr(lockable, lock.table))
			lock_in_view(writer.of(lock.table), *lock.seen);
	for_each_sent_row(sent, [&](const PendingRow &row) { write_to_view(writer.of(&row.target->remote), row); });
	writer.close();
	error_context_stack = context.previous;
}

/* The locks come first, because the index of written points must not see the merged rows. */
void commit_rows()
{
	const std::span<const LockedPoint> locks = unwritten_locks();
	const SentRows sent = merged_rows();
	(may_write_in_session() ? check_and_write_in_session : reserve_check_and_send)(locks, sent);
}

void tell_what_is_written(void *)
{
	errcontext("sending rows at COMMIT: %s", has_sent ? "some points may be written" : "no point was written");
}

} /* namespace */

void send_pending_rows()
{
	has_sent = false;
	ErrorContextCallback context = {error_context_stack, tell_what_is_written, nullptr};
	error_context_stack = &context;
	for (const WriteTarget *target : all_write_targets())
		refuse_own_locks(target->remote);
	refuse_serial_snapshot_reads();
	MemoryContext memory = CurrentMemoryContext;
	is_sending = true;
	PG_TRY();
	{
		commit_rows();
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
