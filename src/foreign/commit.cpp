/*
 * commit.cpp: see commit.h.
 */
#include <tuple>

#include "foreign/pending_writes.h"

#include "foreign/commit.h"

extern "C" {
#include "storage/predicate.h"
}

#include "foreign/aliases.h"
#include "foreign/client.h"
#include "foreign/own_tables.h"
#include "foreign/remote_read.h"
#include "foreign/row_locks.h"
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
	/* A point gets one write. The oldest version that the transaction has relied on guards it. */
	void add(const PointHistory &point)
	{
		const StoredVersion *locked = locked_version(point.last_target->remote, point.name);
		if (point.first == point.last && !locked)
			return sent_.push_back({point.first_target, point.first});
		const PendingRow first = pending_row_at(point.first);
		PointState state = final_state_of(point);
		const WriteForm &began = first.target->form;
		StoredVersion read = {point.name, first.version, first.stamp};
		if (locked && (!began.is_guarded() || locked->version < read.version))
			read = *locked;
		if (locked || began.is_guarded()) {
			const bool replaces = state.kind == rows::Write::kInsert;
			state.kind = replaces ? rows::Write::kUpdate : state.kind;
			return append(*point.last_target, state, read, replaces);
		}
		if (state.kind == rows::Write::kDelete)
			return in_doubt_.push_back(&point);
		if (began.kind == rows::Write::kInsertNew)
			state.kind = began.kind;
		append(*point.last_target, state, read);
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
		StoredVersions stored(target.remote, target.form.key_column, sorted_once(ids));
		for (StoredVersion found{}; stored.next(&found);)
			for (const PointHistory *point : std::ranges::equal_range(points, found.point.id, {}, id_of)) {
				if (point->name != found.point)
					continue;
				if (point->first_target->form.kind == rows::Write::kInsertNew)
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

bool has_sent; /* in this COMMIT */

/* Calls send(target, message, is_only). Without `merged`, it takes the whole log. */
template <class Send> void for_each_batch(std::optional<std::span<const SentRow>> merged, const Send &send)
{
	const Message batch;
	const WriteTarget *target = nullptr;
	int rows = 0;
	bool is_only = true;
	int64 place = 0;
	for (size_t i = 0; merged ? i < merged->size() : place < end_of_pending_rows(); i++) {
		const PendingRow row = pending_row_at(merged ? (*merged)[i].place : place);
		if (target != row.target || rows == kBatchRows || batch.bytes().size() + row.bytes.size() > kBatchBytes) {
			if (target)
				send(*target, batch.bytes(), is_only = false);
			target = row.target;
			rows = 0;
			resetStringInfo(batch.text);
			batch.append(target->head);
		}
		batch.append(row.bytes);
		pfree(const_cast<char *>(row.bytes.data()));
		rows++;
		place = row.next;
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
	const bool had_sent = has_sent;
	has_sent = !is_dry_run;
	const char *path = psprintf("%s%s%s", rows_path(target.remote), target.form.replaces ? "&replace=true" : "",
								is_dry_run                   ? "&dry_run=true"
								: pass == SendPass::kChecked ? "&checked=true"
															 : "");
	const Reply reply =
		try_request(target.remote.endpoint, {.method = "PUT", .path = path, .body = batch, .changes = !is_dry_run});
	if (reply.sqlstate != 0) {
		has_sent = had_sent || reply.is_in_doubt;
		raise_failure({has_sent ? ERRCODE_T_R_STATEMENT_COMPLETION_UNKNOWN : reply.sqlstate, reply.body, false});
	}
	MemoryContextSwitchTo(before);
	MemoryContextDelete(memory);
}

/* A merged row goes with the key of its last writer, which must not lend its access to the others. */
void check_other_keys()
{
	const auto key_of = [](const WriteTarget *target) {
		return std::string_view(target->remote.endpoint.key_header ? target->remote.endpoint.key_header : "");
	};
	const auto targets = all_write_targets();
	const auto has_other_key = [&](const WriteTarget *target) {
		return key_of(target) != key_of(targets[target->collection_number]);
	};
	if (std::ranges::none_of(targets, has_other_key))
		return;
	const WriteTarget *checked = nullptr;
	for (int64 place = 0; place < end_of_pending_rows();) {
		const PendingRow row = pending_row_at(place);
		if (std::exchange(checked, row.target) != row.target)
			send_batch(*row.target, row.target->head, SendPass::kDryRun);
		pfree(const_cast<char *>(row.bytes.data()));
		place = row.next;
	}
}

void tell_what_is_written(void *)
{
	errcontext("sending rows at COMMIT: %s", has_sent ? "some points may be written" : "no point was written");
}

} /* namespace */

/* The server checks a whole batch before it writes. Several batches get a dry run, so that a bad row or a conflict in
 * the last one does not leave the others written. */
void send_pending_rows()
{
	has_sent = false;
	ErrorContextCallback context = {error_context_stack, tell_what_is_written, nullptr};
	error_context_stack = &context;
	for (const WriteTarget *target : all_write_targets())
		refuse_own_locks(target->remote);
	std::optional<std::span<const SentRow>> merged;
	if (const std::span<const PointHistory> points = point_histories(has_row_locks() || may_insert_changed_points());
		!points.empty()) {
		check_other_keys();
		merged = WriteMerger().merge(points);
	}
	/* PostgreSQL would check after the rows are sent, and its 40001 would invite a second try. */
	PreCommit_CheckForSerializationFailure();
	for_each_batch(merged, [](const WriteTarget &target, std::string_view batch, bool is_only) {
		if (!is_only)
			hold_to_collection(target.remote);
		send_batch(target, batch, is_only ? SendPass::kOnly : SendPass::kDryRun);
	});
	if (!has_sent)
		for_each_batch(merged, [](const WriteTarget &target, std::string_view batch, bool) {
			send_batch(target, batch, SendPass::kChecked);
		});
	error_context_stack = context.previous;
}

} /* namespace vecext::foreign */
