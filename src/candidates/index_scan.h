/*
 * index_scan.h: PostgreSQL's plain index scan over a source of candidates. It knows no filter.
 *
 * It orders the rows itself. The executor could do that (xs_recheckorderby), but it would copy each row. It would also
 * compute the distances of rows that the filter excludes, which can fail.
 */
#pragma once

#include "candidates/rescorer.h"
#include "pages/heap_values.h"

namespace vecext::candidates {

class OrderedScan final : public Table {
public:
	/* After each rescan: returns the query. Then the caller opens a source over this table, and calls read_from(). */
	NullableDatum begin(IndexScanDesc scan);
	/* The source's memory context must be current. */
	void read_from(CandidateSource *source, LateRows late_rows);
	bool has_begun() const { return rescorer_.source() != nullptr; }

	/* These do the work of amgettuple, amrescan and amendscan. */
	bool next();
	void rescan() { rescorer_ = {}; }
	void end();

	bool may_pass(const ItemPointerData &tid) const override;
	Verdict test(const ItemPointerData &tid, bool recheck) override;
	NullableDatum value_of(const ItemPointerData &tid) override;
	void prefetch_values(std::span<const ItemPointerData> tids) override;

	uint32 k = 0;                              /* rows that will be read; 0 if that is unknown */
	std::span<const ItemPointerData> left_out; /* rows that a measurement of recall treats as absent */
	SearchStats stats = {};

private:
	pages::HeapValues *values();

	IndexScanDesc scan_ = nullptr;
	pages::HeapValues *values_ = nullptr; /* opened at first use */
	MemoryContext source_context_ = nullptr;
	Rescorer rescorer_;
	Candidate current_;
	bool has_current_ = false;
	uint64 returned_ = 0;
};

} /* namespace vecext::candidates */
