/*
 * found_rows.h: the rows that a scan has found in the graph and in the pending segment, each once.
 */
#pragma once

#include <algorithm>
#include <cmath>

#include "hnsw/pages/pending.h"
#include "hnsw/search/scan_progress.h"

namespace vecext::hnsw {

struct FoundRow {
	float distance; /* as the scan has scored it */
	float bound;    /* below which the exact distance hardly is */
	RowId row;
	bool has_passed;          /* the filter */
	bool is_measured = false; /* in the table, where it is visible */
	uint32 node;              /* kNoNode: a pending entry */
	ValueRef place;           /* of the node's value, if the index has it; or the page of the pending entry */
	uint32 entry;             /* on that page, among the node's rows, or in FoundRows::measured */
	float norm;               /* of the value */
	float rounding_error;     /* of a pending row's value */

	/* A distance that it hardly exceeds. Other rows must not be cut off by the best estimates, which have erred most. */
	float likely_most() const { return std::isfinite(bound) ? distance + (distance - bound) : distance; }
};

struct FoundRows {
	ArenaVector<FoundRow> rows;       /* a candidate's entry is its position here */
	uint32 given;                     /* the first so many have become candidates, and stay in place */
	ArenaVector<uint64> pending_keys; /* of those from the pending segment, sorted */
	ArenaVector<float> dead;          /* distances of the nodes of this walk that have no live row */
	ArenaVector<double> measured;     /* distances by the table */

	void init(Arena arena)
	{
		rows.init(arena, 64);
		given = 0;
		pending_keys.init(arena, 0);
		dead.init(arena, 0);
		measured.init(arena, 0);
	}
};

inline bool contains_key(const ArenaVector<uint64> &sorted_keys, uint64 key)
{
	return std::binary_search(sorted_keys.begin(), sorted_keys.end(), key);
}

/* Among the distances of the items and `others`, the one that has `rank` before it. Infinite if there are too few. */
template <class Items, class DistanceOf>
float distance_at_rank(const Items &items, DistanceOf distance_of, size_t rank, std::span<const float> others = {})
{
	const size_t count = items.size() + others.size();
	if (rank >= count)
		return kNoRange;
	auto *all = static_cast<float *>(palloc_extended(count * sizeof(float), MCXT_ALLOC_HUGE));
	std::ranges::transform(items, std::ranges::copy(others, all).out, distance_of);
	std::nth_element(all, all + rank, all + count);
	const float distance = all[rank];
	pfree(all);
	return distance;
}

/* Adds the pending rows read before, but those that are `known`. `rivals` are distances in the graph
 * (score_pending()). False when some went to the graph meanwhile. */
bool add_pending(FoundRows &found, PendingScan *pending, const ArenaVector<float> &rivals,
				 const ArenaVector<uint64> &known);

/* The same by score_pending_round(), without the rows that were found before. */
bool add_pending_round(FoundRows &found, PendingScan *pending, uint32 best, float *horizon);

/* The sorted keys of the rows found so far, in the current context. */
ArenaVector<uint64> known_rows(const FoundRows &found);

/* A row that was merged during the scan may be found twice. It is kept as a pending one. */
void drop_duplicates(FoundRows &found);

/* Before the first batch searches the graph again. */
void drop_graph_rows(FoundRows &found);

/* How many of the first `rank` rows and dead nodes are rows. Dead nodes use up a walk's effort as live ones do. */
uint64 rows_up_to_rank(const FoundRows &found, uint64 rank);
/* How many dead nodes lie among the first `rank` rows. */
uint64 dead_before_row(const FoundRows &found, uint64 rank);

} /* namespace vecext::hnsw */
