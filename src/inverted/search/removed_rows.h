/*
 * removed_rows.h: the documents of a segment that statistics must leave out.
 */
#pragma once

#include "inverted/pages/segment_reader.h"
#include "vecext/postings/statistics.h"

namespace vecext::inverted {

struct OmittedRows {
	uint64_t *set; /* of postings::document_set_words(); null if there are none */
	postings::TextTotals totals;
};

/* Fills an empty set with the documents whose entry passes the test, and sums them up. */
template <class Test>
Status find_omitted_rows(SegmentReader &reader, const Segment &segment, Test test, OmittedRows *rows)
{
	const Status status = visit_row_map(reader, segment, [&](const RowMapPage &page) {
		for (uint32 slot = 0, document = page.first_document; slot < page.count; slot++, document++)
			if (const auto entry = postings::read_row(page.content, slot);
				test(entry) && !entry.is_null() && !entry.is_empty()) {
				rows->set[document / 64] |= uint64{1} << document % 64;
				rows->totals.documents++;
			}
	});
	if (!status.is_ok() || !is_text(reader.kind()) || rows->totals.documents == 0)
		return status;
	const Result<uint64_t> tokens = postings::count_tokens(reader, segment, rows->set);
	rows->totals.tokens = tokens.is_ok() ? tokens.value() : 0;
	return tokens.is_ok() ? status : tokens.status();
}

/* Those that VACUUM has removed from one of the segments. A session keeps them with the index until VACUUM removes
 * more. The set lasts only until the next call, or until a lock is taken. */
Status find_removed_rows(Relation index, const MetaPage &meta, const Segment &segment, OmittedRows *rows);

} /* namespace vecext::inverted */
