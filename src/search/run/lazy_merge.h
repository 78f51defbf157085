/*
 * lazy_merge.h: lets a Merge Append search only those partitions that can have one of the rows that are read.
 *
 * Merge Append begins by taking a row from each child. A Vector Search gives it a placeholder instead, whose sort key
 * is a cheap bound on its first row. Only when that comes out on top does Merge Append ask the child again, and the
 * search begins. Placeholders never leave Merge Append. The plan, its pruning and its rescans stay PostgreSQL's.
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "executor/execdesc.h"
}

namespace vecext::search {

struct LazyMerge;

/* What a Vector Search keeps for the Merge Append above it. */
struct MergedScan {
	enum class Phase : uint8 { kRows, kPlaceholder, kFirstRow };

	LazyMerge *merge;
	Phase phase; /* what Merge Append holds of it */
};

/* After ExecutorStart(). */
void make_merges_lazy(QueryDesc *query);

} /* namespace vecext::search */
