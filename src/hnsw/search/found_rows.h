/*
 * found_rows.h: the rows that a search has found in the graph and in the pending segment,
 * each once, and their order. Memory comes from the current context.
 */
#pragma once

#include <algorithm>

#include "hnsw/pages/pending.h"
#include "hnsw/search/scan_progress.h"

namespace vecext::hnsw {

/* A row found, and where its index entry is (for kill_prior_tuple). */
struct FoundRow {
	double distance; /* a float, until it is rescored */
	RowId row;
	uint32 node; /* kNoNode: a pending entry */
	BlockNumber block;
	uint32 entry; /* of the pending page, or position in the node's rows */

	/* Where distances are to be made exact (PreparedQuery::rescore). */
	float bound;                /* below which the exact distance hardly is */
	float norm;                 /* of the value */
	ValueRef value;             /* if the index has it */
	float rounding_error = 0;   /* of a pending row's value */
	float doubt = 0;            /* in Rescoring::ready: the true distance is up to this much greater */
	bool is_from_table = false; /* its distance, after a near tie */
};

struct FoundRows {
	ArenaVector<FoundRow> rows; /* of this batch, until they are handed over for rescoring */
	uint32 sorted;              /* so many of them, the nearest, are in order */
	uint32 next_row;
	ArenaVector<uint64> met;          /* scans that may go on: rows of the graph that were found */
	ArenaVector<uint64> pending_keys; /* rows returned or waiting from the pending segment, sorted */
};

inline bool is_nearer_row(const FoundRow &a, const FoundRow &b)
{
	return a.distance < b.distance || (a.distance == b.distance && row_key(a.row) < row_key(b.row));
}

inline bool contains_key(const ArenaVector<uint64> &sorted_keys, uint64 key)
{
	return std::binary_search(sorted_keys.begin(), sorted_keys.end(), key);
}

/* Adds the pending rows read before, but those that are `known`. `rivals` are distances in the graph
 * (score_pending()). False when some went to the graph meanwhile. */
bool add_pending(FoundRows &found, const PendingScanCounters &pending_counters, PendingScan *pending,
				 const ArenaVector<float> &rivals, const ArenaVector<uint64> &known);

/* The rows found so far, in the graph and pending. */
ArenaVector<uint64> known_rows(const FoundRows &found);

/* Rows that are both pending and in the graph (merged while we searched) are
 * returned once, as pending ones. */
void drop_duplicates(FoundRows &found);

/* Before the graph is searched again. */
void drop_graph_rows(FoundRows &found);

/* pgvector's: rows that come too late for strict order are left out. */
void drop_too_near(FoundRows &found, double least);

/* Before the next batch is added. */
void drop_returned(FoundRows &found);

/* Puts at least the `count` nearest rows in order. Most rows that a search measures are never read. */
void sort_nearest(FoundRows &found, const ScanProgress &progress, uint32 count);

/* The nearest row that was not taken yet. Null at the end of the batch. */
inline const FoundRow *peek_sorted(FoundRows &found, const ScanProgress &progress)
{
	if (found.next_row >= found.rows.size())
		return nullptr;
	if (found.next_row == found.sorted)
		sort_nearest(found, progress, found.rows.size());
	return &found.rows[found.next_row];
}

/* Takes that row, unless it lies beyond the horizon. */
inline const FoundRow *next_sorted(FoundRows &found, const ScanProgress &progress)
{
	const FoundRow *row = peek_sorted(found, progress);
	return row == nullptr || row->distance > progress.horizon ? nullptr : &found.rows[found.next_row++];
}

} /* namespace vecext::hnsw */
