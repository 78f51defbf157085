/* recall_curve.cpp: see vecext/recall_curve.h. */
#include "vecext/recall_curve.h"

#include <algorithm>
#include <cmath>

namespace vecext {

namespace {

float geometric_mix(float from, float to, float part)
{
	return part == 0 ? from : from * std::pow(to / from, part);
}

/* Where a rank lies between two measured ones. Beyond the last, `part` exceeds 1. */
struct RankPlace {
	uint32_t below;
	float part;
};

RankPlace place_of_rank(double rank)
{
	const uint32_t below = rank < kMeasuredRanks[1] ? 0 : 1;
	const auto times = static_cast<float>(rank / kMeasuredRanks[below]);
	return {below, times <= 1 ? 0 : std::log10(times)};
}

} /* namespace */

uint32_t MissSeries::steps() const
{
	return std::ranges::find(shares, 0) - shares;
}

void MissSeries::append(double share)
{
	const auto added = static_cast<uint16_t>(std::clamp<long>(std::lround(share * UINT16_MAX), 1, UINT16_MAX));
	const uint32_t last = steps();
	for (uint32_t step = 0; step <= last; step++)
		shares[step] = std::max(shares[step], added);
}

float MissSeries::ef_for(float share) const
{
	constexpr float kLittleMore = 1.1F;
	if (share < least_share())
		share = least_share() * kLittleMore;
	uint32_t step = 0;
	while (share_of_step(step) > share)
		step++;
	if (step == 0)
		return first_ef * share_of_step(0) / share;
	const float before = share_of_step(step - 1);
	return ef_of_step(step - 1) * std::exp2(std::log(before / share) / std::log(before / share_of_step(step)));
}

float EffortByRank::at(double rank) const
{
	/* Beyond the measured ranks, ef rises at least as the root of the rank, and at most in proportion. */
	constexpr float kLeastPerDecade = 3.16F, kMostPerDecade = 10;
	if (ef[0] == 0)
		return 0;
	const auto [below, part] = place_of_rank(rank);
	const float from = ef[below], to = ef[below + 1];
	if (part <= 1)
		return geometric_mix(from, to, part);
	return to * std::pow(std::clamp(to / from, kLeastPerDecade, kMostPerDecade), part - 1);
}

/* An ef below the last rank was never measured. The guess for it can be far too low, and would draw down the ranks
 * before it. So would an ef that suffices only because a search for so many rows is generous by itself. */
float EffortByRank::for_limit(double k) const
{
	constexpr uint32_t kLast = kMeasuredRankCount - 1;
	EffortByRank measured = *this;
	if (k < kMeasuredRanks[kLast])
		measured.ef[kLast] = std::max<float>({ef[kLast], ef[kLast - 1], kMeasuredRanks[kLast]});
	return measured.at(k);
}

EffortByRank EffortByRank::times(float factor) const
{
	EffortByRank scaled = *this;
	for (float &one : scaled.ef)
		one *= factor;
	return scaled;
}

bool RecallCurve::is_empty() const
{
	const auto has_no_step = [](const MissSeries &series) { return series.first_ef == 0 || series.shares[0] == 0; };
	return std::ranges::any_of(by_rank, has_no_step);
}

EffortByRank RecallCurve::effort_for(double recall) const
{
	EffortByRank effort = {};
	for (uint32_t i = 0; i < kMeasuredRankCount; i++)
		effort.ef[i] = by_rank[i].ef_for(static_cast<float>(1 - recall));
	return effort;
}

bool RecallCurve::reaches(double recall, double rank) const
{
	const auto [below, part] = place_of_rank(rank);
	const auto is_enough = [&](uint32_t i) { return by_rank[i].least_share() <= static_cast<float>(1 - recall); };
	return (part >= 1 || is_enough(below)) && (part == 0 || is_enough(below + 1));
}

/* Inverts effort_for() by bisection, so that the two agree at all ranks. */
double RecallCurve::recall_at(float ef, double k) const
{
	constexpr int kHalvings = 20;
	double low = 0, high = 1;
	for (int i = 0; i < kHalvings; i++) {
		const double middle = (low + high) / 2;
		(reaches(middle, k) && effort_for(middle).for_limit(k) <= ef ? low : high) = middle;
	}
	return high;
}

} /* namespace vecext */
