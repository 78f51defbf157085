/*
 * scan.h: what the planner hands to a Foreign Scan, and its executor.
 *
 * The scan's tuple has the table's columns. With an fdw_scan_tlist, the distance follows them, or the keys and
 * aggregates of a group.
 */
#pragma once

#include "foreign/tree.h"

extern "C" {
#include "foreign/fdwapi.h"
}

namespace vecext::foreign {

/* A join's list of so many keys is incomplete, and so is not sent. */
inline constexpr int kMostJoinKeys = 500'000;

/* The sizes of a part of the trees. */
struct TreePart {
	int trees, bytes, values;
};

struct ScanPlan {
	rows::Read kind;
	rows::Direction direction;
	bool sorted_above; /* a node above puts late rows in their places (search/plan/late_rows.h) */
	bool locks_rows;
	bool ids_from_join; /* its list of ids is that of a join's keys */
	Oid table, user;
	TreeNeeds needs;
	TreePart order, conditions, join_keys, additions; /* in this order */
	int rows;                                         /* of the first request, beside those of the LIMIT */
	int keys;                                         /* of a group */
};

/* The parts of fdw_exprs. */
enum ScanExpressions : uint8_t {
	kScanValues,     /* of the trees */
	kScanIds,        /* at most one value, which names the only ids to read */
	kScanLimits,     /* the parts of the LIMIT */
	kScanIdTest,     /* for EXPLAIN: the condition that names the ids */
	kScanConditions, /* that the shards test */
	kScanJoinTest,   /* for EXPLAIN: the condition on another key of a join */
	kScanOrders,     /* the distance, or the keys of kFirst */
	kScanExpressionParts
};

/* The places in fdw_private. */
enum ScanPrivate : uint8_t {
	kScanPlan,    /* a bytea constant with the ScanPlan */
	kScanTrees,   /* a bytea constant */
	kScanLengths, /* of the parts of fdw_exprs */
	kScanForms,   /* a ValueForm for each of kScanValues */
	kScanColumns, /* the numbers of the columns that the query may need; 0 for all */
	kScanDescents /* for each of kScanOrders, 1 if it descends */
};

void add_scan_methods(FdwRoutine *routine);

/* A row's stamp (vecext/row_format.h) travels to UPDATE and DELETE as its ctid. */
uint64 stamp_of(const ItemPointerData &ctid);

} /* namespace vecext::foreign */
