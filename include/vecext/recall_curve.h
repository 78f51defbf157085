/*
 * recall_curve.h: the share of the true nearest rows that searches miss, by their ef.
 *
 * Misses fall about as a power of ef, and the ef for one recall rises about as a power of the rank. So both are
 * interpolated between logarithms. A rank is the number of nearest rows that a search must get right.
 */
#pragma once

#include <cstdint>
#include <iterator>

namespace vecext {

inline constexpr uint32_t kMeasuredRanks[] = {1, 10, 100};
inline constexpr uint32_t kMeasuredRankCount = std::size(kMeasuredRanks);

/* A share that falls while ef doubles from step to step. This is a stored format, and zero bytes are an empty one. */
struct MissSeries {
	static constexpr uint32_t kMostSteps = 10;

	uint16_t first_ef;
	uint16_t shares[kMostSteps]; /* in 65,535ths; 0 ends the series */

	uint32_t steps() const;
	uint32_t ef_of_step(uint32_t step) const { return uint32_t{first_ef} << step; }
	float share_of_step(uint32_t step) const { return static_cast<float>(shares[step]) / UINT16_MAX; }
	/* The series must not be full. Earlier shares that are lower rise to this one. */
	void append(double share);

	/* The rest needs at least one step. Before the first, the share is taken to fall as 1 / ef. */
	float least_share() const { return share_of_step(steps() - 1); }
	/* For a share that no step reaches, the ef beyond which little is gained. */
	float ef_for(float share) const;
};

/* The ef that reaches one recall. Zeros ask for nothing. */
struct EffortByRank {
	float ef[kMeasuredRankCount];

	float at(double rank) const;
	/* For a search of k rows, whose ef is at least k. */
	float for_limit(double k) const;
	EffortByRank times(float factor) const;
};

/* A stored format. */
struct RecallCurve {
	MissSeries by_rank[kMeasuredRankCount];
	MissSeries unused; /* only version 0.4.0 writes and reads it */

	bool is_empty() const;
	/* The rest needs a curve that is not empty. */
	EffortByRank effort_for(double recall) const;
	bool reaches(double recall, double rank) const;
	double recall_at(float ef, double k) const;
};
static_assert(sizeof(RecallCurve) == 88);

} /* namespace vecext */
