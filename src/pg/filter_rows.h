/*
 * filter_rows.h: the rows that may pass the filter of a scan, according to the table's other indexes.
 *
 * They come from a TIDBitmap, a B-tree or payload indexes. The last are reached through a pointer, because searches
 * and payloads do not know each other.
 */
#pragma once

#include "pg/row_set.h"

extern "C" {
#include "nodes/execnodes.h"
}

namespace vecext::pg {

/* In the sets of pages, offset 0 stands for the page. */
struct FilterRows {
	RowSet rows;
	RowSet recheck; /* pages whose rows may fail the conditions of the indexes */
	RowSet lossy;   /* pages of which any row may pass; `rows` has none of them */
	uint64 exact_rows = 0, lossy_pages = 0;

	/* Call it when the sets are filled. */
	void finish()
	{
		exact_rows = rows.count();
		lossy_pages = lossy.count();
		recheck.prepare_lookups();
		lossy.prepare_lookups();
	}

	bool may_have(Row row) const { return rows.has(row) || (lossy_pages > 0 && lossy.has(row_at(block_of(row), 0))); }
	bool needs_recheck(BlockNumber block) const { return recheck.has(row_at(block, 0)); }

	/* `page_rows` is the usual number of rows on a page. */
	double count(double page_rows) const { return exact_rows + lossy_pages * page_rows; }
};

struct RowListing {
	ScanState *scan;    /* the quals of its plan are the filter */
	PlanState *bitmap;  /* the plan that the listing replaces */
	double budget;      /* in nanoseconds; may be infinite */
	FilterRows &result; /* empty at first */
};

enum class Listed {
	kUnable,    /* nothing was added, and the bitmap's plan must run */
	kTooCostly, /* nothing was added */
	kByPart,
	kByWholeFilter,
};

/* Asks payload indexes. It is set when the library is loaded. */
inline Listed (*list_rows)(const RowListing &listing) = nullptr;

} /* namespace vecext::pg */
