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
inline void add_rows(const IndexReader &reader, const ScanProgress &progress, FoundRows &found,
					 const ArenaVector<uint64> &known, uint32 id, const NodeHeader &header, NodeDistance at)
{
	if (header.state != NodeState::kLive || header.level != 0)
		return;
	for (int i = 0; i < header.row_count; i++) {
		if (!is_wanted(reader, header, i, known))
			continue;
		found.rows.push_back({
			.distance = at.distance,
			.row = header.rows[i],
			.node = id,
			.block = InvalidBlockNumber,
			.entry = static_cast<uint32>(i),
			.bound = at.bound,
			.norm = header.norm,
			.value = {header.value_block, header.value_item},
		});
		if (progress.wants.iteration != IterativeScan::kOff)
			found.met.push_back(row_key(header.rows[i]));
	}
}

/* What a search calls for each node that it scores. */
inline auto collect_rows(const IndexReader &reader, const PreparedQuery &query, ScanProgress &progress,
						 FoundRows &found, const ArenaVector<uint64> &known = {})
{
	return [&, known](uint32 id, const NodeHeader &header, float distance, const void *value) {
		progress.tuples_visited++;
		add_rows(reader, progress, found, known, id, header,
				 {distance, bound_of(reader, query, progress, distance, value)});
	};
}

} /* namespace vecext::hnsw */
