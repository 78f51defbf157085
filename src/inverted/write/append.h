/*
 * append.h: appends a row to the pending chain.
 */
#pragma once

#include "inverted/pages/indexed_value.h"
#include "inverted/pages/pending.h"

namespace vecext::inverted {

struct BacklogChange {
	Backlog before, after;
};

BacklogChange append_row(Relation index, postings::Row row, const IndexedValue &value);

/* Makes an empty pending page that follows `rows` rows. */
void init_pending_page(Page page, uint64 number, uint64 rows);

} /* namespace vecext::inverted */
