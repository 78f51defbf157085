/*
 * commit_rows.h: the rows that a COMMIT writes, in their order.
 *
 * If no read has followed a write, they are those of the log. Otherwise the writes of each point are first merged, since
 * a second change would no longer find the version that the first has read. All lives in the current memory context.
 */
#pragma once

#include <tuple>

#include "foreign/pending_writes.h"

namespace vecext::foreign {

struct MergedRow {
	const WriteTarget *target;
	int64 place; /* in the log */

	/* The rows of a target share batches. Guarded ones come first, so that a conflict leaves less written. */
	auto rank() const
	{
		return std::tuple(target->collection_number, !target->form.is_guarded(), target->number, place);
	}
};

/* Empty if the rows can go as they were written. */
std::span<const PointHistory> points_to_merge();

class CommitRows {
public:
	/* The whole log. */
	static CommitRows as_written();

	/* One row for each point. It appends them to the log, and raises 40001 if a point's reads disagree. */
	static CommitRows merged(std::span<const PointHistory> points);

	/* `collections` has values of WriteTarget::collection_number. */
	CommitRows only(const Bitmapset *collections) const { return {merged_, bms_intersect(collections_, collections)}; }
	CommitRows without(const Bitmapset *collections) const
	{
		return {merged_, bms_difference(collections_, collections)};
	}

	bool is_empty() const { return bms_is_empty(collections_); }
	bool has(const WriteTarget &target) const
	{
		return bms_is_member(static_cast<int>(target.collection_number), collections_);
	}

	/* Each row lasts only during its call. */
	template <class Visit> void for_each(const Visit &visit) const
	{
		int64 place = 0;
		for (size_t i = 0; !is_empty() && (merged_ ? i < merged_->size() : place < end_of_pending_rows()); i++) {
			const PendingRow row = pending_row_at(merged_ ? (*merged_)[i].place : place);
			if (has(*row.target))
				visit(row);
			pfree(const_cast<char *>(row.bytes.data()));
			place = row.next;
		}
	}

private:
	using Merged = std::optional<std::span<const MergedRow>>;

	CommitRows(Merged merged, const Bitmapset *collections) : merged_(merged), collections_(collections) {}

	Merged merged_; /* unset for the whole log */
	const Bitmapset *collections_;
};

} /* namespace vecext::foreign */
