/*
 * recall.cpp: hnsw_recall(index, sample, k, ef_search): which share of the true
 * nearest neighbours a scan of the index finds.
 */
#include <cmath>

#include "pages/recall.h"

#include "hnsw/access_method.h"
#include "hnsw/pages/index_handle.h"
#include "hnsw/pages/indexed_value.h"
#include "hnsw/pages/options.h"
#include "hnsw/scan.h"

namespace vecext::hnsw {

using pages::set_for_call;

namespace {

/* Vector Search looks at as many candidates as LIMIT asks for rows. A scan of an index does
 * not, and would return fewer than k. */
void widen_to(int k)
{
	if (hnsw_ef_search < k)
		set_for_call("hnsw.ef_search", psprintf("%d", Min(k, kMaxEfSearch)));
	if (k > kMaxEfSearch && hnsw_iterative_scan == static_cast<int>(IterativeScan::kOff))
		set_for_call("hnsw.iterative_scan", "strict_order");
}

bool is_in_graph(const void *handle, Datum value)
{
	const auto &format = static_cast<const IndexHandle *>(handle)->format;
	return unindexed_kind(format, value_from_datum(format, value)) == 0;
}

} /* namespace */

} /* namespace vecext::hnsw */

VECEXT_FUNCTION(hnsw_recall)
{
	using namespace vecext::hnsw;
	if (PG_ARGISNULL(0) || PG_ARGISNULL(1) || PG_ARGISNULL(2))
		PG_RETURN_NULL();
	const int sample = PG_GETARG_INT32(1), k = PG_GETARG_INT32(2);
	vecext::pages::check_recall_arguments(sample, k);
	const auto inspected = vecext::pages::open_inspected(PG_GETARG_OID(0), AccessShareLock, kMethod);
	if (!PG_ARGISNULL(3))
		set_for_call("hnsw.ef_search", psprintf("%d", PG_GETARG_INT32(3)));
	widen_to(k);
	const IndexHandle *handle =
		copy_handle(cached_handle(inspected.index, read_meta(inspected.index)), CurrentMemoryContext);
	const double recall = measure_recall(inspected, sample, k, {is_in_graph, handle, expect_rows});
	close_inspected(inspected);
	if (std::isnan(recall))
		PG_RETURN_NULL();
	PG_RETURN_FLOAT8(recall);
}
