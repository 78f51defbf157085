/*
 * prefetch_scores.h: what with_prefetch_scores adds to the points of an answer.
 */
#pragma once

#include "collection/query/execute.h"

namespace vecext::collection::queries {

/* Sets `prefetch` of each point. `results` has the lists of all stages below the root, by their
 * places in the plan. Throws wrong_input beyond model::kMostPrefetchScores. */
void add_prefetch_scores(const Plan &plan, const Stage &root, const std::vector<ScoredList> &results,
						 ScoredList *points);

} /* namespace vecext::collection::queries */
