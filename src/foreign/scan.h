/*
 * scan.h: what the planner hands to a Foreign Scan, and its executor.
 *
 * The scan's tuple has the table's columns. With an fdw_scan_tlist, the distance or the count follows them.
 */
#pragma once

#include "foreign/values.h"

extern "C" {
#include "foreign/fdwapi.h"
}

namespace vecext::foreign {

/* fdw_exprs has the values, the parts of the LIMIT, and for EXPLAIN the conditions and the order. */
struct ScanPlan {
	rows::Read kind;
	rows::Direction direction;
	bool sorted_above; /* a node above puts late rows in their places (search/plan/late_rows.h) */
	Oid table, user;
	int values, limits, conditions;
	int rows; /* of the first request, beside those of the LIMIT */
};

/* The places in fdw_private. */
enum ScanPrivate : uint8_t {
	kScanPlan,    /* a bytea constant with the ScanPlan */
	kScanTrees,   /* a bytea constant with the request from has_key on */
	kScanColumns, /* the numbers of the columns that the query may need */
};

void add_scan_methods(FdwRoutine *routine);

/* A row's stamp (vecext/row_format.h) travels to UPDATE and DELETE as its ctid. */
uint64 stamp_of(const ItemPointerData &ctid);

} /* namespace vecext::foreign */
