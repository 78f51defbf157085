/*
 * found_rows.cpp: see found_rows.h.
 */
#include "hnsw/search/found_rows.h"

namespace vecext::hnsw {

namespace {

/* Rows in the order of their distances. They are so large that their places are sorted,
 * and then each is moved once. */
void sort_found(ArenaVector<FoundRow> &rows)
{
	struct Place {
		float distance;
		uint32 at;
	};
	const uint32 count = rows.size();
	auto *places = static_cast<Place *>(palloc_extended(sizeof(Place) * count, MCXT_ALLOC_HUGE));
	auto *found = static_cast<FoundRow *>(palloc_extended(sizeof(FoundRow) * count, MCXT_ALLOC_HUGE));
	for (uint32 i = 0; i < count; i++)
		places[i] = {static_cast<float>(rows[i].distance), i};
	std::sort(places, places + count, [&rows](const Place &a, const Place &b) {
		return a.distance < b.distance ||
			   (a.distance == b.distance && row_key(rows[a.at].row) < row_key(rows[b.at].row));
	});
	memcpy(found, rows.begin(), sizeof(FoundRow) * count);
	for (uint32 i = 0; i < count; i++)
		rows[i] = found[places[i].at];
	pfree(places);
	pfree(found);
}

} /* namespace */

bool add_pending(FoundRows &found, const PendingScanCounters &pending_counters, PendingScan *pending,
				 const ArenaVector<float> &rivals, const ArenaVector<uint64> &known)
{
	if (pending_counters.entries == 0)
		return true;
	const Arena arena = pg::context_arena(CurrentMemoryContext);
	ArenaVector<PendingResult> results;
	results.init(arena, 64);
	const bool complete = score_pending(pending, rivals.begin(), rivals.size(), &results);
	/* A merge between two pages of the chain can make it deliver a row twice. */
	std::sort(results.begin(), results.end(),
			  [](const PendingResult &a, const PendingResult &b) { return row_key(a.row) < row_key(b.row); });
	uint64 last = 0; /* no row's */
	for (const PendingResult &result : results) {
		const uint64 key = row_key(result.row);
		if (key == last || contains_key(known, key))
			continue;
		last = key;
		found.rows.push_back({
			.distance = result.distance,
			.row = result.row,
			.node = kNoNode,
			.block = result.block,
			.entry = result.entry,
			.bound = result.distance,
			.norm = result.norm,
			.value = {InvalidBlockNumber, 0},
			.rounding_error = result.rounding_error,
		});
		found.pending_keys.push_back(key);
	}
	std::sort(found.pending_keys.begin(), found.pending_keys.end());
	return complete;
}

ArenaVector<uint64> known_rows(const FoundRows &found)
{
	ArenaVector<uint64> known;
	known.init(pg::context_arena(CurrentMemoryContext), found.met.size() + found.pending_keys.size());
	for (const uint64 key : found.met)
		known.push_back(key);
	for (const uint64 key : found.pending_keys)
		known.push_back(key);
	std::sort(known.begin(), known.end());
	return known;
}

void drop_duplicates(FoundRows &found)
{
	if (found.pending_keys.empty())
		return;
	uint32 kept = 0;
	for (const FoundRow &row : found.rows)
		if (row.node == kNoNode || !contains_key(found.pending_keys, row_key(row.row)))
			found.rows[kept++] = row;
	found.rows.resize(kept);
}

void drop_graph_rows(FoundRows &found)
{
	uint32 kept = 0;
	for (const FoundRow &row : found.rows)
		if (row.node == kNoNode)
			found.rows[kept++] = row;
	found.rows.resize(kept);
	found.met.clear();
}

void drop_too_near(FoundRows &found, double least)
{
	uint32 kept = 0;
	for (const FoundRow &row : found.rows)
		if (row.distance >= least)
			found.rows[kept++] = row;
	found.rows.resize(kept);
}

void drop_returned(FoundRows &found)
{
	uint32 kept = 0;
	for (uint32 i = found.next_row; i < found.rows.size(); i++)
		found.rows[kept++] = found.rows[i];
	found.rows.resize(kept);
	found.next_row = 0;
}

void sort_nearest(FoundRows &found, const ScanProgress &progress, uint32 count)
{
	constexpr uint32 kRowsPerSorted = 4;
	ArenaVector<FoundRow> &rows = found.rows;
	if (progress.wants.iteration == IterativeScan::kOff && count <= rows.size() / kRowsPerSorted) {
		std::partial_sort(rows.begin(), rows.begin() + count, rows.end(),
						  [](const FoundRow &a, const FoundRow &b) { return is_nearer_row(a, b); });
		found.sorted = count;
	} else {
		sort_found(rows);
		found.sorted = rows.size();
	}
}

} /* namespace vecext::hnsw */
