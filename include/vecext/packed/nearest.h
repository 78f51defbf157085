/*
 * nearest.h: the nearest nodes of a packed graph (graph.h), without a walk. Time grows with the whole graph.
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

/* Finds the live records of level 0 with the best estimates. It is trivially destructible. */
class CodeScan {
public:
	/* `wanted` is at least 1. */
	CodeScan(Arena arena, uint32_t wanted);

	/* Scans the next part, so that the caller can look for interrupts. False after the last one. */
	bool advance(const Graph &graph, const Query &query);

	struct Estimate {
		float score;
		uint32_t record;
	};
	/* After the last part: at most `wanted`, in no order. */
	std::span<const Estimate> best() const { return {best_.begin(), best_.size()}; }
	uint32_t scanned() const { return scanned_; }

private:
	void keep_best();

	ArenaVector<Estimate> best_;
	uint32_t wanted_, scanned_ = 0;
	float cutoff_;
};

} /* namespace vecext::packed */
