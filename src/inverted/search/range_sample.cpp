/*
 * range_sample.cpp: see range_sample.h.
 */
#include "inverted/search/range_sample.h"

extern "C" {
#include "access/table.h"
#include "common/pg_prng.h"
#include "utils/snapmgr.h"
}

#include "inverted/pages/segment_reader.h"
#include "pages/heap_values.h"
#include "vecext/postings/statistics.h"

namespace vecext::inverted {

namespace {

constexpr uint32 kRangeRows = 64, kLeastRangeRows = 8, kEnoughInRange = 16, kRowsPerStandIn = 16;
/* Rows may be dead or NULL. */
constexpr uint32 kRangeDraws = 4 * kRangeRows;

/* False if the row has no vector, or if a merge has taken its segment away. */
bool draw_indexed_row(SegmentReader &reader, const MetaPage &meta, pg_prng_state *random, postings::RowEntry *row)
{
	uint64 documents = 0;
	for (const Segment &segment : meta.segments.all())
		documents += segment.documents;
	uint64 place = pg_prng_uint64_range(random, 0, documents - 1);
	for (const Segment &segment : meta.segments.all()) {
		if (const auto document = static_cast<uint32_t>(place); place < segment.documents)
			return postings::find_rows(reader, segment, {&document, 1}, row).is_ok() && row->has_elements();
		place -= segment.documents;
	}
	return false;
}

std::optional<double> measure_drawn_rows(Relation index, pages::HeapValues *values, FmgrInfo *function,
										 const Const *query, double distance, candidates::RowFilter *filter)
{
	const MetaPage meta = read_meta(index);
	SegmentReader reader(index, meta);
	pg_prng_state random;
	pg_prng_seed(&random, 0);
	const varlena *from = query != nullptr ? PG_DETOAST_DATUM(query->constvalue) : nullptr;
	uint32 measured = 0, within = 0;
	for (uint32 i = 0; i < kRangeDraws && measured < kRangeRows && within < kEnoughInRange; i++) {
		CHECK_FOR_INTERRUPTS();
		postings::RowEntry row = {};
		Datum value = 0;
		if (!draw_indexed_row(reader, meta, &random, &row) || !passes_filter(filter, tid_of(row.row())) ||
			!pages::fetch_heap_value(values, tid_of(row.row()), &value))
			continue;
		if (from == nullptr) {
			from = PG_DETOAST_DATUM_COPY(value);
			continue;
		}
		if (VARSIZE(from) != VARSIZE(DatumGetPointer(value)))
			break; /* other dimensions are an error only when the statement runs */
		within += DatumGetFloat8(FunctionCall2(function, value, PointerGetDatum(from))) <= distance ? 1 : 0;
		if (++measured % kRowsPerStandIn == 0 && query == nullptr)
			from = nullptr;
	}
	return measured < kLeastRangeRows ? std::nullopt : std::optional(static_cast<double>(within) / measured);
}

} /* namespace */

std::optional<double> sample_range(Oid index_id, Oid function, const Const *query, double distance,
								   candidates::RowFilter *filter)
{
	if (!ActiveSnapshotSet() || (query != nullptr && query->constisnull))
		return std::nullopt;
	Relation index = index_open(index_id, NoLock);
	Relation table = table_open(index->rd_index->indrelid, NoLock);
	pages::HeapValues *values = pages::open_heap_values(table, index, GetActiveSnapshot());
	FmgrInfo call;
	fmgr_info(function, &call);
	const std::optional<double> share = measure_drawn_rows(index, values, &call, query, distance, filter);
	pages::close_heap_values(values);
	table_close(table, NoLock);
	index_close(index, NoLock);
	return share;
}

} /* namespace vecext::inverted */
