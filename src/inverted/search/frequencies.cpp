/*
 * frequencies.cpp: see frequencies.h.
 */
#include <algorithm>

#include "inverted/search/frequencies.h"

#include "inverted/pages/pending.h"
#include "inverted/pages/segment_reader.h"
#include "inverted/search/query_terms.h"
#include "inverted/search/retry.h"
#include "pages/heap_values.h"

extern "C" {
#include "access/tableam.h"
}

namespace vecext::inverted {

namespace {

struct Census {
	postings::VectorView query;
	QueryTerms terms;
	pages::HeapValues *table; /* null: invisible rows count too */
	bool of_texts;
	postings::TextTotals totals;
	uint64_t *frequencies;
};

void count_vector(Census &census, postings::VectorView vector)
{
	census.totals.documents += vector.count > 0;
	census.totals.tokens += census.of_texts ? postings::length_of(vector) : 0;
	census.terms.for_each_common(vector, [&](uint32, uint32 term) { census.frequencies[term]++; });
}

bool is_counted(const Census &census, postings::RowEntry entry)
{
	const pages::HeapValues *table = census.table;
	if (entry.is_removed() || table == nullptr)
		return !entry.is_removed();
	return pages::fetch_version(table->rows, tid_of(entry.row()));
}

template <class Visit> Status visit_row_entries(SegmentReader &reader, const Segment &segment, Visit visit)
{
	return visit_row_map(reader, segment, [&](const RowMapPage &page) {
		for (uint32 slot = 0; slot < page.count; slot++) {
			CHECK_FOR_INTERRUPTS();
			visit(postings::read_row(page.content, slot));
		}
	});
}

Status count_from_table(Census &census, SegmentReader &reader, const Segment &segment)
{
	return visit_row_entries(reader, segment, [&](postings::RowEntry entry) {
		Datum value = 0;
		if (!entry.is_removed() && pages::fetch_heap_value(census.table, tid_of(entry.row()), &value))
			count_vector(census, indexed_value(value, false).vector);
	});
}

/* The postings of texts are exact, so the table only has to say which rows are visible. */
Status count_texts(Census &census, SegmentReader &reader, const Segment &segment)
{
	bool *counted = nullptr;
	if (census.table != nullptr) {
		bool *next = counted = static_cast<bool *>(palloc(segment.documents));
		const Status status =
			visit_row_entries(reader, segment, [&](postings::RowEntry entry) { *next++ = is_counted(census, entry); });
		if (!status.is_ok())
			return status;
	}
	return postings::add_text_counts(reader, segment, {census.query.keys, census.query.count}, counted,
									 census.frequencies, &census.totals);
}

Status count_segment(Census &census, SegmentReader &reader, const Segment &segment)
{
	if (census.of_texts)
		return count_texts(census, reader, segment);
	if (census.table != nullptr) {
		bool all_visible = true;
		const Status status = visit_row_entries(
			reader, segment, [&](postings::RowEntry entry) { all_visible = all_visible && is_counted(census, entry); });
		if (!status.is_ok())
			return status;
		if (!all_visible)
			return count_from_table(census, reader, segment);
	}
	census.totals.documents += segment.documents - segment.nulls - segment.empties;
	return postings::add_document_frequencies(reader, segment, census.query.keys, census.query.count,
											  census.frequencies);
}

Status take_census(Census &census, Relation index, const MetaPage &meta)
{
	census.totals = {};
	std::fill_n(census.frequencies, census.query.count, 0);
	PendingReader pending(index, meta);
	for (PendingRow row = {}; pending.next(&row);) {
		CHECK_FOR_INTERRUPTS();
		if (is_counted(census, row.entry))
			count_vector(census, row.vector);
	}
	Status status = pending.status();
	SegmentReader reader(index, meta);
	for (const Segment &segment : meta.segments.all())
		if (status.is_ok())
			status = count_segment(census, reader, segment);
	return status;
}

bool is_counted_exactly(Relation index, const MetaPage &meta)
{
	uint64 entries = 0;
	for (const Segment &segment : meta.segments.all())
		entries += segment.documents;
	return entries <= kMostEntriesCountedExactly && entries + read_backlog(index).rows <= kMostEntriesCountedExactly;
}

} /* namespace */

void add_frequencies(Relation heap, Relation index, Snapshot snapshot, TermCensus *counts)
{
	const postings::VectorView query = counts->query;
	MetaPage meta = read_meta(index);
	Census census = {
		.query = query,
		.terms = QueryTerms(query),
		.table = is_counted_exactly(index, meta) ? pages::open_heap_values(heap, index, snapshot) : nullptr,
		.of_texts = is_text(meta.kind()),
		.totals = {},
		.frequencies = static_cast<uint64_t *>(palloc(query.count * sizeof(uint64))),
	};
	const auto read = [&] { return take_census(census, index, meta); };
	retry_after_merges(index, meta, read(), read);
	if (census.table != nullptr)
		pages::close_heap_values(census.table);
	for (uint32 i = 0; i < query.count; i++)
		counts->frequencies[i] += census.frequencies[i];
	counts->totals.documents += census.totals.documents;
	counts->totals.tokens += census.totals.tokens;
}

} /* namespace vecext::inverted */
