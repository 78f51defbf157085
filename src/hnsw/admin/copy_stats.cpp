/*
 * copy_stats.cpp: hnsw_copy_stats(index), which shows the state of an index's packed copy.
 */
#include "hnsw/access_method.h"

extern "C" {
#include "funcapi.h"
#include "utils/builtins.h"
}

#include "hnsw/copy/build.h"
#include "hnsw/copy/search_counts.h"
#include "hnsw/copy/shared_copy.h"
#include "hnsw/pages/options.h"
#include "pages/inspect.h"

namespace vecext::hnsw {

namespace {

/* Null if there is a copy. */
const char *reason_of_absence(Relation index, const EntryRef &ref)
{
	if (!can_have_copy(index, read_meta(index).format))
		return "not for this index";
	if (ref.state() >= CopyState::kRequested)
		return nullptr;
	if (!may_have_copy(index))
		return "off";
	return refusal_text(ref.entry != nullptr ? ref.entry->refusal.load() : Refusal::kNone);
}

HeapTuple copy_stats(Relation index, TupleDesc columns)
{
	const EntryRef ref = find_entry(index);
	const char *reason = reason_of_absence(index, ref);
	const SharedCopy *copy = find_copy(index);
	const uint64 bytes = copy != nullptr ? copy->header->filled_bytes.load() : 0;
	const uint64 huge_bytes = copy != nullptr ? copy->header->huge_bytes.load() : 0;
	const char *present = ref.state() == CopyState::kReady ? "ready" : "building";
	Datum values[] = {
		CStringGetTextDatum(reason != nullptr ? "absent" : present),
		CStringGetTextDatum(reason != nullptr ? reason : ""),
		UInt64GetDatum(bytes),
		UInt64GetDatum(huge_bytes),
		UInt64GetDatum(ref.entry != nullptr ? copy_searches_of(*ref.entry) : 0),
		UInt64GetDatum(ref.entry != nullptr ? ref.entry->page_searches.load() : 0),
	};
	bool nulls[lengthof(values)] = {false, reason == nullptr};
	return heap_form_tuple(columns, values, nulls);
}

} /* namespace */

} /* namespace vecext::hnsw */

VECEXT_FUNCTION(hnsw_copy_stats)
{
	using namespace vecext::hnsw;
	TupleDesc columns;
	if (get_call_result_type(fcinfo, nullptr, &columns) != TYPEFUNC_COMPOSITE)
		elog(ERROR, "return type must be a row type");
	const auto inspected = vecext::pages::open_described(PG_GETARG_OID(0), kMethod);
	HeapTuple row = copy_stats(inspected.index, BlessTupleDesc(columns));
	close_inspected(inspected);
	PG_RETURN_DATUM(HeapTupleGetDatum(row));
}
