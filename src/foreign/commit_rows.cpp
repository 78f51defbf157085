/*
 * commit_rows.cpp: see commit_rows.h.
 */
#include "foreign/commit_rows.h"

#include "foreign/description.h"
#include "foreign/first_reads.h"
#include "foreign/remote_read.h"
#include "foreign/row_locks.h"
#include "pg/arena.h"

namespace vecext::foreign {

namespace {

/* It appends the merged rows to the log. */
class WriteMerger {
public:
	WriteMerger() : memory_(AllocSetContextCreate(CurrentMemoryContext, "vecext_fdw row", ALLOCSET_DEFAULT_SIZES))
	{
		merged_.init(pg::context_arena(CurrentMemoryContext), 0);
		in_doubt_.init(pg::context_arena(CurrentMemoryContext), 0);
	}

	std::span<const MergedRow> merge(std::span<const PointHistory> points)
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
		std::ranges::sort(merged_, {}, &MergedRow::rank);
		return merged_;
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
			return merged_.push_back({point.first_target, point.first});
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
		merged_.push_back({target, end_of_pending_rows()});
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
	ArenaVector<MergedRow> merged_;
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

const Bitmapset *all_written_collections()
{
	Bitmapset *collections = nullptr;
	for (const WriteTarget *target : all_write_targets())
		collections = bms_add_member(collections, static_cast<int>(target->collection_number));
	return collections;
}

} /* namespace */

std::span<const PointHistory> points_to_merge()
{
	return point_histories(has_row_locks() || may_insert_changed_points() ||
						   std::ranges::any_of(all_write_targets(), has_first_reads, &WriteTarget::remote));
}

CommitRows CommitRows::as_written()
{
	return {std::nullopt, all_written_collections()};
}

CommitRows CommitRows::merged(std::span<const PointHistory> points)
{
	return {WriteMerger().merge(points), all_written_collections()};
}

} /* namespace vecext::foreign */
