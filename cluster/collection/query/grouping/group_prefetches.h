/*
 * group_prefetches.h: what a query with prefetches needs when it runs several times to find groups.
 */
#pragma once

#include <optional>
#include <vector>

#include "model/query.h"

namespace vecext::collection {

/* Multiplies the limits at every depth, so that enough candidates pass each stage. */
void widen_prefetches(std::vector<model::Prefetch> *prefetches, uint64_t group_size);

/* A limit that cuts off nothing of what the prefetches find. */
uint64_t limit_for_all_candidates(const model::QueryRequest &request);

/* Whether a point's score depends on the other candidates, as in a fusion. */
bool has_relative_scores(const model::QueryRequest &request);

/* Joins the runs of such a query. Each run gives its best hit a top score, although it has only the points that the
 * earlier runs passed over. Unchanged, those scores would put the worst hits first. */
class JoinedRanking {
public:
	/* Lowers the scores of a run below all earlier ones, and drops the hits that then miss the threshold. */
	void append(std::vector<model::ScoredPoint> *hits, std::optional<double> threshold);

private:
	std::optional<float> lowest_;
};

} /* namespace vecext::collection */
