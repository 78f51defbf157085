/*
 * filtered_table.cpp: see filtered_table.h.
 */
#include <algorithm>

#include "search/run/filtered_table.h"

#include "pg/read_ahead.h"

namespace vecext::search {

using candidates::Verdict;

FilteredTable::FilteredTable(Relation heap, Relation index, EState *estate, candidates::SearchStats &stats)
	: reader(heap, estate->es_snapshot), probe(table_slot_create(heap, &estate->es_tupleTable)),
	  context(CreateExprContext(estate)), column(index->rd_index->indkey.values[0]), index_(index), stats_(stats)
{
	relation = heap;
	snapshot = estate->es_snapshot;
	value_context = context->ecxt_per_tuple_memory;
	if (column == 0)
		expression_ = ExecPrepareExpr(static_cast<Expr *>(linitial(RelationGetIndexExpressions(index))), estate);
}

void FilteredTable::close()
{
	reader.close();
	if (toast_ != nullptr)
		pg::close_toast_values(toast_);
	if (ring_values_ != nullptr)
		pages::close_heap_values(ring_values_);
}

void FilteredTable::unpin()
{
	ExecClearTuple(probe);
	reader.unpin();
}

void FilteredTable::set_filter(ExprState *filter, ExprState *recheck)
{
	filter_ = filter;
	recheck_ = recheck;
}

void FilteredTable::steer(pg::FilterRows *steering)
{
	steering_ = steering;
	if (steering != nullptr)
		steering->rows.prepare_lookups();
}

bool FilteredTable::load(const ItemPointerData &tid, bool *all_dead)
{
	if (!reader.fetch(tid, probe, all_dead)) {
		loaded_ = {};
		return false;
	}
	loaded_ = tid;
	loaded_version_ = probe->tts_tid;
	return true;
}

Verdict FilteredTable::test(const ItemPointerData &tid, bool recheck)
{
	if (bool all_dead = false; !load(tid, &all_dead))
		return all_dead ? Verdict::kDead : Verdict::kInvisible;
	return passes(recheck ? recheck_ : filter_, probe) ? Verdict::kPasses : Verdict::kRejected;
}

NullableDatum FilteredTable::value_of(const ItemPointerData &tid)
{
	const bool is_loaded = !TTS_EMPTY(probe) && pg::row_at(tid) == pg::row_at(loaded_) &&
						   pg::row_at(probe->tts_tid) == pg::row_at(loaded_version_);
	ResetExprContext(context);
	NullableDatum value = {0, true};
	if (!is_loaded && is_large) {
		value.isnull = !pages::fetch_heap_value(ring_values(), tid, &value.value);
		return value;
	}
	if (!is_loaded && !load(tid, nullptr))
		return value;
	MemoryContext caller = MemoryContextSwitchTo(value_context);
	value = stored_value(probe);
	if (!value.isnull)
		value.value = detoasted(value.value);
	MemoryContextSwitchTo(caller);
	return value;
}

bool FilteredTable::draw_row(BlockNumber blocks)
{
	if (!reader.is_heap() || blocks < 2) /* an empty table counts as one page */
		return false;
	const BlockNumber block = pg_prng_uint32(&random) % blocks;
	Page page = reader.lock(block);
	const OffsetNumber offsets = PageGetMaxOffsetNumber(page);
	reader.unlock();
	return offsets > 0 && reader.fetch(pg::tid_at(pg::row_at(block, 1 + pg_prng_uint32(&random) % offsets)), probe);
}

NullableDatum FilteredTable::stored_value(TupleTableSlot *slot)
{
	NullableDatum value = {};
	context->ecxt_scantuple = slot;
	value.value =
		column != 0 ? slot_getattr(slot, column, &value.isnull) : ExecEvalExpr(expression_, context, &value.isnull);
	return value;
}

Datum FilteredTable::detoasted(Datum value)
{
	if (!VARATT_IS_EXTENDED(DatumGetPointer(value)))
		return value;
	if (toast_ == nullptr) {
		MemoryContext caller = MemoryContextSwitchTo(context->ecxt_per_query_memory);
		toast_ = pg::open_toast_values();
		MemoryContextSwitchTo(caller);
	}
	return pg::detoasted(toast_, value);
}

void FilteredTable::prefetch_rows(std::span<const ItemPointerData> tids)
{
	constexpr size_t kTogether = pg::HeapReader::kPrefetchRows;
	constexpr Size kFilterBytes = 128; /* most conditions read the first columns */
	static pg::RecentReads reads;
	for (size_t first = 0; first + 1 < tids.size(); first += kTogether) {
		pg::Row rows[kTogether];
		const size_t count = std::min(kTogether, tids.size() - first);
		for (size_t i = 0; i < count; i++)
			rows[i] = pg::row_at(tids[first + i]);
		if (reads.any())
			reader.read_ahead({rows, count});
		reader.prefetch({rows, count}, kFilterBytes);
	}
}

void FilteredTable::prefetch_values(std::span<const ItemPointerData> tids)
{
	pages::read_rows_ahead(ring_values(), tids);
}

pages::HeapValues *FilteredTable::ring_values()
{
	if (ring_values_ == nullptr) {
		MemoryContext caller = MemoryContextSwitchTo(context->ecxt_per_query_memory);
		ring_values_ = pages::open_heap_values(relation, index_, snapshot);
		MemoryContextSwitchTo(caller);
	}
	return ring_values_;
}

} /* namespace vecext::search */
