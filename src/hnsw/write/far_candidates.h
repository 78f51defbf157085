/*
 * far_candidates.h: candidates from higher levels, which give a node its edges to other groups.
 *
 * When rows arrive group by group, one or two groups fill the beam of a search. A higher level is a sample of the
 * nodes, so its nearest ones belong to many groups. All lists here are for the point of `search`, nearest first.
 */
#pragma once

#include "hnsw/write/neighbour_search.h"

namespace vecext::hnsw {

/* The search's distance. By inner product, it is the squared L2 distance. */
float gap_between(const NeighbourSearch &search, const Value &a, const Value &b);

/* An outlier lies more than so many times as far from its nearest nodes as those do from each other. */
constexpr float kOutlierGaps = 2;

/* is_one_sided() of vecext/hnsw/select.h. */
bool is_one_sided(const NeighbourSearch &search, std::span<const FoundNode> found);

/* Whether the candidates lie much nearer to each other than any of them does to the point. */
bool is_outlier(const NeighbourSearch &search, std::span<const FoundNode> found);

/* How many edges the point needs on level 0, whatever the heuristic chooses. A point that lies apart from all its
 * candidates needs several, because no later node will choose it. Others need none. */
uint32 fewest_edges(const NeighbourSearch &search, std::span<const FoundNode> found);

/* Searches a level from the entry point. The result is empty if the graph has no such level. */
std::span<FoundNode> search_from_top(NeighbourSearch &search, int level);

/* Returns `found`, which are records of `level`, with the records that the nodes `above` have there. `above` may be in
 * any order. */
std::span<FoundNode> add_from_above(NeighbourSearch &search, int level, std::span<const FoundNode> found,
									std::span<const FoundNode> above);

/* Adds the nearest nodes of one higher level after another, for as long as those of the last were one-sided. */
std::span<FoundNode> widen_if_one_sided(NeighbourSearch &search, int level, std::span<FoundNode> found);

} /* namespace vecext::hnsw */
