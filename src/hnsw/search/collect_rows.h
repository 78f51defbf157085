/*
 * collect_rows.h: takes the rows of each node that a search scores. Inline, because it runs
 * inside the loop of the search.
 */
#pragma once

#include "hnsw/search/measure.h"

namespace vecext::hnsw {

inline float bound_of(const IndexReader &reader, const PreparedQuery &query, const ScanProgress &progress,
					  float distance, const void *value)
{
	if (query.rescore == RescoreFrom::kNothing)
		return distance;
	if (progress.wants.everything)
		return -std::numeric_limits<float>::infinity();
	return distance_bound(reader, query, distance, value);
}

/* Whether a search that found the `known` rows has yet to find row i of a node. */
inline bool is_wanted(const IndexReader &reader, const NodeHeader &header, int i, const ArenaVector<uint64> &known)
{
	return !(reader.ignore_killed && row_killed(header, i)) && !contains_key(known, row_key(header.rows[i]));
}

/* As in FoundRow. */
struct NodeDistance {
	float distance, bound;
};

/* Adds the rows of a node, but those that are `known`, while its record is readable. */
inline void add_rows(IndexSearch *search, const ArenaVector<uint64> &known, uint32 id, const NodeHeader &header,
					 NodeDistance at)
{
	search->progress.tuples_visited++;
	if (header.level != 0)
		return;
	bool is_dead = true;
	for (int i = 0; header.state == NodeState::kLive && i < header.row_count; i++) {
		if (search->reader.ignore_killed && row_killed(header, i))
			continue;
		is_dead = false;
		if (contains_key(known, row_key(header.rows[i])))
			continue;
		search->found.rows.push_back({
			.distance = at.distance,
			.bound = at.bound,
			.row = header.rows[i],
			.has_passed = false,
			.node = id,
			.place = {header.value_block, header.value_item},
			.entry = static_cast<uint32>(i),
			.norm = header.norm,
			.rounding_error = 0,
		});
	}
	if (unlikely(is_dead))
		search->found.dead.push_back(at.distance);
}

/* What a search calls for each node that it scores. */
inline auto collect_rows(IndexSearch *search, const ArenaVector<uint64> &known = {})
{
	return [search, known](uint32 id, const NodeHeader &header, float distance, const void *value) {
		add_rows(search, known, id, header,
				 {distance, bound_of(search->reader, search->query, search->progress, distance, value)});
	};
}

} /* namespace vecext::hnsw */
