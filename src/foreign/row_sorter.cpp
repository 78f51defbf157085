/*
 * row_sorter.cpp: see row_sorter.h.
 */
#include <utility>

#include "foreign/row_sorter.h"

extern "C" {
#include "catalog/pg_type.h"
#include "utils/typcache.h"
}

namespace vecext::foreign {

/* A row's bytes begin with its id. */
RowSorter::RowSorter(rows::Read kind, rows::Direction direction)
{
	TupleDesc pair = CreateTemplateTupleDesc(2);
	TupleDescInitEntry(pair, 1, "distance", FLOAT8OID, -1, 0);
	TupleDescInitEntry(pair, 2, "row", BYTEAOID, -1, 0);
	slot_ = MakeSingleTupleTableSlot(pair, &TTSOpsMinimalTuple);
	const bool by_distance = kind == rows::Read::kNearest;
	const TypeCacheEntry *type =
		lookup_type_cache(by_distance ? FLOAT8OID : BYTEAOID, TYPECACHE_LT_OPR | TYPECACHE_GT_OPR);
	AttrNumber key = by_distance ? 1 : 2;
	Oid order = (by_distance ? direction.descending : kind == rows::Read::kScanDown) ? type->gt_opr : type->lt_opr;
	Oid collation = InvalidOid;
	sort_ = tuplesort_begin_heap(pair, 1, &key, &order, &collation, &direction.nulls_first, work_mem, nullptr,
								 TUPLESORT_NONE);
}

void RowSorter::add(const RemoteRow &row)
{
	const Datum bytes = bytea_of(row.whole);
	slot_->tts_values[0] = Float8GetDatum(row.distance.value_or(0));
	slot_->tts_values[1] = bytes;
	slot_->tts_isnull[0] = !row.distance;
	slot_->tts_isnull[1] = false;
	tuplesort_puttupleslot(sort_, ExecStoreVirtualTuple(slot_));
	ExecClearTuple(slot_);
	pfree(DatumGetPointer(bytes));
}

bool RowSorter::next(int fields, RemoteRow *row)
{
	if (!std::exchange(is_sorted_, true))
		tuplesort_performsort(sort_);
	if (!tuplesort_gettupleslot(sort_, true, false, slot_, nullptr))
		return false;
	slot_getallattrs(slot_);
	rows::Reader in(bytes_of(slot_->tts_values[1]));
	return read_row(in, fields, row);
}

void RowSorter::end()
{
	ExecClearTuple(slot_);
	tuplesort_end(sort_);
}

} /* namespace vecext::foreign */
