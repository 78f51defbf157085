/*
 * found_rows.cpp: see found_rows.h.
 */
#include "hnsw/search/found_rows.h"

namespace vecext::hnsw {

namespace {

template <class Unwanted> void drop_new_rows(FoundRows &found, Unwanted is_unwanted)
{
	found.rows.resize(std::remove_if(found.rows.begin() + found.given, found.rows.end(), is_unwanted) -
					  found.rows.begin());
}

void add_results(FoundRows &found, ArenaVector<PendingResult> &results, const ArenaVector<uint64> &known)
{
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
			.bound = result.distance,
			.row = result.row,
			.has_passed = false,
			.node = kNoNode,
			.place = {result.block, 0},
			.entry = result.entry,
			.norm = result.norm,
			.rounding_error = result.rounding_error,
		});
		found.pending_keys.push_back(key);
	}
	std::sort(found.pending_keys.begin(), found.pending_keys.end());
}

} /* namespace */

bool add_pending(FoundRows &found, PendingScan *pending, const ArenaVector<float> &rivals,
				 const ArenaVector<uint64> &known)
{
	ArenaVector<PendingResult> results;
	results.init(pg::context_arena(CurrentMemoryContext), 64);
	const bool complete = score_pending(pending, rivals.begin(), rivals.size(), &results);
	add_results(found, results, known);
	return complete;
}

bool add_pending_round(FoundRows &found, PendingScan *pending, uint32 best, float *horizon)
{
	ArenaVector<PendingResult> results;
	results.init(pg::context_arena(CurrentMemoryContext), 0);
	const bool complete = score_pending_round(pending, best, horizon, &results);
	if (!results.empty())
		add_results(found, results, known_rows(found));
	return complete;
}

ArenaVector<uint64> known_rows(const FoundRows &found)
{
	ArenaVector<uint64> known;
	known.init(pg::context_arena(CurrentMemoryContext), found.rows.size());
	for (const FoundRow &row : found.rows)
		known.push_back(row_key(row.row));
	std::sort(known.begin(), known.end());
	return known;
}

void drop_duplicates(FoundRows &found)
{
	if (found.pending_keys.empty())
		return;
	drop_new_rows(found, [&](const FoundRow &row) {
		return row.node != kNoNode && contains_key(found.pending_keys, row_key(row.row));
	});
}

void drop_graph_rows(FoundRows &found)
{
	drop_new_rows(found, [](const FoundRow &row) { return row.node != kNoNode; });
	found.dead.clear();
}

namespace {

/* The dead nodes up to the distance that has `rank` of the rows and of `others` before it. */
uint64 count_dead(const FoundRows &found, std::span<const float> others, uint64 rank)
{
	if (found.dead.empty())
		return 0;
	const float last = distance_at_rank(found.rows, &FoundRow::distance, rank, others);
	return std::ranges::count_if(found.dead, [last](float distance) { return distance <= last; });
}

} /* namespace */

uint64 rows_up_to_rank(const FoundRows &found, uint64 rank)
{
	return rank - std::min(count_dead(found, {found.dead.begin(), found.dead.end()}, rank), rank);
}

uint64 dead_before_row(const FoundRows &found, uint64 rank)
{
	return count_dead(found, {}, rank);
}

} /* namespace vecext::hnsw */
