/*
 * index_scan.cpp: see index_scan.h.
 */
#include <algorithm>

#include "candidates/index_scan.h"

extern "C" {
#include "access/relscan.h"
#include "access/tableam.h"
#include "pgstat.h"
}

#include "pg/row_set.h"
#include "pg/snapshot_age.h"

namespace vecext::candidates {

static_assert(Table::kMostValuesAhead <= pages::kMostRowsAhead);

NullableDatum OrderedScan::begin(IndexScanDesc scan)
{
	pgstat_count_index_scan(scan->indexRelation);
	pg::count_index_search(scan);
	scan_ = scan;
	relation = scan->heapRelation;
	snapshot = scan->xs_snapshot;
	return {scan->orderByData->sk_argument, (scan->orderByData->sk_flags & SK_ISNULL) != 0};
}

void OrderedScan::read_from(CandidateSource *source, LateRows late_rows)
{
	source_context_ = CurrentMemoryContext;
	has_current_ = false;
	returned_ = 0;
	rescorer_.begin(source, late_rows);
	rescorer_.resume({.k = k});
}

bool OrderedScan::next()
{
	if (has_current_)
		pg::check_snapshot_age(relation, ItemPointerGetBlockNumber(&current_.tid), snapshot);
	MemoryContext caller = MemoryContextSwitchTo(source_context_);
	if (has_current_ && scan_->kill_prior_tuple)
		rescorer_.source()->report(current_, Verdict::kDead);
	do
		has_current_ = rescorer_.next(k > returned_ ? k - returned_ : 0, &current_);
	while (!has_current_ && rescorer_.resume({.k = k, .found = returned_}));
	MemoryContextSwitchTo(caller);
	returned_ += has_current_;
	scan_->xs_heaptid = current_.tid;
	scan_->xs_recheck = scan_->numberOfKeys > 0;
	scan_->xs_recheckorderby = false;
	return has_current_;
}

void OrderedScan::end()
{
	if (values_ != nullptr)
		pages::close_heap_values(values_);
}

pages::HeapValues *OrderedScan::values()
{
	if (values_ == nullptr) {
		MemoryContext caller = MemoryContextSwitchTo(GetMemoryChunkContext(scan_));
		values_ = pages::open_heap_values(relation, scan_->indexRelation, snapshot);
		value_context = pages::heap_value_context(values_);
		MemoryContextSwitchTo(caller);
	}
	return values_;
}

bool OrderedScan::may_pass(const ItemPointerData &tid) const
{
	return std::ranges::none_of(left_out,
								[&](const ItemPointerData &row) { return pg::row_at(row) == pg::row_at(tid); });
}

Verdict OrderedScan::test(const ItemPointerData &tid, bool /*recheck*/)
{
	ItemPointerData version = tid;
	bool all_dead = false;
	if (table_index_fetch_tuple_check(relation, &version, snapshot, &all_dead))
		return Verdict::kPasses;
	return all_dead ? Verdict::kDead : Verdict::kInvisible;
}

NullableDatum OrderedScan::value_of(const ItemPointerData &tid)
{
	NullableDatum value = {};
	value.isnull = !pages::fetch_heap_value(values(), tid, &value.value);
	return value;
}

void OrderedScan::prefetch_values(std::span<const ItemPointerData> tids)
{
	pages::read_rows_ahead(values(), tids);
}

} /* namespace vecext::candidates */
