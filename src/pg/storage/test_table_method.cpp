/*
 * test_table_method.cpp: a table access method for tests. See pg/injection.h.
 */
#include "pg/injection.h"

#ifdef VECEXT_INJECTION

#include "pg/compat.h"

extern "C" {
#include "access/heapam.h"
#include "access/tableam.h"
}

namespace {

/* heap_getnext(), by which heap reads for an index, wants the relation to be of heap. */
double build_range_scan(Relation table, Relation index, IndexInfo *info, bool allow_sync, bool any_visible,
						bool progress, BlockNumber start, BlockNumber blocks, IndexBuildCallback callback, void *state,
						TableScanDesc scan)
{
	const TableAmRoutine *other = table->rd_tableam;
	table->rd_tableam = GetHeapamTableAmRoutine();
	const double rows = table->rd_tableam->index_build_range_scan(table, index, info, allow_sync, any_visible, progress,
																  start, blocks, callback, state, scan);
	table->rd_tableam = other;
	return rows;
}

} /* namespace */

/* A table access method that is heap, but not known as it, and has no scans of ranges,
 * which a method need not have. */
VECEXT_FUNCTION(vecext_test_table_method)
{
	static TableAmRoutine routine = *GetHeapamTableAmRoutine();
	routine.scan_set_tidrange = nullptr;
	routine.scan_getnextslot_tidrange = nullptr;
	routine.index_build_range_scan = build_range_scan;
	PG_RETURN_POINTER(&routine);
}

#endif
