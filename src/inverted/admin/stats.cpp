/*
 * stats.cpp: the functions that describe an inverted index. They read none of its segments.
 */
#include <cmath>

#include "inverted/access_method.h"

extern "C" {
#include "funcapi.h"
#include "utils/builtins.h"
}

#include "inverted/pages/pending.h"
#include "inverted/write/free_pages.h"
#include "pages/inspect.h"
#include "pages/residency.h"

namespace vecext::inverted {

namespace {

template <class Field> Datum sum_over_segments(const MetaPage &meta, Field Segment::*field)
{
	int64 sum = 0;
	for (const Segment &segment : meta.segments.all())
		sum += segment.*field;
	return Int64GetDatum(sum);
}

/* The mean over all rows that have a centroid. NaN without any. */
double centroid_cosine(const MetaPage &meta)
{
	double sum = 0, rows = 0;
	for (const Segment &segment : meta.segments.all())
		if (meta.kind() == ValueKind::kMultivector && segment.terms > 0) {
			sum += segment.centroid_cosine * static_cast<double>(segment.postings);
			rows += static_cast<double>(segment.postings);
		}
	return rows > 0 ? sum / rows : NAN;
}

const char *metric_of(const MetaPage &meta)
{
	if (is_text(meta.kind()))
		return "bm25";
	if (meta.similarity == postings::Similarity::kL2)
		return "l2";
	return meta.similarity == postings::Similarity::kCosine ? "cosine" : "inner_product";
}

Datum describe_index(Relation index, TupleDesc descriptor)
{
	constexpr int kOwnColumns = 16;
	const pages::Residency residency = pages::find_residency(index);
	const PageCounts counts = count_pages(index);
	const MetaPage meta = read_meta(index);
	Datum values[kOwnColumns + pages::kMemoryColumns] = {
		Int32GetDatum(meta.version),
		CStringGetTextDatum(metric_of(meta)),
		Int32GetDatum(meta.segments.count),
		sum_over_segments(meta, &Segment::documents),
		sum_over_segments(meta, &Segment::dead),
		Int64GetDatum(read_backlog(index).rows),
		sum_over_segments(meta, &Segment::terms),
		sum_over_segments(meta, &Segment::postings),
		sum_over_segments(meta, &Segment::columns),
		Int64GetDatum(counts.all * BLCKSZ),
		Int64GetDatum(counts.segments),
		Int64GetDatum(counts.pending),
		Int64GetDatum(counts.retired),
		Int64GetDatum(counts.free),
		Int64GetDatum(counts.unlisted()),
		Float8GetDatum(centroid_cosine(meta)),
	};
	bool nulls[lengthof(values)] = {};
	nulls[kOwnColumns - 1] = std::isnan(centroid_cosine(meta));
	pages::fill_memory_columns(index, residency, values + kOwnColumns, nulls + kOwnColumns);
	if (descriptor->natts != kOwnColumns && descriptor->natts != lengthof(values))
		elog(ERROR, "inverted_stats is declared with %d columns", descriptor->natts);
	return HeapTupleGetDatum(heap_form_tuple(BlessTupleDesc(descriptor), values, nulls));
}

void describe_segments(Relation index, ReturnSetInfo *result)
{
	const MetaPage meta = read_meta(index);
	for (const Segment &segment : meta.segments.all()) {
		Datum values[] = {Int64GetDatum(segment.number),   Int64GetDatum(segment.documents),
						  Int64GetDatum(segment.dead),     Int64GetDatum(segment.terms),
						  Int64GetDatum(segment.postings), Int64GetDatum(int64{segment.pages} * BLCKSZ)};
		bool nulls[lengthof(values)] = {};
		tuplestore_putvalues(result->setResult, result->setDesc, values, nulls);
	}
}

} /* namespace */

} /* namespace vecext::inverted */

VECEXT_FUNCTION(inverted_stats)
{
	using namespace vecext;
	TupleDesc descriptor;
	if (get_call_result_type(fcinfo, nullptr, &descriptor) != TYPEFUNC_COMPOSITE)
		elog(ERROR, "return type must be a row type");
	const auto inspected = pages::open_described(PG_GETARG_OID(0), inverted::kMethod);
	const Datum result = inverted::describe_index(inspected.index, descriptor);
	pages::close_inspected(inspected);
	PG_RETURN_DATUM(result);
}

VECEXT_FUNCTION(inverted_segments)
{
	using namespace vecext;
	InitMaterializedSRF(fcinfo, 0);
	const auto inspected = pages::open_described(PG_GETARG_OID(0), inverted::kMethod);
	inverted::describe_segments(inspected.index, reinterpret_cast<ReturnSetInfo *>(fcinfo->resultinfo));
	pages::close_inspected(inspected);
	PG_RETURN_NULL();
}

VECEXT_FUNCTION(inverted_pending_rows)
{
	using namespace vecext;
	const auto inspected = pages::open_described(PG_GETARG_OID(0), inverted::kMethod);
	const uint64 rows = inverted::read_backlog(inspected.index).rows;
	pages::close_inspected(inspected);
	PG_RETURN_INT64(rows);
}
