/*
 * insert.cpp: aminsert. A row is appended to the pending segment; when that has
 * grown past the index's pending_limit someone is asked to merge it. With
 * pending_limit = 0 the row enters the graph at once, or once codes can be made.
 */
#include "hnsw/access_method.h"

extern "C" {
#include "access/xact.h"
#include "storage/lmgr.h"
#include "utils/memutils.h"
}

#include "hnsw/copy/refresh.h"
#include "hnsw/write/graph_insert.h"
#include "hnsw/write/lost_nodes.h"
#include "hnsw/write/merge.h"
#include "hnsw/write/pace.h"
#include "pages/merge_job.h"
#include "hnsw/pages/options.h"
#include "hnsw/pages/pending.h"
#include "hnsw/pages/pending_append.h"
#include "pg/injection.h"

namespace vecext::hnsw {

namespace {

/* A row enters the graph itself: classical insertion. While VACUUM has the graph the row
 * waits among the pending ones, not its transaction. So it does while a packed copy is built. */
void insert_into_graph(Relation index, const MetaPage &meta, const RowId &row, const IndexedValue &value)
{
	if (find_entry(index).state() == CopyState::kBuilding) {
		append_pending(index, cached_handle(index, meta), row, value);
		pages::ask_for_merge(index);
		return;
	}
	if (!pages::lock_writer_unless_vacuum(index)) {
		append_pending(index, cached_handle(index, meta), row, value);
		return;
	}
	/* Such rows, and those from a time when the limit was not 0. Where they are many, this one
	 * joins them: each insertion takes a part. */
	merge_pending_locked(index, kRowsPerInserter);
	if (count_pending(index) > 0) {
		UnlockPage(index, kGraphLock, ExclusiveLock);
		append_pending(index, cached_handle(index, meta), row, value);
		pages::ask_for_merge(index);
		return;
	}
	const IndexHandle *handle = copy_handle(cached_handle(index, read_meta(index)), CurrentMemoryContext);
	auto *writer = static_cast<EdgeWriter *>(palloc0(sizeof(EdgeWriter)));
	writer->init(index, handle, CurrentMemoryContext);
	writer->search().count_deleted();
	const InsertedRow inserted = insert_row(*writer, row, value, {InvalidBlockNumber, 0}, kNoSource);
	const uint64 new_nodes = inserted.how == Inserted::kAsNode ? 1 : 0;
	count_new_nodes(index, new_nodes);
	LostNodes lost(*writer, new_nodes, inserted.node);
	while (lost.examine_next()) {
	}
	refresh_copy(writer->graph());
	UnlockPage(index, kGraphLock, ExclusiveLock);
}

/* Whether a merge would not begin yet. That there are enough rows left to learn from is
 * looked at now and then. */
bool is_early(const MetaPage &meta, uint64 pending)
{
	const uint64 step = Max(rows_to_learn_from(meta) / 4, 1U);
	return waits_for_codes(meta, pending) || (waits_for_codes(meta, 0) && pending % step != 0);
}

/* Called with the number of pending rows after each append. */
void merge_when_due(Relation index, const MetaPage &meta, uint64 pending, uint64 limit)
{
	if (pending < limit || is_early(meta, pending))
		return;
	if (limit == 0 || pages::is_ours_alone(index)) {
		merge_pending(index, PG_UINT64_MAX);
		return;
	}
	keep_pace(index, meta, pending);
	constexpr uint32 kRowsPerSignOfLoad = 128, kMillisecondsOfPause = 2000;
	if ((pending - limit) % kRowsPerSignOfLoad == 0 && gathers_rows(index, meta, pending))
		return pages::ask_for_merge(index, TEST_SETTING("pause_of_load", kMillisecondsOfPause));
	/* Ask at the limit, and again now and then should nobody have come. */
	const uint64 step = Max(limit / 4, UINT64CONST(1));
	if ((pending - limit) % step == 0 || waits_for_codes(meta, 1))
		pages::ask_for_merge(index);
}

} /* namespace */

bool hnsw_insert(Relation index, Datum *values, bool *isnull, ItemPointer heap_tid, Relation, IndexUniqueCheck, bool,
				 IndexInfo *)
{
	if (isnull[0]) {
		note_unindexed(index, kUnindexedNull);
		return false;
	}
	MemoryContext context = AllocSetContextCreate(CurrentMemoryContext, "hnsw insert", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(context);
	const MetaPage meta = read_meta(index);
	const IndexedValue given = value_from_datum(meta.format, values[0]);
	const uint32 unindexed = unindexed_kind(meta.format, given);
	if (unindexed == 0) {
		const IndexedValue value = value_in_index(meta.format, given);
		const RowId row = row_of(*heap_tid);
		const int limit = pending_limit(index, meta);
		if (limit == 0 && !waits_for_codes(meta, 0))
			insert_into_graph(index, meta, row, value);
		else
			merge_when_due(index, meta, append_pending(index, cached_handle(index, meta), row, value), limit);
	} else {
		note_unindexed(index, unindexed);
	}
	MemoryContextSwitchTo(caller);
	MemoryContextDelete(context);
	return false;
}

} /* namespace vecext::hnsw */
