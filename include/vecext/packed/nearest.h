/*
 * nearest.h: how near the nearest node of a small packed graph (graph.h) is, without a walk.
 */
#pragma once

#include "vecext/packed/query.h"

namespace vecext::packed {

enum class Certainty : uint8_t {
	kLikely,  /* reads all codes and a few vectors; wrong if a code errs by more than four standard deviations */
	kCertain, /* reads all vectors */
};

/* A graph distance below which no live node lies. It is not finite if there is no node, or if a record keeps changing.
 * The graph is not lean. */
float bound_nearest(Arena arena, const Graph &graph, const Query &query, Certainty certainty);

} /* namespace vecext::packed */
