/*
 * max_sim_scan.h: the plain index scan of multivectors. It knows no filter, and it leaves out a row
 * that is found after a farther one.
 */
#pragma once

#include "inverted/search/max_sim_search.h"
#include "pages/heap_values.h"

namespace vecext::inverted {

class MaxSimScan final : public MaxSimTable {
public:
	/* It lives in the current memory context. `expected_rows` is 0 if they are unknown. */
	static MaxSimScan *open(IndexScanDesc scan, pages::HeapValues *values, uint32 expected_rows);

	/* False at the end. */
	bool next(ItemPointerData *tid);

private:
	MaxSimScan(IndexScanDesc scan, pages::HeapValues *values, const MaxSimOptions &options);

	bool may_pass(postings::Row) override { return true; }
	bool passes(postings::Row row, bool *all_dead) override;
	NullableDatum fetch(postings::Row row, ItemPointerData *tid) override;

	pages::HeapValues *values_;
	MaxSimCounters counters_ = {};
	MaxSimSearch search_;
	MaxSimRow last_ = {0, -kInfinity, {}, {}};
};

} /* namespace vecext::inverted */
