/*
 * max_sim_scan.cpp: see max_sim_scan.h.
 */
#include <new>

#include "inverted/search/max_sim_scan.h"

extern "C" {
#include "access/relscan.h"
#include "access/tableam.h"
}

namespace vecext::inverted {

MaxSimScan *MaxSimScan::open(IndexScanDesc scan, pages::HeapValues *values, uint32 expected_rows)
{
	const MaxSimOptions options = {expected_rows > 0 ? expected_rows : kUsualMaxSimRows, false, false, false};
	return new (palloc(sizeof(MaxSimScan))) MaxSimScan(scan, values, options);
}

MaxSimScan::MaxSimScan(IndexScanDesc scan, pages::HeapValues *values, const MaxSimOptions &options)
	: values_(values), search_(scan->indexRelation, scan->xs_snapshot,
							   {scan->orderByData->sk_argument, (scan->orderByData->sk_flags & SK_ISNULL) != 0},
							   options, *this, counters_)
{
}

bool MaxSimScan::next(ItemPointerData *tid)
{
	for (MaxSimRow row = {}; search_.next(&row);)
		if (!(row < last_)) {
			last_ = row;
			*tid = row.tid;
			return true;
		}
	return false;
}

bool MaxSimScan::passes(postings::Row row, bool *all_dead)
{
	ItemPointerData tid = tid_of(row);
	return table_index_fetch_tuple_check(values_->rows.table(), &tid, values_->rows.snapshot(), all_dead);
}

NullableDatum MaxSimScan::fetch(postings::Row row, ItemPointerData *tid)
{
	*tid = tid_of(row);
	NullableDatum value = {};
	value.isnull = !pages::fetch_heap_value(values_, *tid, &value.value);
	return value;
}

} /* namespace vecext::inverted */
