/*
 * insert.cpp: aminsert. It appends a row to the pending chain, and sees to it that somebody merges.
 */
#include "inverted/access_method.h"

extern "C" {
#include "storage/proc.h"
#include "utils/memutils.h"
}

#include "inverted/pages/index_entries.h"
#include "inverted/write/append.h"
#include "inverted/write/merge.h"
#include "pages/locks.h"
#include "pages/merge_job.h"

namespace vecext::inverted {

namespace {

/* Searches read every pending row. From so many times the limit on, insertions wait for merges. */
constexpr uint64 kBacklogCapFactor = 8;

/* A timeout would undo a long merge, and fail its statement. The rate leaves room for a slow machine. */
MergeRules rules_of_insertion()
{
	constexpr uint64 kMillisecondsPerPage = 16;
	const uint64 pages_in_time = Max(StatementTimeout / kMillisecondsPerPage, kMostStepPages);
	return {.report_level = DEBUG1, .most_pages = StatementTimeout > 0 ? pages_in_time : UINT64_MAX};
}

void merge_in_insertion(Relation index)
{
	if (pages::is_ours_alone(index)) {
		const MergeRules rules = {.report_level = DEBUG1};
		flush_pending(index, rules);
		compact_segments(index, CompactionGoal::kKeepPace, rules);
		return;
	}
	flush_step(index, rules_of_insertion());
	if (read_meta(index).segments.count >= kNeglectedSegments)
		compact_segments(index, CompactionGoal::kKeepPace, rules_of_insertion());
}

/* What interrupted one flush may interrupt the next. So only an insertion that fills another limit tries again. */
void merge_and_unlock(Relation index, const BacklogChange &change)
{
	const uint64 limit = Max(pending_limit(index, change.after), uint64{1});
	if (read_meta(index).writing[kFlush] == 0 || change.before.size() / limit != change.after.size() / limit)
		merge_in_insertion(index);
	UnlockPage(index, pages::kWriterLock, ExclusiveLock);
	if (const MetaPage meta = read_meta(index);
		choose_for_compaction(meta.segments, CompactionGoal::kKeepPace, meta.kind()).count > 0)
		pages::ask_for_merge(index);
}

/* Returns when a flush has ended, our own or another's, or when VACUUM has the index. Waiting for
 * the lock itself could run into lock_timeout, or cancel an autovacuum. */
void wait_for_flush(Relation index, const BacklogChange &change, uint64 cap)
{
	constexpr long kRetryMilliseconds = 5;
	const uint64 merged = read_meta(index).merged_rows;
	while (!ConditionalLockPage(index, pages::kWriterLock, ExclusiveLock)) {
		if (pages::vacuum_goes_on(index))
			return;
		pages::nap(kRetryMilliseconds);
		if (read_meta(index).merged_rows != merged || read_backlog(index).size() < cap)
			return;
	}
	merge_and_unlock(index, change);
}

void limit_backlog(Relation index, const BacklogChange &change)
{
	const uint64 before = change.before.size(), after = change.after.size(), limit = pending_limit(index, change.after);
	if (after < limit)
		return;
	/* Floats take eight times the room of codes, and the file would keep that. */
	const bool has_floats = change.after.is_dense && !change.after.has_centre;
	const uint64 cap = has_floats || pages::is_ours_alone(index) ? limit : limit * kBacklogCapFactor;
	/* Ask at the limit, and again now and then in case nobody has come. */
	const uint64 step = Max(limit / 2, uint64{1});
	if (after >= cap)
		wait_for_flush(index, change, Max(cap, uint64{1}));
	else if (before < limit || before / step != after / step)
		pages::ask_for_merge(index);
}

void add_code(Relation index, DenseContent &dense)
{
	MetaPage meta = read_meta(index);
	dense.code = code_of(dense, read_coders(index, meta).current);
	dense.centre = meta.centre.number;
}

} /* namespace */

bool inverted_insert(Relation index, Datum *values, bool *isnull, ItemPointer heap_tid, Relation, IndexUniqueCheck,
					 bool, IndexInfo *)
{
	MemoryContext context = AllocSetContextCreate(CurrentMemoryContext, "inverted insert", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(context);
	for (IndexedValue &value : EntryMaker(index).entries_of(row_of(*heap_tid), values[0], isnull[0])) {
		CHECK_FOR_INTERRUPTS();
		if (value.is_dense())
			add_code(index, value.dense);
		limit_backlog(index, append_row(index, storable_row(*heap_tid), value));
	}
	MemoryContextSwitchTo(caller);
	MemoryContextDelete(context);
	return false;
}

} /* namespace vecext::inverted */
